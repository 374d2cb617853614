/** Which forwarded addresses open a reading room. */
import { Agent, request } from "undici";
import { expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

const [READER, PROXY, STRANGER] = ["192.0.2.7", "192.0.2.200", "203.0.113.9"];
const collections = [{ name: "room", access: "Private", networks: ["192.0.2.0/24", "127.0.0.0/8"] }];

async function enters({ webUrl }: TestNode, ...chain: readonly string[]): Promise<boolean> {
  const headers = { "x-forwarded-for": chain.join(", "), "x-forwarded-proto": "https", "sec-fetch-site": "none" };
  const response = await fetch(`${webUrl}/api/v1/collections`, { headers });
  return (await response.text()).includes('"room"');
}

test("without a list, only a proxy on this machine leads into a reading room, and another is named", async () => {
  await using node = await startWithConfig({ collections }, { web: true });
  expect(await enters(node, READER)).toBe(true);
  expect(await enters(node, STRANGER)).toBe(false);
  expect(await node.statusPage()).not.toContain("trustedProxies");

  expect(await enters(node, STRANGER, PROXY)).toBe(false);
  expect(await enters(node, READER, STRANGER)).toBe(false);
  expect(await enters(node, "unknown", PROXY)).toBe(false);
  expect(await enters(node, READER, PROXY)).toBe(false);
  expect(await node.statusPage()).toContain(`requests that ${PROXY} forwards`);
});

test.for([
  { "x-forwarded-for": READER, "x-forwarded-proto": "https" },
  { "x-forwarded-proto": "https" },
  { forwarded: `for=${STRANGER}` },
  { "x-real-ip": STRANGER },
  { via: "1.1 squid" },
])("another sender enters no room with %j, although it is inside", { tags: "linux" }, async (forwarded) => {
  await using node = await startWithConfig({ collections, behindProxy: true }, { web: true });
  await using cleanUp = new AsyncDisposableStack();
  // The one loopback address that does not count as this machine.
  const dispatcher = cleanUp.adopt(new Agent({ localAddress: "127.0.0.6" }), (agent) => agent.close());
  const sees = async (headers: object) => {
    const { body } = await request(`${node.webUrl}/api/v1/collections`, { dispatcher, headers: { ...headers } });
    return (await body.text()).includes('"room"');
  };
  expect([await sees({}), await sees(forwarded)]).toEqual([true, false]);
  expect(await node.statusPage()).toContain("requests that 127.0.0.6 forwards");
});

test("listed proxies are skipped, and are never taken for readers", async () => {
  const trustedProxies = ["127.0.0.1", PROXY, "2001:db8::/64"];
  await using node = await startWithConfig({ collections, trustedProxies }, { web: true });
  expect(await enters(node, READER, "2001:db8::1", PROXY)).toBe(true);
  expect(await enters(node, STRANGER, PROXY)).toBe(false);
  expect(await enters(node, PROXY)).toBe(false);
  expect(await enters(node)).toBe(false);
  expect(await node.statusPage()).not.toContain("trustedProxies");

  expect(await enters(node, READER, STRANGER, PROXY)).toBe(false);
  expect(await enters(node, STRANGER, "192.0.2.201", PROXY)).toBe(false);
});

test("a proxy inside the room that the list omits does not open it to its clients", async () => {
  await using node = await startWithConfig({ collections, trustedProxies: [PROXY] }, { web: true });
  expect([await enters(node), await enters(node, READER), await enters(node, STRANGER)]).toEqual([false, false, false]);
});

test("the port for peers takes no address from a header, because a proxy in front of it cannot remove that", async () => {
  const remote = [{ name: "room", access: "Private", networks: ["192.0.2.0/24"] }];
  await using node = await startWithConfig({ collections: remote }, { web: true });
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { status, text } = await client.call("/api/v1/collections", { headers: { "x-forwarded-for": READER } });
  expect([status, text.includes('"room"')]).toEqual([200, false]);
});

test("an empty list trusts no proxy", async () => {
  const remote = [{ name: "room", access: "Private", networks: ["192.0.2.0/24"] }];
  await using node = await startWithConfig({ collections: remote, trustedProxies: [] }, { web: true });
  expect(await enters(node, READER)).toBe(false);
});
