/** The status of a Memento archive follows from what the primary reports. */
import type { ArchiveNode } from "@archivestream/crds";
import { type AdminStatus, documentDigest } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { type OtherArchivePeer, otherArchivesOf } from "../../model/other-archives.ts";
import { otherArchiveStatus } from "./other-archive-status.ts";

const NODE = { metadata: { name: "library" }, spec: {} } as ArchiveNode;
const ENTRY = { id: "old", protocol: "memento", url: "http://pywb:8080/web/" } as const;
const peerOf = (spec: object) =>
  ({ metadata: { name: "old" }, spec: { protocol: "memento", url: ENTRY.url, ...spec } }) as OtherArchivePeer;
const reported = (state: string, digest = documentDigest(ENTRY)) => ({ otherArchives: [{ id: "old", digest, state }] });

test.each([
  ["it responds", {}, reported("reachable"), "Connected Ready"],
  ["it fails", {}, reported("failing"), "RequestFailed NotReachable"],
  ["it is not tested yet", {}, reported("unknown"), "Pending Pending"],
  ["the pod has an earlier address", {}, reported("reachable", "sha256:0"), "Pending Pending"],
  ["only a replica has reported", {}, { member: "replica" }, "Pending Pending"],
  ["it is suspended, but still in use", { suspend: true }, reported("reachable"), "Pending Pending"],
  ["it is suspended", { suspend: true }, { otherArchives: [] }, "Suspended Suspended"],
  ["its address is invalid", { url: "http://pywb:port/" }, { otherArchives: [] }, "Suspended NotAccepted"],
])("%s", (_what, spec, status, reasons) => {
  const peer = peerOf(spec);
  const pods = new Map([["library-0", { state: "answered", podUid: "a", status: status as AdminStatus } as const]]);
  const { conditions = [] } = otherArchiveStatus({ peer, all: [peer], nodes: [{ node: NODE, pods }] }, new Date(0));
  const reasonOf = (wanted: string) => conditions.find(({ type }) => type === wanted)?.reason;
  expect(`${reasonOf("Reachable")} ${reasonOf("Ready")}`).toBe(reasons);
  expect(reasonOf("Trusted")).toBeUndefined();
});

test("a node gets only the archives that select it and are switched on", () => {
  const specs = [{}, { suspend: true }, { admission: "Blocked" }, { admission: "Pending" }, { nodeName: "annex" }];
  expect(otherArchivesOf(NODE, specs.map(peerOf))).toEqual([ENTRY]);
});

test("a hibernated archive is no mistake of the peer", () => {
  const peer = peerOf({});
  const nodes = [{ node: { ...NODE, spec: { replicas: 0 } }, pods: new Map() }];
  const { conditions } = otherArchiveStatus({ peer, all: [peer], nodes }, new Date(0));
  expect(conditions?.map(({ status, reason }) => `${status} ${reason}`)).toEqual([
    "True Accepted",
    "Unknown Hibernated",
    "True Hibernated",
  ]);
});
