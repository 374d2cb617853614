/**
 * The example of the manual in a real nginx. Clients have different loopback addresses.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { Agent, request } from "undici";
import { expect, test } from "vitest";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import { nginx } from "../../testkit/servers/nginx.ts";

const [INSIDE, OUTSIDE] = ["127.0.1.7", "127.0.2.7"];

test("neither a forged address nor an outer proxy opens a reading room", async () => {
  const collections = [{ name: "room", access: "Private", networks: ["127.0.1.0/24"] }];
  await using node = await startWithConfig({ collections, publicUrl: "https://localhost/wayback/" }, { web: true });
  const upstream = node.webUrl ?? "";
  const guide = await readFile(new URL("../../../docs/reference/network.md", import.meta.url), "utf8");
  const example = /```nginx\n(.*?)```/s.exec(guide)?.[1] ?? "";
  const directives = example.replace("http://127.0.0.1:8480", upstream);
  await using proxy = await nginx({ upstream, prefix: "/unused", directives });
  const enters = async (localAddress: string, forwarded?: string): Promise<boolean> => {
    const dispatcher = new Agent({ localAddress, connect: { ca: proxy.ca } });
    const headers = { host: "localhost", "x-forwarded-for": forwarded };
    const { body } = await request(new URL("/wayback/api/v1/collections", proxy.url), { dispatcher, headers });
    const text = await body.text();
    await dispatcher.close();
    return text.includes('"room"');
  };

  expect(await enters(INSIDE)).toBe(true);
  expect(await enters(OUTSIDE)).toBe(false);
  expect(await enters(OUTSIDE, INSIDE)).toBe(false);
  expect(await enters(INSIDE, OUTSIDE)).toBe(false);
});
