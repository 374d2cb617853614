/** What the status of a peer says once its archive has moved to a new identity. */
import { API_VERSION, type FederationPeer, LABEL_VALUES, LABELS } from "@archivestream/crds";
import { expect, test } from "vitest";
import type { FederationReports } from "../../model/federation-facts.ts";
import { movedVerdict, successorStatus, successorsOf } from "./successor.ts";

const OLD = "a".repeat(64);
const NEW = "b".repeat(64);
const OTHER = "c".repeat(64);

const pod = (successor?: string): FederationReports => {
  const peer = { nodeID: OLD, state: "alive", trust: "verified", ...(successor === undefined ? {} : { successor }) };
  return { peers: { peers: [peer as NonNullable<FederationReports["peers"]>["peers"][number]], addresses: [] } };
};

const PEER: FederationPeer = {
  apiVersion: API_VERSION,
  kind: "FederationPeer",
  metadata: {
    namespace: "archives",
    name: "city-archive",
    uid: "uid",
    generation: 1,
    labels: { tier: "gold", "app.kubernetes.io/instance": "app", "kustomize.toolkit.fluxcd.io/name": "app" },
  },
  spec: {
    nodeID: OLD,
    endpoints: [{ name: "main", url: "https://archive.example.org" }],
    trust: { expires: "2030-01-01T00:00:00Z" },
  },
} as FederationPeer;

test("the manifest is the same peer under its new id, without what GitOps tools add", () => {
  const { successor } = successorStatus(PEER, [NEW]);
  expect(successor?.manifest).toBe(`apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: "city-archive-bbbbbbbb"
  namespace: "archives"
  labels: {"tier":"gold"}
spec:
  nodeID: "${NEW}"
  endpoints: [{"name":"main","url":"https://archive.example.org"}]
  trust: {"expires":"2030-01-01T00:00:00Z"}
`);
});

test("one node that has seen the move is enough; a pod that has not responded changes nothing", () => {
  expect(successorsOf([pod(), pod(NEW)], OLD)).toEqual([NEW]);
  expect(successorsOf([pod()], OLD)).toEqual([]);
  expect(successorsOf([{}], OLD)).toBeUndefined();
  const moved = { ...PEER, status: successorStatus(PEER, [NEW]) };
  expect(successorStatus(moved, undefined)).toEqual(moved.status);
  expect(successorStatus(moved, [])).toEqual({});
});

test("nodes that follow it to different ids are a warning, and nothing to commit", () => {
  const successors = successorsOf([pod(OTHER), pod(NEW)], OLD) ?? [];
  expect(movedVerdict(PEER, successors)).toMatchObject({ reason: "SeveralIdentities" });
  expect(successorStatus(PEER, successors)).toEqual({});
});

test("a discovered peer that no user approved gets no manifest, which would approve it permanently", () => {
  const pending: FederationPeer = { ...PEER, spec: { ...PEER.spec, origin: "Discovered" } };
  const approved: FederationPeer = { ...pending, spec: { ...pending.spec, admission: "Approved" } };
  const labels = { [LABELS.admittedBy]: LABEL_VALUES.admittedByRule };
  const byRule = { ...approved, metadata: { ...approved.metadata, labels } };
  for (const peer of [pending, byRule]) {
    expect(successorStatus(peer, [NEW])).toEqual({ successor: { nodeID: NEW } });
    expect(movedVerdict(peer, [NEW])?.message).toContain("no action is required");
  }
  expect(successorStatus(approved, [NEW]).successor?.manifest).toContain(`admission: "Approved"`);
});
