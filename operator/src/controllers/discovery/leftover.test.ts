/** Which objects of a former node id are deleted. */
import { type ArchiveNode, LABEL_VALUES, LABELS } from "@archivestream/crds";
import { expect, test } from "vitest";
import { NO_ALLOTMENT } from "./allotment.ts";
import type { Reporter, StoredPeer } from "./desired-peer.ts";
import { isLeftover } from "./leftover.ts";

const OLD = "a".repeat(64);
const NEW = "b".repeat(64);
const BY_LIST = {
  [LABELS.admittedBy]: LABEL_VALUES.admittedByRule,
  [LABELS.admittedFor]: LABEL_VALUES.admittedForList,
};
const NODE = { spec: { discovery: { mode: "Propose" } } } as ArchiveNode;
const UNAWARE: Reporter = { node: NODE, reports: [], listed: new Set([NEW]), allotment: NO_ALLOTMENT };
const AWARE: Reporter = {
  ...UNAWARE,
  reports: [{ peers: { peers: [{ nodeID: NEW, formerIDs: [OLD], state: "alive", trust: "proven" }], addresses: [] } }],
};

const FOUND = { nodeID: NEW, formerIDs: [OLD], endpoints: [], capabilities: [], source: "gossip" as const };
const DISCOVERING: Reporter = {
  ...UNAWARE,
  listed: new Set(),
  reports: [{ discoveries: { discoveries: [FOUND], overBudget: false } }],
};

const object = (spec: StoredPeer["spec"] = {}, labels = {}, status = {}) =>
  ({ metadata: { labels }, spec: { origin: "Discovered", nodeID: OLD, ...spec }, status }) as StoredPeer;

test.each<[string, boolean, Reporter, StoredPeer | undefined]>([
  ["a pod knows the id as a former one", true, AWARE, object()],
  ["a discovered archive had the id", true, DISCOVERING, object()],
  ["an ArchiveNode had the id", true, { ...UNAWARE, node: { ...NODE, status: { formerNodeIDs: [OLD] } } }, object()],
  ["its status names a successor", true, UNAWARE, object({}, {}, { successor: { nodeID: NEW } })],
  ["the list that approved it has lost the id", true, AWARE, object({ admission: "Approved" }, BY_LIST)],
  ["it does not exist yet", true, AWARE, undefined],
  ["nothing shows a rotation", false, UNAWARE, object()],
  ["a list still has the id", false, { ...AWARE, listed: new Set([OLD, NEW]) }, object()],
  ["the lists are unread", false, { ...AWARE, listed: undefined }, object()],
  ["a person approved it", false, AWARE, object({ admission: "Approved" })],
  ["a person blocked it", false, AWARE, object({ admission: "Blocked" }, BY_LIST)],
  ["a person wrote it", false, AWARE, object({ origin: "Authored" })],
])("when %s, it is a leftover: %s", (_when, expected, reporter, stored) => {
  expect(isLeftover({ nodeID: OLD, namespace: "archives", reporters: [reporter], peers: [], stored })).toBe(expected);
});
