/** Judges how an archive fares with the values that it got in its turn. Pure. */
import type { ArchiveNodeConditionType, ArchiveNodeStatus } from "@archivestream/crds";
import { wholeSeconds } from "../../../model/kstatus.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedPods, type ObservedState, reportOf } from "../observed.ts";
import { combinedArchive } from "../readers/combined-archive.ts";
import { backupGate } from "../status/backup-condition.ts";
import { isRolledOut, TAKES_LONG_MS } from "../status/status.ts";
import type { RolloutRecord } from "./fleet-values.ts";

type Verification = NonNullable<RolloutRecord["verification"]>;

/** `stalled`: its pods serve, but its spec cannot be applied completely. */
export type Health = "serving" | "stalled" | "starting" | "broken";

const conditionOf = ({ conditions }: ArchiveNodeStatus, type: ArchiveNodeConditionType) =>
  conditions?.find((condition) => condition.type === type);

/** An archive may lack other things indefinitely, such as an address. That says nothing about images or defaults. */
export function healthOf(status: ArchiveNodeStatus = {}): Health {
  const reasonOf = (type: ArchiveNodeConditionType) => conditionOf(status, type)?.reason;
  if (reasonOf("ConfigSynced") === "DocumentRefused" || inheritedBackup(status) === "BackupMisconfigured")
    return "broken";
  const isStalled = reasonOf("Stalled") !== undefined;
  const available = conditionOf(status, "Available");
  if (available?.status === "True" && (status.readyReplicas ?? 0) >= (status.effective?.replicas ?? 0))
    return isStalled ? "stalled" : "serving";
  const isDown = available?.status === "False" && available.reason !== "PodsStarting";
  const isLate = reasonOf("Reconciling") === "TakesLong" || reasonOf("Ready") === "PodsMissing";
  return isStalled || isDown || isLate ? "broken" : "starting";
}

function inheritedBackup(status: ArchiveNodeStatus): string | undefined {
  if (status.effective?.fromDefaults?.includes("backup") !== true) return undefined;
  return backupGate(conditionOf(status, "BackupHealthy"))?.reason;
}

export interface VerificationInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** As just computed. */
  readonly status: ArchiveNodeStatus;
  /** Hash of the desired pods; undefined if they are left unchanged. */
  readonly podsHash: string | undefined;
  readonly browserImage: string;
  readonly waitingMs: number;
  readonly now: Date;
}

/** @returns undefined if the archive can no longer show whether the values work */
export function nextVerification(
  verification: Verification | undefined,
  input: VerificationInput,
): Verification | undefined {
  const { node, now } = input;
  if (verification === undefined || verification.state === "Passed") return verification;
  if (node.spec.suspend === true || node.updateStrategy === "OnDelete") return undefined;
  // An autoscaler may hibernate an archive, which must not let the rollout go on.
  if (node.replicas === 0) return verification.state === "Failed" ? verification : undefined;
  const elapsedMs = now.getTime() - Date.parse(verification.since);
  const state = verification.state === "Observing" ? whileObserved(input, elapsedMs) : untilServing(input, elapsedMs);
  return state === undefined || state === verification.state ? verification : { state, since: wholeSeconds(now) };
}

function untilServing(input: VerificationInput, elapsedMs: number): Verification["state"] | undefined {
  const health = healthOf(input.status);
  if (health === "serving" && hasValues(input) && hasConfirmed(input))
    return input.waitingMs > 0 ? "Observing" : "Passed";
  // Right after its turn, the status may still describe the pods that are being replaced.
  const isLate = (health === "broken" || health === "stalled") && elapsedMs >= TAKES_LONG_MS;
  return isLate || failingPod(input) !== undefined ? "Failed" : undefined;
}

/** A mistake in a later edit of the spec is no failure of the values, as long as the archive serves. */
function whileObserved(input: VerificationInput, elapsedMs: number): Verification["state"] | undefined {
  const health = healthOf(input.status);
  if (health === "broken" || failingPod(input) !== undefined) return "Failed";
  return health !== "starting" && haveReported(input) && elapsedMs >= input.waitingMs ? "Passed" : undefined;
}

function haveReported(input: VerificationInput): boolean {
  const { observed } = combinedArchive(input);
  return observed.pods.every((pod) => reportOf(observed, pod) !== undefined);
}

function hasValues(input: VerificationInput): boolean {
  const { node, observed } = combinedArchive(input);
  const browser = observed.browser?.statefulSet;
  const isBrowserDone =
    browser === undefined ||
    (browser.image === input.browserImage &&
      browser.upToDate &&
      Math.min(browser.updatedReplicas, browser.readyReplicas) >= browser.specReplicas);
  return isApplied(input) && isRolledOut(node, observed) && haveReported(input) && isBrowserDone;
}

function isApplied({ podsHash, observed }: VerificationInput): boolean {
  return podsHash !== undefined && observed.statefulSet?.podsHash === podsHash;
}

/** Some defaults restart no pod. */
function hasConfirmed({ status }: VerificationInput): boolean {
  return conditionOf(status, "ConfigSynced")?.reason !== "Propagating" && inheritedBackup(status) !== "Pending";
}

/** @returns what is wrong with a pod that has the new values */
export function failingPod(input: VerificationInput): string | undefined {
  const { observed, browserImage, node } = input;
  const problems = (found: ObservedPods | undefined, hasThem: boolean) => {
    const set = found?.statefulSet;
    if (found === undefined || !hasThem || set?.upToDate !== true) return [];
    const failing = found.pods.filter((pod) => pod.revision === set.updateRevision && !pod.ready && pod.problem !== "");
    return failing.map(({ name, problem }) => `pod ${name}: ${problem}`);
  };
  return [
    ...problems(observed, isApplied(input)),
    ...problems(observed.readers, observed.readers?.statefulSet?.image === node.image),
    ...problems(observed.browser, observed.browser?.statefulSet?.image === browserImage),
  ][0];
}

/** @returns when the verification must be judged again although nothing happens, in milliseconds from now */
export function verificationRecheckMs(
  verification: Verification | undefined,
  waitingMs: number,
  now: Date,
): number | undefined {
  if (verification?.state !== "Updating" && verification?.state !== "Observing") return undefined;
  const leftMs =
    Date.parse(verification.since) + (verification.state === "Observing" ? waitingMs : TAKES_LONG_MS) - now.getTime();
  return leftMs > 0 ? leftMs : TAKES_LONG_MS;
}
