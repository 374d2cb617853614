/** What the conditions of our kinds mean, according to the tables of the reference pages. Pure. */
import {
  ARCHIVE_COLLECTION_CONDITIONS,
  ARCHIVE_NODE_CONDITIONS,
  type ArchiveCollectionStatus,
  type ArchiveNodeStatus,
  type ConditionDefinition,
  CRAWL_CONDITIONS,
  FEDERATION_GROUP_CONDITIONS,
  FEDERATION_PEER_CONDITIONS,
  isPresentOnlyIfTrue,
  type KindName,
  needsNoStep,
  SYNC_POLICY_CONDITIONS,
} from "@archivestream/crds";
import type { Condition, KubeObject } from "./cluster.ts";

export const CONDITIONS: Readonly<Record<KindName, Readonly<Record<string, ConditionDefinition>>>> = {
  ArchiveNode: ARCHIVE_NODE_CONDITIONS,
  ArchiveCollection: ARCHIVE_COLLECTION_CONDITIONS,
  FederationPeer: FEDERATION_PEER_CONDITIONS,
  SyncPolicy: SYNC_POLICY_CONDITIONS,
  Crawl: CRAWL_CONDITIONS,
  FederationGroup: FEDERATION_GROUP_CONDITIONS,
};

function definitionOf({ kind }: KubeObject, { type }: Condition): ConditionDefinition | undefined {
  const definitions = CONDITIONS[kind as KindName];
  return Object.hasOwn(definitions, type) ? definitions[type] : undefined;
}

export function conditionOf({ status }: KubeObject, type: string): Condition | undefined {
  return status?.conditions?.find((one) => one.type === type);
}

/** Some conditions are present only while something is wrong. */
export function isUnhealthy(object: KubeObject, condition: Condition): boolean {
  const { type, status } = condition;
  // A Crawl that has not ended has no problem for that reason.
  if (type === "Complete") return false;
  const isOnlyTrue = isPresentOnlyIfTrue(definitionOf(object, condition)?.meaning);
  return isOnlyTrue || type === "Conflicted" ? status === "True" : status !== "True";
}

/** @returns undefined if there is nothing to do, or the reason is that of a later release */
export function remedyOf(object: KubeObject, condition: Condition): string | undefined {
  const remedy = definitionOf(object, condition)?.reasons[condition.reason ?? ""];
  return typeof remedy !== "string" || needsNoStep(remedy) ? undefined : remedy.replaceAll("`", "");
}

type Reported = NonNullable<ArchiveCollectionStatus["problems"]>;

/** The problems that have no condition: those of a collection, of an upgrade, and of a former primary. */
export function otherProblems({ kind, status = {} }: KubeObject): Reported {
  if (kind === "ArchiveCollection") return (status as ArchiveCollectionStatus).problems ?? [];
  return [...rolloutProblems(status as ArchiveNodeStatus), ...mergeProblems(status as ArchiveNodeStatus)];
}

/** `Promoted` describes only the last promotion, and is True meanwhile. */
function mergeProblems({ primary }: ArchiveNodeStatus): Reported {
  if (!primary?.unmerged?.length) return [];
  const message = `the former primary ${primary.unmerged.join(", ")} may still serve pages, and its takedowns may be missing if their response warned of a lacking replica; repeat those, and bring that pod back`;
  return [{ code: "PrimaryNotMerged", severity: "warning", message }];
}

function rolloutProblems(status: ArchiveNodeStatus): Reported {
  const { state, reason, message = "" } = status.rollout ?? {};
  // Earlier operators also set a condition.
  if (state === "Waiting" && reason === "RolloutStopped" && !status.conditions?.some((one) => one.reason === reason))
    return [{ code: reason, severity: "warning", message }];
  return state === "Failed" ? [{ code: "RolloutFailed", severity: "error", message }] : [];
}

/** Whether the conditions describe an earlier spec. */
export function isOutdated({ metadata, status }: KubeObject): boolean {
  return Number(status?.["observedGeneration"] ?? -1) < (metadata.generation ?? 0);
}

export const CHECK_OPERATOR =
  "Check that an operator is running, that it watches this namespace and spec.className, and read its log.";
