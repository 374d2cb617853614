/** The status of an ArchiveCollection, and the changes of it that get an Event. Pure. */
import type { ArchiveCollection, ArchiveCollectionStatus, Condition } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { PROBLEM_KINDS, type ProblemCode, type ProblemSummary } from "@archivestream/node/contract";
import { boundedBytes, boundedCount, sizeText } from "../../model/amounts.ts";
import { stateAfterLoss } from "../../model/archive-loss.ts";
import type { CollectionDelivery } from "../../model/collection-delivery.ts";
import { collectionNameOf } from "../../model/collections.ts";
import { mergeConditions } from "../../model/kstatus.ts";
import { copyFiguresOf, sourceStatus } from "../../model/reported-figures.ts";
import { given } from "../../model/speed-limits.ts";
import { notesOf } from "../../wiring/transitions.ts";
import { collectionVerdicts, withoutNode } from "./conditions.ts";

const MAX_PROBLEMS = 32;
/** Their causes quote rules, which may be those of an earlier collection or of another declaration. */
const QUOTING_RULES: ReadonlySet<string> = new Set<ProblemCode>(["collection-rules", "setting-invalid"]);

/** @returns undefined until the ArchiveNode controller has seen this generation */
export function collectionStatus(
  object: ArchiveCollection,
  delivery: CollectionDelivery | "no-node" | undefined,
  now: Date,
): ArchiveCollectionStatus | undefined {
  const { generation = 0 } = object.metadata;
  if (delivery !== "no-node" && delivery?.generation !== generation) return undefined;
  const stored = object.status ?? {};
  const verdicts = delivery === "no-node" ? withoutNode(object) : collectionVerdicts(object, delivery);
  return {
    observedGeneration: generation,
    collectionName: collectionNameOf(object),
    ...(delivery !== "no-node" && delivery.isApplied && { ...sizeOf(delivery, stored), ...stateOf(delivery, stored) }),
    conditions: mergeConditions(stored.conditions ?? [], verdicts, { generation, now }),
  };
}

function sizeOf({ report, quotaBytes }: CollectionDelivery, stored: ArchiveCollectionStatus): ArchiveCollectionStatus {
  const { files = stored.files, bytes = stored.bytes } = report ?? {};
  const quota = given("quotaBytes", quotaBytes);
  if (files === undefined || bytes === undefined) return quota;
  const size = [bytes, quotaBytes].flatMap((one) => (one === undefined ? [] : sizeText(boundedBytes(one)))).join("/");
  return { files: boundedCount(files), bytes: boundedBytes(bytes), ...quota, size };
}

/** While the primary is down, the stored copies and problems are no evidence. */
function stateOf(
  { report, sources, pods, loss, machine }: CollectionDelivery,
  stored: ArchiveCollectionStatus,
): ArchiveCollectionStatus {
  const former = (name: string) => stored.sources?.find((one) => one.name === name) ?? { name };
  const known = sources?.map((one) => (one.isKnown ? sourceStatus(one) : former(one.name))) ?? stored.sources;
  const ofSources = known?.length ? { sources: known } : {};
  if (report === undefined) {
    const { copies, problems, problemCount } = pods === "unpolled" ? stored : ({} as ArchiveCollectionStatus);
    return {
      ...ofSources,
      ...given("copies", copies),
      ...given("problems", problems),
      ...given("problemCount", problemCount),
    };
  }
  const problems = report.problems.slice(0, MAX_PROBLEMS).map(problemOf);
  const { files: _files, bytes: _bytes, ...figures } = report.copies ? copyFiguresOf(report.copies) : {};
  return {
    ...ofSources,
    ...(report.copies && { copies: { state: stateAfterLoss(report.copies.state, loss), ...figures, ...machine } }),
    ...(problems.length > 0 && { problems }),
    problemCount: problems.length,
  };
}

function problemOf({ code, severity, message }: ProblemSummary): ProblemSummary {
  if (!Object.hasOwn(PROBLEM_KINDS, code)) return { code, severity, message };
  const { summary, remedy } = PROBLEM_KINDS[code as ProblemCode];
  return { code, severity, message: `${QUOTING_RULES.has(code) ? summary : message}. ${remedy}` };
}

const ANNOUNCED = {
  types: ["Accepted", "Ready", "Restricted", "CopiesSufficient"],
  badWhenTrue: new Set(["Restricted"]),
  // The message may quote an excluded address, and more people can read Events than the object.
  unquoted: ["Accepted"],
  isQuiet: (was: Condition | undefined, { type, status, reason }: Condition) => {
    if (type === "Ready") return reason !== "Suspended";
    // Good news only follows bad news.
    return type !== "Restricted" && status === "True" && was?.status !== "False";
  },
};

export function collectionNotes(
  before: ArchiveCollectionStatus | undefined,
  after: ArchiveCollectionStatus,
): EventNote[] {
  return notesOf(ANNOUNCED, before, after);
}
