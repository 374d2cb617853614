/** Which stored peers the discovery of peers deletes or changes. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { FactBoard, federationReports } from "../../model/facts.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";
import type { Allotments } from "./allotments.ts";
import { discoveryController } from "./controller.ts";

const NODE = { metadata: { namespace: "archives", name: "alpha", uid: "uid-alpha" }, spec: {} };
const PEER = {
  metadata: {
    namespace: "archives",
    name: "gp-peer",
    uid: "uid-peer",
    resourceVersion: "7",
    ownerReferences: [{ apiVersion: "", kind: "ArchiveNode", name: "alpha", uid: "uid-alpha" }],
  },
  spec: { nodeID: "a".repeat(64), origin: "Discovered" },
};

/** @param ours - whether this operator acts on the nodes */
async function writes(nodes: readonly object[], ours = false): Promise<readonly unknown[]> {
  const written: unknown[] = [];
  const facts = new FactBoard();
  const discoveries = { discoveries: [{ nodeID: PEER.spec.nodeID, endpoints: ["https://new.example.org"] }] };
  facts.put("federation", "archives/alpha", "pod", { discoveries } as unknown as FederationReports);
  const context = {
    caches: {
      archiveNodes: { get: () => nodes[0] },
      federationPeers: { get: () => PEER, list: () => [PEER] },
      reflectorsOf: () => [],
    },
    client: {
      delete: async () => written.push("deleted"),
      patch: async (_target: unknown, object: typeof PEER) => {
        written.push(object.metadata.resourceVersion);
        return object;
      },
    },
    clock: createFakeClock(),
    facts,
    neighbourhoods: {
      nodes: () => (ours ? nodes : []),
      of: () => ({ peers: [] }),
      sameArchive: () => [],
      isLeftToOthers: () => false,
      listed: { of: () => new Set() },
    },
    isOurs: () => ours,
  } as unknown as ControllerContext;
  const allotments = {
    reportsOf: () => federationReports(facts, "archives/alpha"),
    of: () => ({ kept: new Set([PEER.spec.nodeID]), isExceeded: false }),
  };
  const { reconcile } = discoveryController(context, allotments as unknown as Allotments);
  await reconcile(PEER.metadata, new AbortController().signal);
  return written;
}

test("a peer that an ArchiveNode of another operator discovered is kept, and deleted when that node is gone", async () => {
  expect(await writes([NODE])).toEqual([]);
  expect(await writes([])).toEqual(["deleted"]);
});

test("new addresses are written conditionally on the observed version, because a user may approve the peer meanwhile", async () => {
  const proposing = { ...NODE, spec: { discovery: { mode: "Propose" } } };
  expect(await writes([proposing], true)).toEqual(["7"]);
});
