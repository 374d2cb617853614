/**
 * Computes the conditions of an ArchiveNode from the observed state. Pure; every negative message includes the next
 * step.
 */
import type { ArchiveNodeConditionType, ArchiveNodeStatus, Condition } from "@archivestream/crds";
import { childNames } from "../../../cluster/names.ts";
import type { Document, Documents } from "../../../documents/issued-documents.ts";
import type { Verdict } from "../../../model/kstatus.ts";
import { backupRestoredCondition } from "../backup-requests.ts";
import type { ContestedField } from "../children/contested-fields.ts";
import { type EffectiveNode, storageProblem } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses, reportOf } from "../observed.ts";
import type { PromotionStep } from "../promotion/promotion.ts";
import { promotedCondition } from "../promotion/promotion-status.ts";
import type { BackupFinding } from "../references/backup-secrets.ts";
import type { RedisFinding } from "../references/redis-secrets.ts";
import type { VolumeGrowth } from "../volumes/volume-growth.ts";
import { acceptedCondition } from "./accepted-condition.ts";
import { availableCondition } from "./available-condition.ts";
import { objectStoreCondition, openSearchConditions, redisConditions } from "./backend-conditions.ts";
import { backupCondition } from "./backup-condition.ts";
import type { Blocked } from "./blocked.ts";
import type { Peering } from "./peering.ts";
import { replicasCondition } from "./replicas-condition.ts";
import { damageCondition, shrinkMessage, storageCondition } from "./storage-conditions.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

export interface ConditionInput {
  readonly node: EffectiveNode;
  readonly notImplemented: readonly string[];
  readonly observed: ObservedState;
  /** The documents last issued to the node; undefined if this process has issued none. */
  readonly documents: Documents | undefined;
  readonly growth: VolumeGrowth;
  /** What blocks reconciliation, if anything: an invalid spec, or a foreign object with a child's name. */
  readonly blocked: Blocked | undefined;
  /** Fields that other programs keep changing. */
  readonly contested?: readonly ContestedField[];
  /** Absent if the node cannot have peers. */
  readonly peering?: Peering | undefined;
  /** Claims that `spec.ingest` references but that do not exist. */
  readonly missingClaims?: readonly string[];
  /** Absent when the node has no Redis. */
  readonly redis?: RedisFinding | undefined;
  /** Absent when the node has no backups. */
  readonly backup?: BackupFinding | undefined;
  /** A pod of the archive has responded at least once. */
  readonly hasStartedBefore?: boolean;
  /** The archive keeps the pods of a previous operator release until its turn in the rollout. */
  readonly waitsForTurn?: boolean;
  readonly promotion?: PromotionStep | undefined;
  /** The value currently stored in the status. */
  readonly storedBackup?: ArchiveNodeStatus["backup"] | undefined;
  readonly now: Date;
}

/** How long a renewal is retried before the condition reports a failure. */
const RENEWAL_GRACE_MS = 24 * 3_600_000;

/** All conditions but `Ready` and `Reconciling`, which follow from these. */
export function decideConditions(input: ConditionInput, before: readonly Condition[]): Decision[] {
  const availableBefore = before.find(({ type }) => type === "Available");
  const decisions: (Decision | undefined)[] = [
    acceptedCondition(input),
    availableCondition(input, availableBefore),
    replicasCondition(input),
    certificateCondition(input),
    trustCondition(input),
    configCondition(input),
    storageCondition(input),
    input.peering?.reachable,
    objectStoreCondition(input),
    ...redisConditions(input),
    ...openSearchConditions(input),
    backupCondition(input),
    damageCondition(input, before),
    backupRestoredCondition(input, input.storedBackup),
    promotedCondition(input),
    input.peering?.restored,
    input.peering?.discoveryLimited,
    stalledCondition(input),
    input.node.spec.suspend ? suspendedCondition() : undefined,
  ];
  return decisions.filter((decision) => decision !== undefined);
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

function trustCondition(input: ConditionInput): Decision {
  if (input.peering?.trustProblem !== undefined) return input.peering.trustProblem;
  return documentCondition("TrustSynced", input, input.documents?.trust, "trust");
}

function configCondition(input: ConditionInput): Decision {
  const { observed, documents, redis } = input;
  if (redis?.problem !== undefined) {
    const { reason, message } = redis.problem;
    return verdict("ConfigSynced", "False", reason, `${message}; until then the archive works without Redis`);
  }
  const [claim] = input.missingClaims ?? [];
  if (claim !== undefined) {
    const message = `claim ${claim}, which spec.ingest names, does not exist; create it, or correct claimName; until then the archive works without that source`;
    return verdict("ConfigSynced", "False", "ClaimNotFound", message);
  }
  const synced = documentCondition("ConfigSynced", input, documents?.federation, "federation");
  if (documents === undefined || "keep" in synced || synced.status !== "True" || input.waitsForTurn) return synced;
  const stale = podResponses(observed).find(({ report }) => report.status.configDigest !== documents.configDigest);
  if (stale === undefined) return synced;
  const message = `pod ${stale.pod} runs an older configuration and is being replaced; with updateStrategy OnDelete, delete it`;
  return verdict("ConfigSynced", "False", "Propagating", message);
}

function documentCondition<T extends "TrustSynced" | "ConfigSynced">(
  type: T,
  { node, observed }: ConditionInput,
  document: Document | undefined,
  name: "trust" | "federation",
): Decision {
  if (observed.pods.length === 0 && node.replicas === 0) return verdict(type, "True", "NoPods", "no pod runs");
  if (document === undefined) return storedOrPending(type, "no document has been issued");
  const lagging = podResponses(observed).filter(({ report }) => report.status[name].sequence < document.sequence);
  const refusing = lagging.find(({ report }) => report.refused?.includes(name));
  if (refusing !== undefined) return verdict(type, "False", "DocumentRefused", refusedMessage(refusing.pod, name));
  const [first] = lagging;
  if (first !== undefined) {
    const current = first.report.status[name].sequence;
    const message = `pod ${first.pod} has sequence ${current} of ${document.sequence}; the update takes up to two minutes`;
    return verdict(type, "False", "Propagating", message);
  }
  const [unreachable] = observed.pods.flatMap((pod) => {
    const report = pod.ready ? reportOf(observed, pod) : undefined;
    return report?.state === "unreachable" ? [`the admin port of pod ${pod.name} ${report.message}`] : [];
  });
  if (unreachable !== undefined) return verdict(type, "Unknown", "PodsUnreachable", unreachable);
  const known = observed.pods.every((pod) => reportOf(observed, pod)?.state === "answered");
  if (observed.pods.length === 0 || !known) return storedOrPending(type, "waiting for the pods to report");
  return verdict(type, "True", "Synced", `all pods have sequence ${document.sequence}`);
}

/** The operator and the pod check documents with the same schema, so only different releases can disagree about one. */
function refusedMessage(pod: string, name: "trust" | "federation"): string {
  return `pod ${pod} refuses the ${name} document and keeps the previous one, probably because it runs a different release; set spec.version to the operator's release, and see kubectl logs ${pod}`;
}

function stalledCondition({
  node,
  observed,
  growth,
  blocked,
}: ConditionInput): Verdict<ArchiveNodeConditionType> | undefined {
  const identity = observed.facts.identity;
  if (identity?.state === "lost") return verdict("Stalled", "True", "IdentityLost", identity.message);
  if (identity?.state === "blocked") return verdict("Stalled", "True", identity.reason, identity.message);
  if (blocked !== undefined) return verdict("Stalled", "True", blocked.reason, blocked.message);
  if (growth.step === "rejected")
    return verdict("Stalled", "True", "StorageShrinkRejected", shrinkMessage(node.storage.size, growth.current));
  if (growth.step === "not-expandable") return verdict("Stalled", "True", "StorageNotExpandable", growth.message);
  const problem = storageProblem(node);
  if (problem !== undefined) return verdict("Stalled", "True", "InvalidSpec", problem);
  if (identity?.state === "present" && identity.rotationRefused !== undefined)
    return verdict("Stalled", "True", "RotationRefused", identity.rotationRefused);
  return undefined;
}
