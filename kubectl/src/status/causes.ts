/** Reduces the issues of an object to those that neither its other conditions nor other objects explain. Pure. */
import {
  type ArchiveNodeStatus,
  advisesRevert,
  archiveNamedIn,
  lacksContainerConfig,
  namesVariable,
  problemsListedIn,
  REVERT,
  stepsIn,
} from "@archivestream/crds";
import { PROBLEM_KINDS, type ProblemCode } from "@archivestream/node/contract";
import type { KubeObject } from "../cluster.ts";
import { conditionOf } from "../conditions.ts";
import { archiveOf } from "../listing.ts";
import { follows, holdsUp, isAlwaysShown, waitsForArchive } from "./consequences.ts";
import { type Issue, SEVERITIES } from "./issue.ts";

export interface Assessed {
  readonly object: KubeObject;
  readonly issues: readonly Issue[];
}

export interface Causes {
  /** The issues without repetitions and consequences. */
  readonly causes: readonly Issue[];
  /** Objects of the same namespace that explain the other issues, as `kind/name`. */
  readonly see: readonly string[];
}

/** Problems for which the operator also sets a condition. */
const CONDITION_OF: ReadonlyMap<string, string> = new Map<ProblemCode, string>([
  ["peer-unreachable", "PeersReachable"],
  ["copies-too-few", "CopiesSufficient"],
  ["copies-unattainable", "CopiesSufficient"],
  ["consent-needed", "ConsentPending"],
  ["backup-failed", "BackupHealthy"],
  ["backup-bucket-unusable", "BackupHealthy"],
  ["backup-drill-failed", "BackupHealthy"],
  ["identity-missing", "BackupHealthy"],
  ["bucket-failing", "ObjectStoreHealthy"],
  ["opensearch-failing", "OpenSearchHealthy"],
  ["redis-unavailable", "RedisHealthy"],
  ["replica-not-following", "ReplicasSynced"],
  ["file-damaged", "FilesDamaged"],
  ["identity-not-exported", "IdentityNotExported"],
]);

/** What fails because peers do not know the new identity of an archive. */
const FOLLOW_FROM_KEY: ReadonlySet<string> = new Set([
  "CopiesSufficient",
  "MembersReady",
  "Reachable",
  "PeersReachable",
  "group-not-joined",
  "group-space-missing",
]);

const lacksKey = ({ object }: Assessed): boolean =>
  (object.status as ArchiveNodeStatus | undefined)?.backup?.missingKey !== undefined;

/** @param around - the objects of its namespace that have issues */
export function causesOf(own: Assessed, around: readonly Assessed[]): Causes {
  const see = new Set<string>();
  const everything = own.issues.flatMap((issue) => [issue, ...problemsIn(issue)]);
  const isExplained = (topic: string) => {
    const origins = originsOf(own, topic, around);
    for (const { object } of origins.filter((one) => one.object !== own.object))
      see.add(`${object.kind.toLowerCase()}/${object.metadata.name}`);
    return origins.length > 0;
  };
  const isRepeated = (code: string) => {
    if (code === "PrimaryNotMerged") return own.issues.some(({ reason }) => reason === "Failover");
    if (follows({ reason: code, severity: isWarning(code) ? "Warning" : "Problem" }, everything)) return true;
    const type = CONDITION_OF.get(code);
    return isExplained(type ?? code) || (type !== undefined && (isWarning(code) ? fails : isProblem)(own, type));
  };
  const isConsequence = (issue: Issue) => follows(issue, everything);
  const causes = own.issues.flatMap((issue) => {
    if (isConsequence(issue)) return [];
    if (issue.condition === "ProblemFree") return withoutProblems(issue, isRepeated);
    const isShown = !(issue.condition === undefined ? isRepeated(issue.reason) : isExplained(issue.condition));
    return isShown ? withOneRemedy(issue) : [];
  });
  const consequences = everything
    .filter((issue) => isConsequence(issue) && isAlwaysShown(issue))
    .map(
      (issue): Issue => ({
        ...issue,
        severity: issue.severity === "Problem" ? "Warning" : issue.severity,
        remedy: undefined,
      }),
    );
  const all = [...withoutBlockedPods(own.object, causes), ...consequences];
  return { causes: SEVERITIES.flatMap((severity) => all.filter((one) => one.severity === severity)), see: [...see] };
}

/** A container cannot be created without the Secret of one of its variables. Other Secrets keep no pod from starting. */
function withoutBlockedPods(object: KubeObject, causes: readonly Issue[]): readonly Issue[] {
  const { message = "" } = conditionOf(object, "Available") ?? {};
  const secret = causes.find((one) => one.condition === "ConfigSynced" && namesVariable(one.message));
  if (secret === undefined || !lacksContainerConfig(message)) return causes;
  const remedy = advisesRevert(message) ? `${REVERT}; or ${secret.remedy}` : secret.remedy;
  return causes
    .filter(({ condition, reason }) => condition !== "Available" && reason !== "TakesLong" && reason !== "NewSpecFails")
    .map((one) => (one === secret ? { ...one, remedy } : one));
}

function problemsIn(issue: Issue): readonly Issue[] {
  return (issue.condition === "ProblemFree" ? problemsListedIn(issue.message) : []).map(
    ({ code: reason, text: message }) => {
      return { reason, severity: isWarning(reason) ? "Warning" : "Problem", message, remedy: undefined };
    },
  );
}

function fails({ issues }: Assessed, type: string): boolean {
  return issues.some(({ condition, severity }) => condition === type && severity !== "Waiting");
}

/** Within an object, a warning never stands for a problem. */
function isProblem({ issues }: Assessed, type: string): boolean {
  return issues.some(({ condition, severity }) => condition === type && severity === "Problem");
}

const isWarning = (code: string): boolean => PROBLEM_KINDS[code as ProblemCode]?.severity === "warning";

/** The objects whose causes explain this condition or problem. Empty unless they explain all of it. */
function originsOf(own: Assessed, topic: string, around: readonly Assessed[]): readonly Assessed[] {
  const keyless = FOLLOW_FROM_KEY.has(topic)
    ? failing(own, "ArchiveNode", "BackupHealthy", around).filter(lacksKey)
    : [];
  if (keyless.length > 0) return keyless;
  const stopped = stoppedArchives(own, topic, around);
  if (stopped.length > 0) return stopped;
  const { kind, spec = {} } = own.object;
  switch (`${kind}/${topic}`) {
    case "FederationGroup/CopiesSufficient":
      return isProblem(own, "MembersReady") ? [own] : [];
    case "ArchiveCollection/CopiesSufficient":
      return incompleteGroups(own, [spec["group"]], around);
    case "FederationPeer/Reachable": {
      const { groups = [] } = (spec["membership"] ?? {}) as { readonly groups?: readonly string[] };
      const reason = conditionOf(own.object, topic)?.reason;
      return incompleteGroups(own, groups, around).filter(
        ({ object }) => conditionOf(object, "MembersReady")?.reason === reason,
      );
    }
    case "ArchiveNode/PeersReachable":
      return failing(own, "FederationPeer", "Reachable", around).flatMap((peer) => rootsOf(peer, "Reachable", around));
    case "ArchiveNode/CopiesSufficient":
      return originsOfCopies(own, around);
    case "ArchiveNode/group-space-missing":
      return failing(own, "FederationGroup", "CopiesSufficient", around);
    default:
      return [];
  }
}

/** The archive for which a condition waits, or that a peer stands for, if it is down or suspended. */
function stoppedArchives({ object, issues }: Assessed, type: string, around: readonly Assessed[]): readonly Assessed[] {
  const issue = issues.find(({ condition }) => condition === type);
  if (object.kind === "ArchiveNode" || issue === undefined) return [];
  const target = object.spec?.["nodeRef"] as { readonly name: string; readonly namespace?: string } | undefined;
  const isLocal = (target?.namespace ?? object.metadata.namespace) === object.metadata.namespace;
  const dialled = issue.reason === "DialFailed" && isLocal ? target?.name : undefined;
  if (dialled === undefined && !waitsForArchive(issue)) return [];
  // An object that selects its archives by label may wait for any of the namespace.
  const name = dialled ?? archiveOf(object) ?? archiveNamedIn(issue.message);
  return around.filter(
    (one) =>
      one.object.kind === "ArchiveNode" &&
      (name ?? one.object.metadata.name) === one.object.metadata.name &&
      one.issues.some((cause) => holdsUp(cause, dialled === undefined)),
  );
}

function rootsOf(one: Assessed, type: string, around: readonly Assessed[]): readonly Assessed[] {
  const origins = originsOf(one, type, around);
  return origins.length > 0 ? origins : [one];
}

/** The objects of a kind that name the same archive as `own`, and in which this condition fails. */
function failing(own: Assessed, kind: string, type: string, around: readonly Assessed[]): readonly Assessed[] {
  const archive = archiveOf(own.object);
  return around.filter((one) => one.object.kind === kind && fails(one, type) && archiveOf(one.object) === archive);
}

function incompleteGroups(own: Assessed, names: readonly unknown[], around: readonly Assessed[]): readonly Assessed[] {
  return failing(own, "FederationGroup", "MembersReady", around).filter(({ object }) =>
    names.includes(object.spec?.["groupName"] ?? object.metadata.name),
  );
}

function originsOfCopies(archive: Assessed, around: readonly Assessed[]): readonly Assessed[] {
  const { collections = [] } = (archive.object.status ?? {}) as ArchiveNodeStatus;
  const inline = (archive.object.spec?.["collections"] ?? []) as readonly Readonly<Record<string, unknown>>[];
  const objects = failing(archive, "ArchiveCollection", "CopiesSufficient", around);
  const origins = collections
    .filter(({ state, mirror }) => mirror !== true && (state === "TooFew" || state === "Unattainable"))
    .map(({ name }) => {
      const declared = objects.find(({ object }) => object.status?.["collectionName"] === name);
      if (declared !== undefined) return rootsOf(declared, "CopiesSufficient", around);
      return incompleteGroups(archive, [inline.find((one) => one["name"] === name)?.["group"]], around);
    });
  return origins.some(({ length }) => length === 0) ? [] : origins.flat();
}

function withoutProblems(issue: Issue, isRepeated: (code: string) => boolean): readonly Issue[] {
  if (issue.severity === "Waiting") return [issue];
  const parts = problemsListedIn(issue.message).filter(({ code }) => !isRepeated(code));
  if (parts.length === 0) return [];
  const message = parts.map(({ text }) => text).join("; ");
  return [{ ...issue, message, ...(parts.every(({ code }) => isWarning(code)) && { severity: "Warning" }) }];
}

/** The step in a message names the objects, so it replaces the general one of the reference. */
function withOneRemedy(issue: Issue): Issue {
  const found = stepsIn(issue.message);
  return found === undefined ? issue : { ...issue, message: found.fact, remedy: found.steps };
}
