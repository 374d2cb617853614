/**
 * Computes the conditions of an ArchiveNode from the observed state. Pure; every negative message includes the next
 * step.
 */
import type { ArchiveNodeConditionType, ArchiveNodeStatus, Condition, DefaultName } from "@archivestream/crds";
import { childNames } from "../../../cluster/names.ts";
import type { Verdict } from "../../../model/kstatus.ts";
import { backupRestoredCondition } from "../backup-requests.ts";
import type { ContestedField } from "../children/contested-fields.ts";
import { type EffectiveNode, storageProblem } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { promotedCondition } from "../promotion/promotion-status.ts";
import type { PromotionStep } from "../promotion/promotion-step.ts";
import type { BackupFinding } from "../references/backup-secrets.ts";
import type { RolloutStep } from "../rollout/pod-order.ts";
import { isImageRefused, refusalMessage } from "../rollout/unfit-pods.ts";
import { scheduleProblem } from "../schedules.ts";
import type { VolumeGrowth } from "../volumes/volume-growth.ts";
import { acceptedCondition } from "./accepted-condition.ts";
import { availableCondition } from "./available-condition.ts";
import { objectStoreCondition, openSearchConditions, redisConditions } from "./backend-conditions.ts";
import { backupCondition } from "./backup-condition.ts";
import { type Blocked, invalidEntriesMessage } from "./blocked.ts";
import type { Copies } from "./copies.ts";
import type { CrawlResults } from "./crawl-results.ts";
import { crawlsCondition } from "./crawls-condition.ts";
import { exportCondition } from "./identity-export-condition.ts";
import type { Peering } from "./peering.ts";
import { problemsCondition } from "./problems-condition.ts";
import { replicasCondition } from "./replicas-condition.ts";
import { availableInRollout, failingSpec } from "./rollout-wait.ts";
import { withoutLapsed } from "./silent-pods.ts";
import { sourceConditions } from "./sources.ts";
import { damageCondition, shrinkMessage, storageCondition } from "./storage-conditions.ts";
import { configCondition, restrictionsWarning, type SyncInput, trustCondition } from "./sync-conditions.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

export interface ConditionInput extends SyncInput {
  /** The fields of `node.spec` that come from the chart. */
  readonly fromDefaults?: readonly DefaultName[];
  readonly growth: VolumeGrowth;
  /** Absent if the node cannot have peers. */
  readonly peering?: Peering | undefined;
  readonly copies?: Copies | undefined;
  readonly crawls?: CrawlResults | undefined;
  /** What blocks reconciliation, if anything: an invalid spec, or a foreign object with a child's name. */
  readonly blocked: Blocked | undefined;
  /** Fields that other programs keep changing. */
  readonly contested?: readonly ContestedField[];
  /** Absent when the node has no backups. */
  readonly backup?: BackupFinding | undefined;
  /** A pod of the archive has responded at least once. */
  readonly hasStartedBefore?: boolean;
  /** Digest of the pods that this reconcile has applied, or would have if it did not keep those of another release. */
  readonly podsHash?: string | undefined;
  readonly keepsPods?: boolean;
  readonly promotion?: PromotionStep | undefined;
  readonly podRollout?: RolloutStep | undefined;
  /** The value currently stored in the status. */
  readonly storedBackup?: ArchiveNodeStatus["backup"] | undefined;
  readonly storedSources?: ArchiveNodeStatus["sources"];
  readonly now: Date;
}

/** How long a renewal is retried before the condition reports a failure. */
const RENEWAL_GRACE_MS = 24 * 3_600_000;

/** All conditions but `Ready` and `Reconciling`, which follow from these. */
export function decideConditions(input: ConditionInput, before: readonly Condition[]): Decision[] {
  const availableBefore = before.find(({ type }) => type === "Available");
  const decisions: (Decision | undefined)[] = [
    acceptedCondition(input),
    availableInRollout(availableCondition(input, availableBefore), input),
    replicasCondition(input),
    certificateCondition(input),
    trustCondition(input),
    configCondition(input),
    storageCondition(input, before),
    input.peering?.reachable,
    objectStoreCondition(input),
    ...redisConditions(input),
    ...openSearchConditions(input),
    backupCondition(input, before),
    damageCondition(input, before),
    ...sourceConditions(input, before),
    crawlsCondition(input, before),
    exportCondition(input, before),
    problemsCondition(input, before),
    ...(input.copies?.conditions ?? []),
    backupRestoredCondition(input, input.storedBackup),
    promotedCondition(input),
    input.peering?.restored,
    input.peering?.discoveryLimited,
    stalledCondition(input) ?? failingSpec(input, before),
    input.node.spec.suspend ? suspendedCondition() : undefined,
  ];
  return withoutLapsed(
    input,
    decisions.filter((decision) => decision !== undefined),
  );
}

function suspendedCondition(): Verdict<ArchiveNodeConditionType> {
  return verdict(
    "Suspended",
    "True",
    "SuspendedByUser",
    "child objects are not reconciled; set spec.suspend to false to resume",
  );
}

function certificateCondition({ node, observed, now }: ConditionInput): Decision {
  const identity = observed.facts.identity;
  if (identity === undefined) return storedOrPending("CertificateValid", "waiting for the node's keys");
  if (identity.state === "blocked") return storedOrPending("CertificateValid", "see the Stalled condition");
  if (identity.state === "lost")
    return verdict(
      "CertificateValid",
      "False",
      "IdentityLost",
      "no certificate can be renewed; see the Stalled condition",
    );
  if (identity.state === "awaited") return verdict("CertificateValid", "False", identity.reason, identity.message);
  const { notAfter, renewAfter, source, problem } = identity.certificate;
  if (node.spec.tls?.certManager !== undefined && !observed.optionalKinds.has("Certificate")) {
    const message = `this cluster does not have the kind Certificate of cert-manager.io, so the pods keep their current certificate; install cert-manager, or use spec.tls.secretRef`;
    return verdict("CertificateValid", "False", "CertManagerNotFound", message);
  }
  if (problem !== undefined)
    return verdict(
      "CertificateValid",
      "False",
      problem.reason,
      `${problem.message}; until then the pods keep their current certificate`,
    );
  const why = whyNotRenewed(node, source);
  if (now.getTime() >= Date.parse(notAfter))
    return verdict(
      "CertificateValid",
      "False",
      "Expired",
      `the certificate expired at ${notAfter} and was not renewed; ${why}`,
    );
  if (now.getTime() >= Date.parse(renewAfter) + RENEWAL_GRACE_MS)
    return verdict(
      "CertificateValid",
      "True",
      "ExpiringSoon",
      `renewal has been due since ${renewAfter}, and the certificate expires at ${notAfter}; ${why}`,
    );
  return verdict("CertificateValid", "True", "Valid", `valid until ${notAfter}${recoveryHint(node, observed)}`);
}

function whyNotRenewed({ spec }: EffectiveNode, source: string | undefined): string {
  if (spec.suspend === true) return "nothing is renewed while spec.suspend is true";
  if (spec.tls?.certManager !== undefined) return `cert-manager renews it: see kubectl describe certificate ${source}`;
  return source === undefined ? "see the operator's log" : `store a new certificate in Secret ${source}`;
}

/**
 * A recovery key is useful only if somebody who steals the identity key cannot steal it too, so it should leave the
 * cluster.
 */
function recoveryHint(node: EffectiveNode, { recoveryKeyInCluster }: ObservedState): string {
  if (!recoveryKeyInCluster) return "";
  return `; the recovery key is still in Secret ${childNames(node.name).recovery}: save it outside the cluster, then delete that Secret`;
}

function stalledCondition(input: ConditionInput): Verdict<ArchiveNodeConditionType> | undefined {
  const { node, observed, growth, blocked } = input;
  const identity = observed.facts.identity;
  if (identity?.state === "lost") return verdict("Stalled", "True", "IdentityLost", identity.message);
  if (identity?.state === "blocked") return verdict("Stalled", "True", identity.reason, identity.message);
  if (isImageRefused(input)) return verdict("Stalled", "True", "ReleaseTooOld", refusalMessage(node));
  if (blocked !== undefined) {
    const warning = restrictionsWarning(input);
    return verdict("Stalled", "True", blocked.reason, warning ? `${warning}; ${blocked.message}` : blocked.message);
  }
  if (growth.step === "rejected")
    return verdict("Stalled", "True", "StorageShrinkRejected", shrinkMessage(node.storage.size, growth.current));
  if (growth.step === "not-expandable") return verdict("Stalled", "True", "StorageNotExpandable", growth.message);
  const problem = storageProblem(node) ?? invalidEntriesMessage(node) ?? scheduleProblem(node);
  if (problem !== undefined) return verdict("Stalled", "True", "InvalidSpec", problem);
  if (identity?.state === "present" && identity.rotationRefused !== undefined)
    return verdict("Stalled", "True", "RotationRefused", identity.rotationRefused);
  return undefined;
}
