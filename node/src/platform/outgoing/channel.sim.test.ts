import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { Channel } from "./channel.ts";

test("only a slow call waits for a silent peer, and only until its deadline", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const tls = await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" });
  const server = cleanUp.use(createServer(tls, (_request, response) => void setTimeout(() => response.end(), 150_000)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const channel = cleanUp.adopt(new Channel({ endpoint, rule: { kind: "authored" } }), (one) => one.destroy());
  const call = (isSlow: boolean, deadlineMs: number) =>
    channel.request({ method: "GET", path: "/", headers: {}, isSlow }, AbortSignal.timeout(deadlineMs));

  await expect(call(false, 180_000)).rejects.toThrow("Headers Timeout");
  await expect(call(true, 120_000)).rejects.toMatchObject({ name: "TimeoutError" });
  expect((await call(true, 180_000)).status).toBe(200);
});

test("a call that waits for a busy connection ends at its own deadline, and is never sent", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const tls = await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" });
  const paths: unknown[] = [];
  const server = createServer(tls, ({ url }, response) => {
    paths.push(url);
    setTimeout(() => response.end(), 30_000);
  });
  await once(cleanUp.use(server).listen(0, "127.0.0.1"), "listening");
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const channel = cleanUp.adopt(new Channel({ endpoint, rule: { kind: "authored" } }), (one) => one.destroy());
  const ended: string[] = [];
  const call = (path: string, deadlineMs: number) =>
    channel.request({ method: "GET", path, headers: {} }, AbortSignal.timeout(deadlineMs)).then(
      ({ body }) => body.dump().then(() => ended.push(path)),
      (error: Error) => ended.push(`${path} ${error.name}`),
    );

  await Promise.all([call("/first", 90_000), call("/waiting", 10_000), call("/last", 90_000)]);
  expect(ended).toEqual(["/waiting TimeoutError", "/first", "/last"]);
  expect(paths).toEqual(["/first", "/last"]);
});
