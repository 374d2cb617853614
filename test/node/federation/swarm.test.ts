/**
 * Two archives that fetch the same file concurrently exchange the pieces they have.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  holder,
  PEER,
  puller,
  serveToPeers,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

const MIB = 1024 ** 2;
const B = "b".repeat(64);
const C = "c".repeat(64);

afterEach(stopArchives);

test("the first holder sends each of them a part, and they send each other the rest", async () => {
  const a = await holder();
  const { bytes } = sampleFile({ name: "swarm", pages: 1, padding: randomBytes(32 * MIB) });
  const urls = new Map([[PEER, a.url]]);
  // Slow enough that they find each other before they have everything.
  const policies = [{ name: "copies", intervalSeconds: 1, maxBytesPerSecond: 4 * MIB }];
  const address = (nodeId: string) => urls.get(nodeId);
  const [b, c] = await Promise.all([
    puller({ address, policies, nodeId: B, peers: [PEER, C] }),
    puller({ address, policies, nodeId: C, peers: [PEER, B] }),
  ]);
  const atB = await serveToPeers(b);
  const atC = await serveToPeers(c);
  urls.set(B, atB.url).set(C, atC.url);
  await untilPolicyLine(b, ({ peer, wanted }) => peer === C && wanted === 0);
  await untilPolicyLine(c, ({ peer, wanted }) => peer === B && wanted === 0);
  await storeFile(a.archive, "default", bytes);
  for (const one of [b, c]) await untilPolicyLine(one, ({ peer, held }) => peer === PEER && held === 1);
  expect(atB.sentBytes()).toBeGreaterThan(4 * MIB);
  expect(atC.sentBytes()).toBeGreaterThan(4 * MIB);
});
