/** The conditions of an ArchiveCollection. Pure. */
import type {
  ArchiveCollection,
  ArchiveCollectionConditionType,
  ArchiveCollectionReason,
  Condition,
  ConditionStatus,
} from "@archivestream/crds";
import { bareMinutesIn, type CollectionReport, minutesAdvice, mistypedRule } from "@archivestream/node/contract";
import { afterLoss } from "../../model/archive-loss.ts";
import type { CollectionDelivery, CollectionRefusal } from "../../model/collection-delivery.ts";
import { awaited, copiesVerdict, keptIfStored, listed } from "../../model/copy-conditions.ts";
import type { Kept, Verdict } from "../../model/kstatus.ts";

type Type = ArchiveCollectionConditionType;
type Decision = Verdict<Type> | Kept<Type>;

function verdict<T extends Type>(
  type: T,
  status: ConditionStatus,
  reason: ArchiveCollectionReason<T> & string,
  message: string,
): Verdict<Type> {
  return { type, status, reason, message };
}

export function withoutNode({ spec }: ArchiveCollection): readonly Decision[] {
  const message = `ArchiveNode ${spec.nodeRef.name} does not exist; create it`;
  return [
    verdict("Accepted", "False", "NodeNotFound", message),
    verdict("Ready", "False", "NotAccepted", message),
    // Tools apply objects in any order.
    verdict("Reconciling", "True", "Progressing", message),
  ];
}

export function collectionVerdicts(object: ArchiveCollection, delivery: CollectionDelivery): readonly Decision[] {
  const refusals = [...reportedRefusals(delivery), ...delivery.refusals];
  const [first] = refusals;
  const message = refusals.map((one) => one.message).join("; ");
  const ready = first
    ? verdict("Ready", "False", "NotAccepted", message)
    : unlessLost(readyVerdict(object, delivery), delivery);
  const isAwaited = refusals.every(({ reason }) => reason === "PeerNotFound");
  return [
    first
      ? verdict("Accepted", "False", first.reason, message)
      : verdict("Accepted", "True", "Accepted", acceptedMessage(object)),
    ready,
    ...restrictedVerdicts(object, delivery),
    ...copiesVerdicts(object, delivery).map((one) => afterLoss(one, delivery.loss)),
    ...progressVerdicts(ready, isAwaited),
  ];
}

function acceptedMessage({ spec }: ArchiveCollection): string {
  const { access, exclude = [], visibilityRules = [] } = spec;
  const age = bareMinutesIn(spec);
  if (age !== undefined) return `the collection is private for now, because ${minutesAdvice(age)}`;
  const found = mistypedRule({
    access,
    embargoSeconds: 0,
    exclude: [...exclude],
    visibilityRules: [...visibilityRules],
  });
  return found
    ? `the spec is valid, but hides more than intended, because ${found.problem}`
    : "the spec is valid and allowed";
}

function reportedRefusals({ report }: CollectionDelivery): readonly CollectionRefusal[] {
  if (report?.state === "Refused") {
    const message = `the archive refuses the name ${report.name}, because a deleted collection had it, or it is the public name of another one; choose another`;
    return [{ reason: "NameReserved", message }];
  }
  if (!report?.problems.some(({ code }) => code === "collection-name-refused")) return [];
  return [{ reason: "NameReserved", message: "the archive refuses spec.publicName; status.problems has the cause" }];
}

function readyVerdict({ metadata, spec, status }: ArchiveCollection, delivery: CollectionDelivery): Verdict<Type> {
  const { pods, report } = delivery;
  const archive = `ArchiveNode ${spec.nodeRef.name}`;
  const stored = status?.conditions?.find(
    (one) => one.type === "Ready" && one.observedGeneration === metadata.generation,
  );
  if (isHibernated(pods, stored))
    return verdict("Ready", "True", "Hibernated", `${archive} has no pods, and shows nothing`);
  if (pods === "unavailable")
    return verdict("Ready", "False", "Unavailable", `the pods of ${archive} are not running, or do not respond`);
  // Every later document has this generation too, so an edit of another collection changes no status.
  const wasEnforced = ["Ready", "RestoreNeeded"].some((reason) => reason === stored?.reason);
  if (wasEnforced || (pods === "current" && report?.owner === "operator"))
    return verdict("Ready", "True", "Ready", "all pods enforce the rules of this generation");
  if (pods === "suspended" || (pods === "unpolled" && stored?.reason === "Suspended")) {
    const message = `${archive} is suspended, so changes, including restrictions, are not in effect`;
    return verdict("Ready", "False", "Suspended", message);
  }
  return verdict("Ready", "False", "Pending", `waiting for the pods of ${archive} to apply this generation`);
}

function unlessLost(ready: Verdict<Type>, { loss }: CollectionDelivery): Verdict<Type> {
  if (ready.reason !== "Ready" || loss?.lacksFiles !== true) return ready;
  return verdict("Ready", "False", "RestoreNeeded", `${ready.message}, but ${loss.message}`);
}

/** A generation that was in effect before stays so while a later document is being stored. */
function isHibernated(pods: CollectionDelivery["pods"], ready: Condition | undefined): boolean {
  return pods === "hibernated" || (pods === "hibernating" && ready?.status === "True");
}

/** @param isAwaited - what is not accepted depends on an object that may just come later */
function progressVerdicts({ status, reason, message }: Verdict, isAwaited: boolean): readonly Decision[] {
  if (status === "True") return [];
  if (reason === "NotAccepted" && !isAwaited) return [verdict("Stalled", "True", reason, message)];
  return [verdict("Reconciling", "True", "Progressing", message)];
}

function restrictedVerdicts({ spec, status }: ArchiveCollection, delivery: CollectionDelivery): readonly Decision[] {
  const { isApplied, rivals, report } = delivery;
  const reasons: (readonly [ArchiveCollectionReason<"Restricted">, string])[] = [];
  if (report?.hasInheritedRules === true) reasons.push(["Inherited", inheritedMessage(spec.nodeRef.name, report)]);
  if (report?.state === "Closed")
    reasons.push(["AwaitingHolders", "it is private until its holders have confirmed that no later rules were lost"]);
  if (rivals.length > 0) {
    const effect = "the stricter of all applies, and the first has the description and the sources";
    reasons.push(["DeclaredTwice", `it is also declared by ${listed(rivals)}; ${effect}`]);
  }
  const stored = status?.conditions?.find(({ type, reason }) => type === "Restricted" && reason !== "DeclaredTwice");
  if (isApplied && report === undefined && stored !== undefined) return keptIfStored(["Restricted"], [stored]);
  const [reason] = reasons[0] ?? [];
  return reason ? [verdict("Restricted", "True", reason, reasons.map(([, text]) => text).join("; "))] : [];
}

/** More people can read the status than the rules, so it has no addresses. */
function inheritedMessage(archive: string, { name, inherited }: CollectionReport): string {
  const kept = "it keeps the restrictions that its files had in a backup or under an earlier owner";
  // Released pods lack the commands.
  if (inherited === undefined)
    return `${kept}; to lift them, set access to Private without networks, review the files, and then widen it`;
  const command = (verb: string) => `kubectl archive collection ${archive} ${verb} ${name}`;
  return `${kept} (not in effect: ${inherited}); add what ${command("inherited")} shows to the spec, or lift them with ${command("lift")}`;
}

function copiesVerdicts({ spec, status }: ArchiveCollection, delivery: CollectionDelivery): readonly Decision[] {
  const { isApplied, report, pods } = delivery;
  if (!isApplied) return [];
  if (report === undefined) {
    const kept = keptIfStored(["CopiesSufficient" as const], status?.conditions);
    return pods === "unpolled" ? kept : kept.map(({ type }) => awaited(type));
  }
  const found = report.copies && copiesVerdict([{ ...report.copies, node: spec.nodeRef.name }]);
  return found ? [found] : [];
}
