/** Events report the changes that matter to users. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import { expect, test } from "vitest";
import { transitionNotes } from "./transitions.ts";

function status(type: string, value: "True" | "False" | "Unknown", reason = "Because"): ArchiveNodeStatus {
  const condition = { type, status: value, reason, message: "the message", lastTransitionTime: "2026-11-24T00:00:00Z" };
  return { conditions: [condition] } as ArchiveNodeStatus;
}
const noted = (before: ArchiveNodeStatus | undefined, after: ArchiveNodeStatus) =>
  transitionNotes(before, after).map(({ type, note }) => `${type} ${note}`);

test.each([
  ["Ready", "False", "True", ["Normal Ready: the message"]],
  ["Ready", "True", "False", ["Warning Ready: the message"]],
  ["Stalled", "False", "True", ["Warning Stalled: the message"]],
  ["Stalled", "True", "False", ["Normal Stalled: the message"]],
  ["StorageReady", "True", "False", ["Warning StorageReady: the message"]],
  ["Ready", "True", "Unknown", []],
  ["Ready", "True", "True", []],
  ["Available", "True", "False", []],
] as const)("%s from %s to %s", (type, from, to, expected) => {
  expect(noted(status(type, from), status(type, to))).toEqual(expected);
});

test("a change of the reason causes an Event", () => {
  expect(noted(status("Ready", "False", "One"), status("Ready", "False", "Two"))).toEqual([
    "Warning Ready: the message",
  ]);
});

test("a first status reports what is ready or stalled, not what is pending", () => {
  expect(noted(undefined, status("Ready", "False"))).toEqual([]);
  expect(noted(undefined, status("Stalled", "True"))).toEqual(["Warning Stalled: the message"]);
  expect(noted(undefined, status("Ready", "True"))).toEqual(["Normal Ready: the message"]);
});

test.each([
  ["CertificateValid", undefined],
  ["CertificateValid", status("CertificateValid", "Unknown", "Pending")],
  ["StorageReady", status("StorageReady", "False", "Pending")],
])("%s on the way to the first Ready causes no Event", (type, before) => {
  expect(noted(before, status(type, "True"))).toEqual([]);
});

test("a recovery causes an Event, also on the way to the first Ready", () => {
  const before = status("CertificateValid", "False", "SecretNotFound");
  expect(noted(before, status("CertificateValid", "True"))).toEqual(["Normal CertificateValid: the message"]);
});

test("a claim that is bound again after the first Ready causes an Event", () => {
  const before = { ...status("StorageReady", "False", "Pending"), version: { current: "0.1.0" } };
  expect(noted(before as ArchiveNodeStatus, status("StorageReady", "True"))).toEqual([
    "Normal StorageReady: the message",
  ]);
});

test("starting pods cause no Event before the first Ready; taking too long causes one, with the reason", () => {
  const starting = status("Ready", "False", "NotAvailable");
  expect(noted(status("Ready", "Unknown", "Pending"), starting)).toEqual([]);
  const late = status("Reconciling", "True", "TakesLong");
  expect(noted(status("Reconciling", "True", "Progressing"), late)).toEqual(["Warning Reconciling: the message"]);
  expect(noted(late, late)).toEqual([]);
  expect(noted(undefined, status("Reconciling", "True", "Progressing"))).toEqual([]);
});

test("pods that stop serving after the first Ready cause an Event immediately", () => {
  const before = { ...status("Ready", "True", "Ready"), version: { current: "0.1.0" } } as ArchiveNodeStatus;
  const after = { ...status("Ready", "False", "NotAvailable"), version: { current: "0.1.0" } } as ArchiveNodeStatus;
  expect(noted(before, after)).toEqual(["Warning Ready: the message"]);
});

test("buckets, backups and damaged files also cause Events", () => {
  const ran = { version: { current: "0.1.0" } };
  const after = (type: string, value: "True" | "False") => ({ ...status(type, value), ...ran }) as ArchiveNodeStatus;
  expect(noted(after("BackupHealthy", "True"), after("BackupHealthy", "False"))).toEqual([
    "Warning BackupHealthy: the message",
  ]);
  expect(noted(ran, after("FilesDamaged", "True"))).toEqual(["Warning FilesDamaged: the message"]);
  expect(noted(after("ObjectStoreHealthy", "False"), after("ObjectStoreHealthy", "True"))).toEqual([
    "Normal ObjectStoreHealthy: the message",
  ]);
});

test("the end of backups causes an Event", () => {
  const effective = { image: "node:1", replicas: 1, updateStrategy: "RollingUpdate" } as const;
  const backedUp = { effective: { ...effective, backup: { destinationRef: { name: "backups" } } } };
  expect(noted(backedUp, { effective })).toEqual([expect.stringMatching(/^Warning .* no more backups/)]);
  expect([noted(backedUp, backedUp), noted({ effective }, { effective })]).toEqual([[], []]);
});

test("a new identity key causes an Event, and the first one does not", () => {
  const [first, second] = [{ nodeID: "a".repeat(64) }, { nodeID: "b".repeat(64) }];
  expect(transitionNotes(first, second)).toMatchObject([{ type: "Normal", reason: "KeyChanged" }]);
  expect([noted({}, first), noted(second, second)]).toEqual([[], []]);
});
