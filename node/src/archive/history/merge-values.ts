/** The values that the merge decides about: takedowns of pages, and deletions of collections. Pure. */
import { CLOSED_RULES } from "../../contract/collections/collection-rules.ts";
import { COLLECTIONS } from "../../contract/settings/collections.ts";
import type { Edit } from "../catalog/journal.ts";
import { decodeEntry } from "../lifecycle/stored-entry.ts";
import { WITHDRAWN_PAGE } from "../withdrawals/withdrawn-pages.ts";
import { isFreeingNote } from "./encode.ts";
import { type Cause, strictness } from "./file-state.ts";
import { type Decision, type History, type HistoryEvent, standingAmong, subjectKey } from "./merge.ts";
import type { Outcomes } from "./merge-outcome.ts";

export function eventOfValue({ kind, key, value, editedAt: at }: Edit): HistoryEvent | undefined {
  if (kind !== WITHDRAWN_PAGE && kind !== COLLECTIONS.editKind) return undefined;
  const [collection = "", page] = key.split("/");
  const cause = kind === WITHDRAWN_PAGE && value !== null ? "takedown" : deletionIn(value);
  const subject = { collection, page, at };
  return cause === undefined
    ? { type: "readmitted", ...subject }
    : { type: "withdrawn", ...subject, cause, by: "archive" };
}

function deletionIn(value: unknown): Cause | undefined {
  const causes = { present: undefined, trashed: "trashed", erased: "deleted" } as const;
  return causes[decodeEntry(value).is];
}

export function decisionIn(edit: Edit): Decision | undefined {
  const event = eventOfValue(edit);
  return event?.type === "withdrawn" ? event : undefined;
}

/**
 * The values of another history to hand to their declared merges. That it has freed a copy concerns only that history.
 *
 * @param isCurrent - decides about those that the merge does not cover
 */
export function standingValues(
  merged: History,
  edits: readonly Edit[],
  isCurrent: (edit: Edit) => boolean = () => true,
): readonly Edit[] {
  return edits.filter((edit) => {
    const decision = decisionIn(edit);
    if (decision === undefined) return !isFreeingNote(edit) && isCurrent(edit);
    const standing = standingAmong(merged.events.get(subjectKey(decision)));
    return standing.some(({ event }) => event.at === decision.at && event.cause === decision.cause);
  });
}

/** Turns the deletion of a collection into rules that keep its files, and show them to nobody. Other values stay. */
export function closedInsteadOfDeleted(edit: Edit): Edit {
  return edit.kind === COLLECTIONS.editKind && deletionIn(edit.value) ? { ...edit, value: CLOSED_RULES } : edit;
}

export function closedIfDisputed(edit: Edit, outcomes: Outcomes): Edit {
  const decision = decisionIn(edit);
  const outcome = decision && outcomes.get(subjectKey(decision));
  const isDisputed = outcome && (outcome.isDisputed || strictness(decision) > strictness(outcome.decision));
  return isDisputed ? closedInsteadOfDeleted(edit) : edit;
}
