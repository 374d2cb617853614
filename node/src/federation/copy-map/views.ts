/** Builds the summaries, maps and file lists that users see. Pure. */
import type {
  CopyHolder,
  CopyMap,
  CopySummary,
  FileCopies,
  HolderAudits,
  HolderState,
  VerificationProgress,
} from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { Verification } from "../../protocol/copy-lists.ts";
import { type CountingRule, copyStateOf, MARKS, type Mark, markAt, OWN_SLOT } from "./counting.ts";
import { interrupted } from "./holder.ts";
import type { HolderWithState, MappedCollection } from "./mapped-collection.ts";
import type { WantedCopies } from "./plan.ts";
import type { CollectionCounts, OwnTimes, PatternFile } from "./store/calls.ts";

/** A collection at one moment. */
export interface Census {
  readonly collection: MappedCollection;
  readonly states: readonly HolderWithState[];
  readonly rule: CountingRule;
  readonly counts: CollectionCounts;
  readonly isReady: boolean;
}

export interface Names {
  readonly nodeId: string;
  readonly nameOf: (nodeId: string) => string;
}

const FORMER: readonly HolderState[] = ["untrusted", "unadmitted", "refused", "too-old"];
const NONE = { files: 0, bytes: 0 } as const;
const timeOf = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString();

/** For a collection that has not been counted. */
export function uncountedSummary({ name, mirror }: CollectionConfig, wanted: WantedCopies | undefined): CopySummary {
  return { collection: name, state: "Unknown", isMirror: mirror !== undefined, ...wanted };
}

export function summaryOf({ collection, states, rule, counts, isReady }: Census): CopySummary {
  const { wanted } = collection;
  const uncounted = uncountedSummary(collection.config, wanted);
  const holders =
    (collection.index === undefined ? 1 : 0) + states.filter(({ state }) => !FORMER.includes(state)).length;
  const isReading = states.some(({ state }) => state === "reading");
  // Without the owner's list, a mirror does not know which files the collection has.
  const lacksOwner = states.some(({ holder, state }) => state === "reading" && holder.peer === collection.owner);
  const isKnown = isReady && !lacksOwner && !(isReading && counts.all.files === 0);
  const state = isKnown ? copyStateOf({ counts, minCopies: wanted?.minCopies, holders, isReading }) : "Unknown";
  if (state === "Unknown") return uncounted;
  const [fewest] = counts.verified;
  const filesUnavailable = (counts.claimed.find(({ copies }) => copies === 0)?.files ?? 0) - counts.damagedFiles;
  const absentHolders = states.flatMap(({ holder, state }) =>
    state === "unreachable" || state === "unproven" ? { nodeId: holder.peer, state } : [],
  );
  return {
    ...uncounted,
    state,
    holders,
    ...counts.all,
    ...(fewest && { fewestCopies: fewest.copies }),
    filesAtRisk: counts.atRisk.files,
    bytesAtRisk: counts.atRisk.bytes,
    ...(counts.damagedFiles > 0 && { filesDamaged: counts.damagedFiles }),
    ...notAtOwner(collection, rule, counts),
    ...(filesUnavailable > 0 && { filesUnavailable }),
    ...(absentHolders.length > 0 && { absentHolders }),
  };
}

function notAtOwner(
  { config, placement }: MappedCollection,
  { ownerSlot }: CountingRule,
  counts: CollectionCounts,
): Pick<CopySummary, "filesNotAtOwner"> {
  const hasOwnersList = config.mirror === undefined || ownerSlot !== OWN_SLOT;
  if (placement === undefined || !hasOwnersList) return {};
  const { claimed = NONE, disproved = NONE } = counts.holders[ownerSlot] ?? {};
  const filesNotAtOwner = counts.all.files - claimed.files + disproved.files;
  return filesNotAtOwner > 0 ? { filesNotAtOwner } : {};
}

export function keepersOf(collection: MappedCollection): readonly string[] {
  const holders = collection.states().flatMap(({ holder, state }) => (FORMER.includes(state) ? [] : holder));
  return [...holders, ...collection.indexes()].map(({ peer }) => peer);
}

export function holderIdsOf({ collection, states }: Census, ownId: string): readonly string[] {
  const others = states.flatMap(({ holder, state }) => (FORMER.includes(state) ? [] : holder.peer));
  return [...(collection.index === undefined ? [ownId] : []), ...others].sort();
}

const RESPONDING: readonly HolderState[] = ["current", "reading", "unproven"];

export function mapOf(census: Census, { nodeId, nameOf }: Names, nowMs: number): CopyMap {
  const { collection, states, counts } = census;
  const { owner, config } = collection;
  const summary = summaryOf(census);
  const isMirrored = config.mirror !== undefined || states.some(({ holder }) => holder.report?.isSameName === false);
  const named = (id: string) => ({
    nodeId: id,
    name: nameOf(id),
    isSelf: id === nodeId,
    isOwner: isMirrored && id === owner,
  });
  const self: CopyHolder = {
    ...named(nodeId),
    collection: collection.name,
    state: census.isReady ? "current" : "reading",
    ...countsAt(counts, OWN_SLOT),
    ...verifiedTimes(counts),
    verification: progressOf(collection.verification),
  };
  const others = states.map(
    ({ holder: { peer, slot, report, verification }, state }): CopyHolder => ({
      ...named(peer),
      collection: report?.name,
      state,
      ...countsAt(counts, slot),
      audits: auditsAt(counts, slot),
      lastContactAt: timeOf(report?.contactMs),
      ...verifiedTimes(report),
      verification: progressOf(RESPONDING.includes(state) ? verification : interrupted(verification)),
    }),
  );
  others.sort((a, b) => Number(b.isOwner) - Number(a.isOwner) || a.name.localeCompare(b.name, "en"));
  const isKnown = summary.state !== "Unknown";
  return {
    summary,
    computedAt: new Date(nowMs).toISOString(),
    mirrorOf: config.mirror && { owner, collection: config.mirror.collection },
    verified: isKnown ? counts.verified : [],
    claimed: isKnown ? counts.claimed : [],
    holders: collection.index === undefined ? [self, ...others] : others,
    ...indexesOf(collection, { nodeId, nameOf }),
  };
}

function indexesOf(collection: MappedCollection, { nodeId, nameOf }: Names): Pick<CopyMap, "indexes"> {
  const own = collection.index === undefined ? [] : [{ peer: nodeId, index: collection.index, isReachable: true }];
  const indexes = [...own, ...collection.indexes()].map(({ peer, index: { name, progress }, isReachable }) => ({
    ...{ nodeId: peer, name: nameOf(peer), isSelf: peer === nodeId, collection: name, isReachable },
    ...(progress && { version: progress.version, files: progress.files, missingFiles: progress.missing_files }),
  }));
  return indexes.length === 0 ? {} : { indexes };
}

/** @param slots - the node id at each slot */
export function fileOf(
  { hash, size, pattern }: PatternFile,
  slots: ReadonlyMap<number, string>,
  { standings }: CountingRule,
): FileCopies {
  const having = (test: (mark: Mark, isCounted: boolean) => boolean) =>
    [...slots].filter(([slot]) => test(markAt(pattern, slot), standings[slot] === "counted")).map(([, id]) => id);
  return {
    hash,
    size,
    verifiedBy: having((mark, isCounted) => mark === MARKS.verified && isCounted),
    claimedBy: having((mark, isCounted) => mark === MARKS.held || (mark === MARKS.verified && !isCounted)),
    damagedAt: having((mark) => mark === MARKS.damaged || mark === MARKS.disproved),
  };
}

function countsAt({ holders }: CollectionCounts, slot = -1): Pick<CopyHolder, "claimed" | "verified" | "damaged"> {
  const { claimed = NONE, verified = NONE, damaged = NONE } = holders[slot] ?? {};
  return { claimed, verified, damaged };
}

function auditsAt({ audits, holders }: CollectionCounts, slot = -1): HolderAudits {
  const found = audits.find((one) => one.slot === slot);
  return {
    confirmed: found?.confirmed ?? NONE,
    failedFiles: holders[slot]?.disproved.files ?? 0,
    lastAuditAt: timeOf(found?.lastMs),
  };
}

function verifiedTimes(times: Partial<OwnTimes> = {}): Pick<CopyHolder, "lastVerifiedAt" | "allVerifiedSince"> {
  return { lastVerifiedAt: timeOf(times.lastVerifiedMs), allVerifiedSince: timeOf(times.allVerifiedSinceMs) };
}

function progressOf(run: Verification | undefined): VerificationProgress | undefined {
  return (
    run && {
      state: run.state,
      requestedAt: new Date(run.requested_at).toISOString(),
      startsAt: timeOf(run.starts_at),
      finishedAt: timeOf(run.finished_at),
      checked: { files: run.checked_files, bytes: run.checked_bytes },
      total: { files: run.total_files, bytes: run.total_bytes },
      damagedFiles: run.damaged_files,
    }
  );
}
