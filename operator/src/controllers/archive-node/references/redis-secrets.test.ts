import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { RedisSecrets } from "./redis-secrets.ts";

const SIGNAL = new AbortController().signal;
const encode = (text: string) => Buffer.from(text).toString("base64");

function setUp() {
  const secrets = new Map<string, Record<string, string>>();
  const asked: string[] = [];
  const finder = new RedisSecrets({
    read: async ({ name }) => {
      asked.push(name);
      const data = secrets.get(name);
      return data && { data };
    },
    watch: {
      want: () => {},
      forget: () => {},
      version: ({ name }) => JSON.stringify(secrets.get(name)),
      isLive: () => true,
    },
  });
  const node = archiveNode({ spec: { coordination: { redis: { urlRef: { name: "shop" }, caRef: { name: "ca" } } } } });
  const find = () => finder.of(node, SIGNAL);
  return { find, finder, asked, secrets };
}

test("each Secret is read once until it changes; problems are reported, and the last known port is kept", async () => {
  const { find, asked, secrets } = setUp();
  expect(await find()).toMatchObject({ server: undefined, problem: { reason: "SecretNotFound" } });
  secrets.set("shop", { url: encode("redis://a.example") });
  expect(await find()).toMatchObject({ problem: { reason: "SecretInvalid" } });
  secrets.set("shop", { url: encode("rediss://u:p@a.example:6380") });
  expect(await find()).toMatchObject({
    server: { port: 6380 },
    problem: { message: expect.stringContaining("caRef") as string },
  });
  secrets.set("ca", { "ca.crt": encode("PEM") });
  expect(await find()).toEqual({ server: { host: "a.example", port: 6380 }, problem: undefined });
  const reads = asked.length;
  expect([await find(), asked.length]).toEqual([
    { server: { host: "a.example", port: 6380 }, problem: undefined },
    reads,
  ]);
  secrets.delete("shop");
  expect(await find()).toMatchObject({
    server: { host: "a.example", port: 6380 },
    problem: { reason: "SecretNotFound" },
  });
});

test("a node without Redis has no findings", async () => {
  const { finder, asked } = setUp();
  expect([await finder.of(archiveNode(), SIGNAL), asked]).toEqual([undefined, []]);
});
