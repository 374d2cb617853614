/** The choice of a successor, and the failover to it. `test/models/fencing.sim.test.ts` runs these decisions over time. */
import { ANNOTATIONS, type ArchiveNodeSpec } from "@archivestream/crds";
import type { AdminStatus, RoleReport } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NOW, POD, POD_STATUS, RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import type { PodReport, PrimaryContact } from "../../../model/facts.ts";
import { NO_RISK, type Outage, type PrimaryRecord } from "../../../model/primary-record.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedPod } from "../observed.ts";
import { planPromotion } from "./promotion.ts";
import { primaryStatus } from "./promotion-status.ts";
import type { PromotionInput } from "./promotion-step.ts";

interface Pod extends Partial<ObservedPod> {
  readonly says?: Partial<AdminStatus> | "unreachable" | "nothing yet";
  readonly role?: Partial<RoleReport>;
}

interface Situation extends Partial<Pick<PromotionInput, "request" | "stored" | "unfitSinceMs">> {
  readonly record?: PrimaryRecord;
  readonly spec?: ArchiveNodeSpec;
  readonly contact?: Partial<PrimaryContact>;
}

const ago = (seconds: number) => new Date(NOW.getTime() - seconds * 1_000).toISOString();

const FIRST: PrimaryRecord = { term: 0, state: "Active", ordinal: 0 };
const OFF = { ...FIRST, lastChoice: 5 };
const CHOSEN = { ...OFF, fencing: { choice: 5, successor: 1 } };
const FENCED = { ...OFF, fencing: { ...CHOSEN.fencing, acknowledgedBy: "uid-0" } };
const CHANGED = { ...FIRST, lastChoice: 6, fencing: { choice: 6, successor: 2 } };
const RELEASED = { ...FENCED, state: "Released", successor: 1, cause: "Requested", uninformedPod: "uid-0" } as const;
const REVOKED = { ...RELEASED, cause: "Failover", fencing: { ...FENCED.fencing, isRevoked: true } } as const;
const STORED = { pod: "alpha-0", term: 0, successor: "alpha-1" };

const DEAD: Pod = { ready: false, says: "unreachable" };
const TAINTED: Pod = { uid: "new", ready: false, isUnscheduled: true, createdAt: ago(1), says: "nothing yet" };
const OLDER: Pod = { says: { role: { term: 0, state: "Active" } } };
const STALE: Pod = { role: { journalBytes: 1, completeUntil: ago(86_400) } };
const SILENT = { hasAnswered: false, silentSince: ago(120) };
const JUST_SILENT = { hasAnswered: false, silentSince: ago(5) };
const RESTARTED: Pod = { ...STALE, says: { behind: undefined as never } };
const currentAt = (seconds: number) => ({ ...FENCED, fencing: { ...FENCED.fencing, wasCurrentAt: ago(seconds) } });
const during = (outage: Outage, record: PrimaryRecord = FENCED) => ({
  ...record,
  fencing: { ...FENCED.fencing, ...record.fencing, outage },
});

function inputOf(given: readonly Pod[], { record = FENCED, spec, contact, ...rest }: Situation): PromotionInput {
  const object = archiveNode({ spec: { replicas: given.length, ...spec } });
  const metadata = { ...object.metadata, annotations: { [ANNOTATIONS.primary]: JSON.stringify(record) } };
  const pods = given.map((pod, at) => ({ ...POD, name: `alpha-${at}`, uid: `uid-${at}`, machine: `m${at}`, ...pod }));
  const fencing = record.fencing === undefined ? {} : { choice: record.fencing.choice };
  const reports = pods.flatMap(({ name, uid: podUid, says, role }, at): (readonly [string, PodReport])[] => {
    if (says === "nothing yet") return [];
    if (says === "unreachable") return [[name, { state: says, podUid, message: "" }]];
    const member = at === record.ordinal ? { member: "primary" as const } : { member: "replica" as const, behind: 0 };
    const status = { ...POD_STATUS, ...member, role: { term: record.term, state: record.state, fencing, ...role } };
    return [[name, { state: "answered", podUid, status: { ...status, ...says } }]];
  });
  const facts = { pods: new Map(reports), contact: { term: 0, hasAnswered: true, hasExpired: false, ...contact } };
  const node = effectiveNode({ ...object, metadata }, SETTINGS);
  return { node, observed: { ...RUNNING, pods, facts }, request: undefined, stored: STORED, now: NOW, ...rest };
}

function outcomeOf(pods: readonly Pod[], situation: Situation): string {
  const { next, waiting, replace } = planPromotion(inputOf(pods, situation));
  const { state, fencing }: PrimaryRecord = situation.record ?? FENCED;
  const isNote = next?.state === state && next.fencing?.isRevoked === fencing?.isRevoked && next.fencing?.outage;
  if (isNote) return outcomeOf(pods, { ...situation, record: next });
  if (replace !== undefined && fencing?.isRevoked) return `delete ${replace.uid}`;
  if (next === undefined) return waiting?.reason ?? "nothing";
  if (next.state === "Starting") return `start ${next.ordinal}${next.risk === NO_RISK ? " without loss" : ""}`;
  return `${next.fencing?.isRevoked ? "revoke" : "release"} for ${next.successor}`;
}

test.each<[string, Pod[], Situation, PrimaryRecord | undefined]>([
  ["a steady state", [{}, {}, {}], {}, undefined],
  ["a replica on the same machine", [{}, { machine: "m0" }, {}], { record: OFF }, CHANGED],
  ["one machine", [{}, { machine: "m0" }], { record: FIRST }, undefined],
  ["a pod that has not reported", [{}, {}, DEAD], { record: FIRST }, undefined],
  ["a dead pod after an earlier choice", [{}, DEAD, {}], { record: OFF }, CHANGED],
  ["a replica that cannot follow", [{}, STALE], { record: OFF }, undefined],
  ["an older pod", [{}, {}, OLDER], { record: OFF }, undefined],
  ["the acknowledgement", [{}, {}], { record: CHOSEN }, FENCED],
  ["that of an earlier choice", [{ role: { fencing: { choice: 4 } } }, {}], { record: CHOSEN }, undefined],
  ["a primary that has lost the choice", [{ role: { fencing: {} } }, {}], {}, CHOSEN],
  ["an older operator in between", [DEAD, {}], { contact: SILENT, stored: { pod: "alpha-0", term: 0 } }, CHOSEN],
  ["a successor that restarts", [{}, DEAD, {}], {}, undefined],
  ["a short lag", [{}, { says: { behind: 500 } }, {}], { unfitSinceMs: NOW.getTime() - 70_000 }, undefined],
  ["a successor that stays away", [{}, DEAD, {}], { unfitSinceMs: 0 }, CHANGED],
  ["the same without another replica", [{}, DEAD], { unfitSinceMs: 0 }, OFF],
  ["the same with a silent primary", [{}, DEAD, {}], { unfitSinceMs: 0, contact: JUST_SILENT }, undefined],
  [
    "a current successor during the delay",
    [DEAD, {}],
    { contact: JUST_SILENT },
    during({ since: ago(5) }, currentAt(5)),
  ],
  ["a stale successor during the delay", [DEAD, STALE], { contact: JUST_SILENT }, during({ since: ago(5) })],
  [
    "a primary that serves again",
    [{}, {}],
    { record: during({ since: ago(5) }), contact: { hasServed: true } },
    FENCED,
  ],
  ["a successor without a machine", [{}, TAINTED, {}], {}, CHANGED],
  ["Manual", [DEAD, {}], { spec: { failover: { mode: "Manual" } }, contact: SILENT }, OFF],
  ["one pod", [{}, {}], { spec: { replicas: 1 } }, OFF],
  ["no pod", [{}, {}], { spec: { replicas: 0 } }, OFF],
  ["cache replicas", [{}, {}], { spec: { storage: { filesVolume: { claimName: "files" } } } }, OFF],
  ["a rollback of one pod", [{}, {}, OLDER], {}, OFF],
])("the choice of a successor: %s", (_case, pods, situation, next) => {
  expect(planPromotion(inputOf(pods, situation)).next).toEqual(next);
});

test.each<[string, Pod[], Situation, string]>([
  ["within the delay", [DEAD, {}], { record: currentAt(5), contact: JUST_SILENT }, "FailoverPending"],
  ["whose successor restarted during the delay", [DEAD, RESTARTED], { record: currentAt(120) }, "revoke for 1"],
  [
    "whose successor was current in an earlier silence",
    [DEAD, RESTARTED],
    { record: currentAt(900) },
    "WaitingForReplica",
  ],
  ["after the delay", [DEAD, {}, { role: { journalBytes: 99 } }], {}, "revoke for 1"],
  ["under a new leader", [DEAD, {}], { contact: JUST_SILENT, stored: { ...STORED, ...SILENT } }, "revoke for 1"],
  ["without a witness", [{}, {}], {}, "NoSecondWitness"],
  ["with the successor as witness", [{}, { role: { fencing: { isPrimarySilent: true } } }], {}, "revoke for 1"],
  ["that answers again", [DEAD, {}], { contact: {}, stored: { ...STORED, ...SILENT } }, "nothing"],
  ["without its acknowledgement", [DEAD, {}], { record: CHOSEN }, "nothing"],
  ["whose new pod has not acknowledged", [{ ...DEAD, uid: "new" }, {}], {}, "revoke for 1"],
  ["with a stale successor", [DEAD, STALE, {}], {}, "WaitingForReplica"],
  ["with a dead successor", [DEAD, DEAD, {}], {}, "WaitingForReplica"],
  ["that was just tainted", [TAINTED, {}], {}, "revoke for 1"],
  ["tainted, with a dead successor", [TAINTED, DEAD, {}], {}, "release for 2"],
  ["tainted, without any replica", [TAINTED, DEAD], {}, "WaitingForReplica"],
  ["tainted, before the successor's report", [TAINTED, { says: "nothing yet" }, {}], {}, "nothing"],
  [
    "in a planned promotion",
    [DEAD, {}, {}],
    { record: { ...RELEASED, successor: 2, isPlanned: true } },
    "revoke for 1",
  ],
  ["on request", [{}, STALE], { record: RELEASED, contact: JUST_SILENT }, "revoke for 1"],
  ["on request for another pod", [DEAD, STALE, {}], { record: { ...RELEASED, successor: 2 } }, "WaitingForPrimary"],
])("a silent primary %s", (_case, pods, situation, outcome) => {
  expect(outcomeOf(pods, { contact: SILENT, ...situation })).toBe(outcome);
});

const container = (id: string, seconds: number, isStarting = true) => ({
  container: { id, startedAt: ago(seconds), isStarting },
});
const CRASHED: Pod = { ...DEAD, restarted: true };
const STARTING: Pod = { ...CRASHED, ...container("first", 125) };
const REFUSED = { hasAnswered: true, downSince: ago(120) };
const afterCrashes = (...seconds: number[]) => ({ record: { ...FENCED, crashFailovers: seconds.map(ago) } });

test.each<[string, Pod[], Situation, string]>([
  ["crashes", [CRASHED, {}], {}, "revoke for 1"],
  ["runs, but is not ready", [{ ready: false, ...container("old", 900, false) }, {}], {}, "revoke for 1"],
  [
    "has a new pod, under a new leader",
    [{ ...DEAD, uid: "new" }, {}],
    { record: during({ since: ago(120) }), contact: { downSince: ago(1) } },
    "revoke for 1",
  ],
  [
    "has served since the recorded outage",
    [CRASHED, {}],
    { record: during({ since: ago(120) }), contact: { downSince: ago(1), hasServed: true } },
    "FailoverPending",
  ],
  ["is in its first start", [STARTING, {}], {}, "PrimaryStarting"],
  ["is silent in its first start", [STARTING, {}], { contact: SILENT }, "revoke for 1"],
  [
    "is in its second start",
    [STARTING, {}],
    { record: during({ since: ago(120), firstStart: "earlier" }) },
    "revoke for 1",
  ],
  ["was stopped with all replicas", [CRASHED, container("new", 60, false)], {}, "FailoverPending"],
  ["was stopped with one of two replicas", [CRASHED, container("new", 60, false), {}], {}, "revoke for 1"],
  ["crashes after two failovers for crashes", [CRASHED, {}], afterCrashes(3_000, 600), "RepeatedCrashes"],
  ["crashes after two such failovers, one long ago", [CRASHED, {}], afterCrashes(4_000, 600), "revoke for 1"],
  [
    "loses its machine after two such failovers",
    [CRASHED, {}],
    { ...afterCrashes(3_000, 600), contact: SILENT },
    "revoke for 1",
  ],
])("a primary that %s", (_case, pods, situation, outcome) => {
  expect(outcomeOf(pods, { contact: REFUSED, ...situation })).toBe(outcome);
});

const HANDED_OVER: Pod = { says: { member: "replica" }, role: { journalBytes: 9 } };
const RETURNED = { contact: { ...REFUSED, hasExpired: true } };
const UNACKNOWLEDGED = { record: { ...REVOKED, uninformedPod: "new" } };

test.each<[string, Pod[], Situation, string]>([
  ["before the expiry", [DEAD, {}], { contact: SILENT }, "FailingOver"],
  ["before the expiry, without the pod", [TAINTED, {}], { contact: SILENT }, "FailingOver"],
  ["after the expiry", [DEAD, {}, { role: { journalBytes: 99 } }], {}, "start 1"],
  ["with a request for another pod", [DEAD, {}, {}], { record: { ...REVOKED, successor: 2 } }, "start 1"],
  ["with a dead successor", [DEAD, DEAD, {}], {}, "WaitingForReplica"],
  ["with a successor that is not ready", [DEAD, { ready: false }], {}, "WaitingForReplica"],
  ["with a dead successor, without the pod", [TAINTED, DEAD, {}], {}, "start 2"],
  ["with a primary that starts", [STARTING, {}], RETURNED, "WaitingForPrimary"],
  ["with a primary that cannot start", [CRASHED, {}], RETURNED, "start 1"],
  ["with a pod that has not acknowledged", [{ ...DEAD, uid: "new" }, {}], UNACKNOWLEDGED, "delete new"],
  [
    "the same when it reports the revocation",
    [{ uid: "new", role: { fencing: { isRevoked: true } } }, {}],
    UNACKNOWLEDGED,
    "start 1",
  ],
  ["the same when it is replaced", [{ ...DEAD, uid: "newer" }, {}], UNACKNOWLEDGED, "start 1"],
  ["the same with the loss accepted", [STARTING, {}], { ...RETURNED, request: "alpha-1@0:accept-loss" }, "start 1"],
  ["with a primary that has returned", [HANDED_OVER, HANDED_OVER], { contact: {} }, "start 1 without loss"],
  ["the same with a dead successor", [HANDED_OVER, DEAD], { contact: {} }, "start 0 without loss"],
])("a revoked term %s", (_case, pods, situation, outcome) => {
  expect(outcomeOf(pods, { record: REVOKED, contact: { ...SILENT, hasExpired: true }, ...situation })).toBe(outcome);
});

const SWITCHOVER: PrimaryRecord = {
  ...FENCED,
  state: "Released",
  successor: 1,
  uninformedPod: "uid-0",
  isPlanned: true,
  isSwitchover: true,
};

test.each<[string, Pod[], Situation, string]>([
  ["its successor is down", [{ ...DEAD, uid: "new" }, DEAD], {}, "WaitingForReplica"],
  ["its successor was far behind", [{ ...DEAD, uid: "new" }, STALE], {}, "WaitingForReplica"],
  ["it is in its first start", [{ ...STARTING, uid: "new" }, {}], {}, "PrimaryStarting"],
  [
    "crashes have caused two failovers",
    [{ ...CRASHED, uid: "new" }, {}],
    { record: { ...SWITCHOVER, crashFailovers: [ago(3_000), ago(600)] } },
    "RepeatedCrashes",
  ],
])("a switchover that waits for the primary's next pod names the safeguard if %s", (_case, pods, situation, reason) => {
  expect(outcomeOf(pods, { record: SWITCHOVER, contact: REFUSED, ...situation })).toBe(reason);
});

test("a wait for a former primary that is ready says that the operator cannot reach it", () => {
  const input = inputOf([{ uid: "new", says: "unreachable" }, {}], { record: SWITCHOVER, contact: SILENT });
  expect(planPromotion(input).waiting).toEqual({
    reason: "WaitingForPrimary",
    message: expect.stringMatching(/^pod alpha-0 is ready, but the operator gets no response from it; /) as unknown,
  });
});

test("a former primary counts as merged only when it follows in the present term", () => {
  const merged = { ...FIRST, term: 1, ordinal: 1 };
  const situation: Situation = { record: { ...merged, unmerged: [0] }, spec: { failover: { mode: "Manual" } } };
  const next = (former: Pod) => planPromotion(inputOf([former, {}], situation)).next;
  for (const former of [DEAD, { role: { term: 0 } }, { says: { behind: undefined as never } }]) {
    expect(next(former)).toBeUndefined();
  }
  expect(next({})).toEqual(merged);
});

test("the status names a successor until the primary has learnt that fencing is off", () => {
  const successorWith = (primary: Pod) =>
    primaryStatus(inputOf([primary, {}], { record: OFF }), STORED, NOW).primary?.successor;
  expect([DEAD, { role: { fencing: { choice: 5 } } }, {}].map(successorWith)).toEqual([
    "alpha-1",
    "alpha-1",
    undefined,
  ]);
});
