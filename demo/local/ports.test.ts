import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { choosePort } from "./ports.ts";

test("a port that the user chose is used or refused, and never replaced", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  await expect.soft(choosePort(2, port - 2)).rejects.toThrow(`Port ${port} is in use`);
  await once(other.close(), "close");
  expect(await choosePort(2, port - 2)).toBe(port);
});
