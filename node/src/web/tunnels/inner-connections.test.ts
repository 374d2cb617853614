import { duplexPair } from "node:stream";
import Fastify from "fastify";
import { pino } from "pino";
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { InnerConnections, type InnerLimit } from "./inner-connections.ts";

test("over the limit, the address with the most connections loses one, and nobody is refused", async () => {
  const tls = await (await testAuthority()).issue({ commonName: "localhost", usage: "serverAuth" });
  const limited: InnerLimit[] = [];
  const inner = new InnerConnections({
    logger: pino({ enabled: false }),
    tls: () => tls,
    isAuthenticated: () => false,
    onLimit: (limit) => void limited.push(limit),
    limits: { connections: 3, unauthenticatedMs: 60_000 },
  });
  inner.serve({ federation: Fastify() });
  await inner.start();
  const streams = ["203.0.113.1", "198.51.100.1", "198.51.100.1", "198.51.100.1", "192.0.2.1"].map((address) => {
    const [stream] = duplexPair();
    inner.accept(stream, address);
    return stream;
  });
  expect(streams.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false, false]);
  expect(limited).toEqual(["connections", "connections"]);
  await inner.stop(new AbortController().signal);
  expect(inner.size).toBe(0);
});
