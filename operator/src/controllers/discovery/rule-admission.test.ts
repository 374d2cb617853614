/** When a rule approves a discovered peer, and that it never changes a user's decision. */
import { type ArchiveNode, LABEL_VALUES, LABELS } from "@archivestream/crds";
import { expect, test } from "vitest";
import type { DiscoveryView, Reporter, StoredPeer } from "./desired-peer.ts";
import { ruleAdmission } from "./rule-admission.ts";

const ID = "a".repeat(64);
const MARK = { [LABELS.admittedBy]: LABEL_VALUES.admittedByRule };
type Discovery = ArchiveNode["spec"]["discovery"];
const RULE: Discovery = { mode: "AutoAdmit", admitSelector: {} };

function reporter(discovery: Discovery, certified?: boolean, kept: readonly string[] = [ID]): Reporter {
  const metadata = { namespace: "archives", name: "alpha", uid: "uid-alpha" };
  const found = { nodeID: ID, endpoints: [], capabilities: [], source: "handshake" as const };
  const discoveries = [{ ...found, ...(certified === undefined ? {} : { certified }) }];
  return {
    node: { metadata, spec: { discovery } } as unknown as ArchiveNode,
    reports: [{ discoveries: { discoveries, overBudget: false } }],
    allotment: { kept: new Set(kept), isExceeded: false },
  };
}

function after(one: Reporter, admission?: "Approved" | "Pending" | "Blocked", labels: Record<string, string> = {}) {
  const metadata = { namespace: "archives", name: "gp-a", uid: "uid", resourceVersion: "7", labels };
  const spec = { nodeID: ID, origin: "Discovered", ...(admission && { admission }) };
  const stored = { metadata, spec } as unknown as StoredPeer;
  const view: DiscoveryView = { nodeID: ID, namespace: "archives", reporters: [one], peers: [], stored };
  const written = ruleAdmission(view);
  return written && { spec: written.spec, labels: written.metadata.labels };
}

test("a peer with a certificate is approved and labelled; all others stay pending", () => {
  expect(after(reporter(RULE, true))).toEqual({ spec: { admission: "Approved" }, labels: MARK });
  expect(after(reporter(RULE))).toBeUndefined();
  expect(after(reporter({ mode: "Propose" }, true))).toBeUndefined();
  expect(after(reporter({ ...RULE, deny: [ID] }, true))).toBeUndefined();
  expect(after(reporter(RULE, true, []))).toBeUndefined();
});

test("the selector reads the labels that users set", () => {
  const rule: Discovery = { mode: "AutoAdmit", admitSelector: { matchLabels: { tier: "partner" } } };
  expect(after(reporter(rule, true))).toBeUndefined();
  expect(after(reporter(rule, true), undefined, { tier: "partner" })?.spec).toEqual({ admission: "Approved" });
});

test("a user's decision is kept, including `Pending`", () => {
  for (const admission of ["Approved", "Pending", "Blocked"] as const)
    expect(after(reporter(RULE, true), admission)).toBeUndefined();
});

test("an approval is kept without another proof, and revoked when the rule is removed or a user decides otherwise", () => {
  expect(after(reporter(RULE), "Approved", MARK)).toBeUndefined();
  const takenBack = { spec: {}, labels: undefined };
  expect(after(reporter({ mode: "Propose" }, true), "Approved", MARK)).toEqual(takenBack);
  expect(after(reporter(RULE, true), "Blocked", MARK)).toEqual(takenBack);
});

test("a listed peer is approved while it is listed, and a certificate rule does not take the approval over", () => {
  const labels = { ...MARK, [LABELS.admittedFor]: LABEL_VALUES.admittedForList };
  const listing = (one: Reporter, ...ids: string[]) => ({ ...one, listed: new Set(ids) });
  const proposing = reporter({ mode: "Propose" });
  expect(after(listing(proposing, ID))).toEqual({ spec: { admission: "Approved" }, labels });
  expect(after(listing(reporter({ mode: "Observe" }), ID))).toBeUndefined();
  expect(after(listing(proposing, ID), "Blocked")).toBeUndefined();
  expect(after(proposing, "Approved", labels), "the list is unread").toBeUndefined();
  expect(after(listing(reporter(RULE)), "Approved", labels)?.spec).toEqual({});
  expect(after(listing(reporter(RULE, true)), "Approved", labels)?.labels).toEqual(MARK);
});
