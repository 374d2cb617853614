/** What a journal must record to agree with a merged history: as events to append, or as calls of a running archive. Pure. */
import type { Edit } from "../catalog/journal.ts";
import type { Decision } from "./file-history.ts";
import { type FileEvent, type FileName, type FileState, type Shelf, strictness, type Withdrawn } from "./file-state.ts";
import type { JournalHistory } from "./merge-journal.ts";
import { isOtherVersion, type Outcome, type Outcomes } from "./merge-outcome.ts";
import { reviewEdit } from "./review-mark.ts";

/** A file of which the journal shows or keeps more than the merged history, or whose withdrawal it lacks. */
export interface Removal extends FileName, Outcome {
  readonly before: FileState;
  readonly isInMirror: boolean;
}

export function removalsFor(ours: JournalHistory, outcomes: Outcomes): readonly Removal[] {
  const removals = Array.from(outcomes, ([key, outcome]): Removal => {
    const [collection = "", hash = ""] = key.split("/");
    const [before, isInMirror] = [ours.stateOf({ collection, hash }), ours.mirrors.has(collection)];
    const removal = { ...outcome, collection, hash, before, isInMirror };
    // Outside of mirrors, an owner's decision came from a record, which may be signed with a stolen key.
    const isUnproven = outcome.decision.by === "owner" && !isInMirror && outcome.state !== "replaced";
    return isUnproven ? { ...removal, state: "hidden", isDisputed: true } : removal;
  });
  return removals.filter((removal) => removal.hash !== "" && isNeeded(removal));
}

function isNeeded(removal: Removal): boolean {
  const { state, decision, replacement, kept, before } = removal;
  if (isOtherVersion(removal, removal)) return before.isShown;
  if (before.withdrawal === undefined || before.isShown) return true;
  if (replacement !== undefined) return state !== "replaced" && replacement.successor !== before.withdrawal.successor;
  if (strictness(decision) > strictness(before.withdrawal)) return true;
  // The entry of an earlier deletion would expire too soon.
  return state === "erased" ? before.hasBytes : (kept?.at ?? "") > (before.kept.trash?.at ?? kept?.at ?? "");
}

/** A running archive finds the other versions itself when it withdraws a file, and first compares their bytes. */
export const withoutOtherVersions = (removals: readonly Removal[]): readonly Removal[] =>
  removals.filter((removal) => !isOtherVersion(removal, removal));

function shelfFor({ state, kept, decision, isInMirror }: Removal): Shelf | undefined {
  if (state !== "hidden") return undefined;
  return kept?.shelf ?? (isInMirror && decision.by === "owner" ? "quarantine" : "trash");
}

const needsReview = (removal: Removal): boolean =>
  removal.isDisputed && removal.before.isHeld && shelfFor(removal) === "trash";

/** The values to store before the withdrawal. They keep a disputed file in the trash until a person decides. */
export function marksFor(removal: Removal, editedAt: string): readonly Edit[] {
  return needsReview(removal) ? [{ ...reviewEdit(removal), editedAt }] : [];
}

function withdrawalFor(removal: Removal): Withdrawn {
  const { collection, hash, state, decision, replacement = decision, before } = removal;
  // The trash cannot give back a file that counts as replaced.
  const event = { ...(state === "hidden" && before.isHeld ? decision : replacement), collection, hash };
  // A takedown by the staff would erase the file in the next merge.
  const isFinal = event.by === "archive" && event.cause !== "trashed";
  const isInDoubt = isFinal && (needsReview(removal) || isOtherVersion(removal, removal));
  return isInDoubt ? { ...event, cause: "quarantined" } : event;
}

const keptAtOf = ({ kept, decision }: Removal): string => (kept ?? decision).at;

export function eventsFor(removal: Removal, ours: JournalHistory, now: string): readonly FileEvent[] {
  const { collection, hash, before } = removal;
  const [shelf, copy, at] = [shelfFor(removal), ours.copyOf(removal), keptAtOf(removal)];
  const discards = Object.values(before.kept).map(
    (kept): FileEvent => ({ type: "discarded", collection, hash, shelf: kept.shelf, at }),
  );
  if (shelf === undefined || copy === undefined) return [withdrawalFor(removal), ...discards];
  // Keeping a disputed file is a new decision, which the expiry of the other history's trash must not erase.
  const withdrawal = { ...withdrawalFor(removal), ...(removal.isDisputed && { at: now }) };
  return [...discards, { ...copy, type: "kept", shelf, at }, withdrawal];
}

/** In a running archive, only a deletion or a takedown erases a file from the trash. */
const ONCE_ERASED: Partial<Record<Decision["cause"], Decision["cause"]>> = {
  moved: "deleted",
  trashed: "deleted",
  quarantined: "takedown",
};

export function decisionFor(removal: Removal): Decision {
  const { cause, by, successor, isDateUnknown } = withdrawalFor(removal);
  const decision = { cause, by, successor, isDateUnknown, evenIfUnknown: true };
  if (removal.state === "hidden") return { ...decision, keepIn: shelfFor(removal), keptAt: keptAtOf(removal) };
  return by === "owner" ? decision : { ...decision, cause: ONCE_ERASED[cause] ?? cause };
}
