/** The cases of a promotion that `test/integration/promotion.test.ts` does not reach. */
import { ANNOTATIONS, type ArchiveNodeSpec } from "@archivestream/crds";
import type { AdminStatus } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NOW, POD, POD_STATUS, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PodReport } from "../../../model/facts.ts";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedPod } from "../observed.ts";
import { planPromotion } from "./promotion.ts";
import { primaryStatus } from "./promotion-status.ts";

/** `says`: `null` when the operator has no report. */
type Pod = Partial<ObservedPod> & { readonly says?: Partial<AdminStatus> | "unreachable" | null };

interface Situation {
  readonly record?: PrimaryRecord;
  readonly request?: string;
  readonly spec?: ArchiveNodeSpec;
  readonly unreadySince?: string;
}

const ACTIVE: PrimaryRecord = { term: 0, state: "Active", ordinal: 0 };
const RELEASED: PrimaryRecord = { term: 0, state: "Released", ordinal: 0, successor: 1, cause: "Requested" };
const STEPPED_DOWN: Pod = { says: { member: "replica", role: { term: 0, state: "Released", journalBytes: 9 } } };
const UNSCHEDULED: Pod = { ready: false, isUnscheduled: true, createdAt: "2026-11-23T00:00:00Z", says: null };

function stepOf(given: readonly Pod[], { record = ACTIVE, request, spec, unreadySince }: Situation = {}) {
  const object = archiveNode({ spec: { replicas: given.length, ...spec } });
  const metadata = { ...object.metadata, annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) } };
  const pods = given.map((pod, ordinal) => ({ ...POD, name: `alpha-${ordinal}`, uid: `uid-${ordinal}`, ...pod }));
  const reports = pods.flatMap(({ name, uid: podUid, says }, ordinal): (readonly [string, PodReport])[] => {
    if (says === null) return [];
    if (says === "unreachable") return [[name, { state: says, podUid, message: "" }]];
    const member =
      ordinal === record.ordinal ? { member: "primary" as const } : { member: "replica" as const, behind: 0 };
    const role = { term: record.term, state: "Active" as const };
    const status = { ...POD_STATUS, ...member, role, ...says };
    return [[name, { state: "answered", podUid, status }]];
  });
  const observed = { ...RUNNING, pods, facts: { pods: new Map(reports) } };
  const stored = { pod: `alpha-${record.ordinal}`, term: record.term, ...(unreadySince && { unreadySince }) };
  return planPromotion({ node: effectiveNode({ ...object, metadata }, SETTINGS), observed, request, stored, now: NOW });
}

test("a request counts only for the term that it names, and for pods of the spec", () => {
  expect(stepOf([{}, {}], { request: "alpha-1@0" }).next).toEqual({ ...RELEASED, isPlanned: true });
  expect(stepOf([{}, {}], { request: "alpha-1@0", record: { ...ACTIVE, term: 2 } })).toEqual({});
  expect(stepOf([{}, {}], { request: "alpha-2@0" }).waiting?.reason).toBe("Refused");
});

test("uploads are not paused for a replica that is far behind", () => {
  const request = "alpha-1@0";
  expect(stepOf([{}, { says: { behind: 5_000 } }], { request })).toEqual({ waiting: expect.anything() as unknown });
});

test("an unreachable primary without a successor is never replaced automatically", () => {
  expect(stepOf([{ ready: false, says: "unreachable", createdAt: "2020-01-01T00:00:00Z" }, {}])).toEqual({});
});

test("a failover waits for its delay, and takes the most complete replica that had contact with the primary", () => {
  const cutOff = (journalBytes: number): Pod => ({ says: { role: { term: 0, state: "Active", journalBytes } } });
  const restarted: Pod = { says: { behind: undefined as never } };
  expect(stepOf([{ ...UNSCHEDULED, createdAt: "2026-11-23T23:59:00Z" }, {}])).toMatchObject({
    recheckMs: 59_500,
    waiting: { reason: "FailoverPending" },
  });
  expect(stepOf([UNSCHEDULED, cutOff(10), cutOff(20)]).next).toMatchObject({ successor: 2, cause: "Failover" });
  expect(stepOf([UNSCHEDULED, restarted]).next).toBeUndefined();
  expect(stepOf([UNSCHEDULED, {}], { request: "alpha-9@0" }).next?.cause).toBe("Failover");
});

test("a failover needs a replica that was nearly current when the primary became unavailable", () => {
  const until = (completeUntil: string, behind = 0): Pod => ({
    says: { behind, role: { term: 0, state: "Active", journalBytes: 9, completeUntil } },
  });
  const weeksBefore = "2026-11-01T00:00:00Z";
  const justBefore = "2026-11-22T23:58:00Z";
  const message = expect.stringContaining("kubectl archive promote alpha") as unknown;
  for (const replica of [until(weeksBefore), until(justBefore, 5_000)]) {
    expect(stepOf([UNSCHEDULED, replica])).toEqual({ waiting: { reason: "WaitingForReplica", message } });
  }
  expect(stepOf([UNSCHEDULED, until(weeksBefore), until(justBefore, 3)]).next?.successor).toBe(2);
  // The machine failed long before its pod was replaced.
  const unreadySince = "2026-11-01T00:01:00Z";
  expect(stepOf([UNSCHEDULED, until(weeksBefore)], { unreadySince }).next?.cause).toBe("Failover");
});

test("the status keeps the time at which the primary became unavailable until it is ready", () => {
  const node = effectiveNode(archiveNode({ spec: { replicas: 2 } }), SETTINGS);
  const since = (ready: boolean, unreadySince: string, term = 0) => {
    const observed = { ...RUNNING, pods: [{ ...POD, name: "alpha-0", ready }] };
    const now = new Date("2026-11-24T00:00:00Z");
    return primaryStatus({ node, observed }, { pod: "alpha-0", term, unreadySince }, now).primary?.unreadySince;
  };
  const before = "2026-11-01T00:00:00Z";
  expect(since(false, before)).toBe(before);
  expect(since(false, before, 7)).toBe("2026-11-24T00:00:00Z");
  expect(since(true, before)).toBeUndefined();
});

test("no successor starts while the old pod exists and has not reported that it stepped down", () => {
  const record = { ...RELEASED, uninformedPod: "uid-0" };
  for (const says of [{}, null, "unreachable"] as const) {
    expect(stepOf([{ says }, {}], { record })).toEqual({ waiting: expect.anything() as unknown });
  }
  expect(stepOf([{ uid: "replacement", says: null }, {}], { record }).next).toMatchObject({ term: 1, ordinal: 1 });
});

test.each<Situation>([{ spec: { replicas: 1 } }, { request: "alpha-0@1" }])(
  "a planned handover waits for the replacement of the primary's pod: %j",
  (cause) => {
    const { next = ACTIVE } = stepOf([{}, {}], { ...cause, record: { ...ACTIVE, term: 1, ordinal: 1 } });
    const situation = { ...cause, record: { ...next, uninformedPod: "uid-1" } };
    const starting: Pod = { uid: "replacement", ready: false, says: null };
    const having = (journalBytes: number): Pod => ({
      says: { member: "replica", behind: 0, role: { term: 1, state: "Released", journalBytes } },
    });
    const waiting = { waiting: expect.objectContaining({ reason: "WaitingForPrimary" }) as unknown };
    expect(stepOf([having(5), starting], situation)).toEqual(waiting);
    const replaced = { ...having(9), uid: "replacement" };
    expect(stepOf([having(5), replaced], situation).next).toBeUndefined();
    expect(stepOf([having(9), replaced], situation).next).toMatchObject({ ordinal: 0, risk: "nothing was lost" });

    const accepted = stepOf([having(5), starting], { ...situation, request: "alpha-0@1:accept-loss" });
    expect(accepted.next).toMatchObject({ term: 2, ordinal: 0 });
    expect(accepted.next?.risk).toContain("may be missing");
    const manual = { ...situation, spec: { ...cause.spec, failover: { mode: "Manual" as const } } };
    expect(stepOf([having(5), UNSCHEDULED], manual)).toEqual(waiting);
    const failedOver = { term: 1, state: "Released", ordinal: 1, successor: 0, cause: "Failover" };
    expect(stepOf([having(5), UNSCHEDULED], situation).next).toEqual(failedOver);
  },
);

test("the old primary gets its role back when the successor fails, or when the user asks for it", () => {
  const back = { term: 1, state: "Starting", ordinal: 0 };
  expect(stepOf([STEPPED_DOWN, { says: "unreachable" }], { record: RELEASED }).next).toMatchObject(back);
  expect(stepOf([STEPPED_DOWN, { says: null }], { record: RELEASED }).next).toBeUndefined();
  const { next: record = ACTIVE } = stepOf([STEPPED_DOWN, {}], { record: RELEASED, request: "alpha-0@0" });
  expect(stepOf([STEPPED_DOWN, {}], { record, request: "alpha-0@0" }).next).toMatchObject(back);
});

test("the primary's pod stays beyond spec.replicas while no other can take over", () => {
  const situation = { record: { ...ACTIVE, term: 1, ordinal: 1 }, spec: { replicas: 1 } };
  expect(stepOf([UNSCHEDULED, {}], situation).waiting?.message).toContain("stays beyond spec.replicas");
  expect(stepOf([{}, {}], situation).next).toMatchObject({ successor: 0, cause: "ScaleDown" });
});

test("only a primary that does not respond gets the advice for a dead machine", () => {
  const record = { ...RELEASED, uninformedPod: "uid-0" };
  expect(stepOf([{}, {}], { record }).waiting?.message).toBe("pod alpha-0 hands its role over to pod alpha-1");
  expect(stepOf([{ says: "unreachable" }, {}], { record }).waiting?.message).toContain("taint");
});
