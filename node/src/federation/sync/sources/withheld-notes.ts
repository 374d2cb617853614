/** The note that a holder keeps for each file of which a source withholds something. Pure. */
import { isDeepStrictEqual } from "node:util";
import Type, { type Static } from "typebox";
import type { OneCapture } from "../../../archive/catalog/policy-copies.ts";
import { type SourceName, sourceKey } from "../../../archive/copies/copy-sources.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import type { FileState } from "../../../archive/history/file-state.ts";
import { withdrawalId } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";

/** The key is that of the source, and the hash of the file. */
export const WITHHELD_COPY = "withheld-copy";

const NoteSchema = Type.Object({
  /** `hiding`: it is yet to be moved to the trash, or a user had moved it there. */
  whole: Type.Optional(Type.Enum(["hiding", "withheld", "lifted"])),
  /** The source offers the file, at a level that this archive cannot keep. Other holders may be able to. */
  isByLevel: Type.Optional(Type.Literal(true)),
  /** The ids of page withdrawals. */
  pages: Type.Array(Type.String()),
  liftedPages: Type.Array(Type.String()),
  /** Only a relay has spoken. It may know less than the source, so it lifts nothing that the source has said. */
  isRelayed: Type.Optional(Type.Literal(true)),
});
export type Note = Static<typeof NoteSchema>;
export const isNote = lazyValidator(NoteSchema);
export const NO_NOTE: Note = { pages: [], liftedPages: [] };

/** What a source says about a file: that it is withheld, or which of its captures are. */
export interface Verdict {
  readonly hash: string;
  readonly hidden: readonly OneCapture[] | "whole";
  /** Whatever else was hidden may be shown again. */
  readonly isComplete: boolean;
  readonly isRelayed: boolean;
  readonly isByLevel?: boolean;
}

export const isInTrash = ({ withdrawal, kept }: FileState): boolean =>
  withdrawal?.by === "owner" && kept.trash !== undefined;

export function noteAfter({ isRelayed: wasRelayed, ...before }: Note, verdict: Verdict): Note {
  const isFirst = isDeepStrictEqual(before, NO_NOTE);
  const isRelayed = verdict.isRelayed && (isFirst || wasRelayed === true);
  const after = withVerdict(before, { ...verdict, isComplete: verdict.isComplete && isRelayed === verdict.isRelayed });
  return isRelayed && !isDeepStrictEqual(after, NO_NOTE) ? { ...after, isRelayed } : after;
}

function withVerdict({ isByLevel: wasByLevel, ...before }: Note, { hidden, isComplete, isByLevel }: Verdict): Note {
  if (hidden === "whole") {
    const cause = isByLevel === true && (isComplete || wasByLevel) && { isByLevel };
    return { ...before, whole: before.whole === "withheld" ? "withheld" : "hiding", ...cause };
  }
  const pages = new Set([...hidden.map(withdrawalId), ...(isComplete ? [] : before.pages)]);
  const liftedPages = new Set([...before.liftedPages, ...before.pages]).difference(pages);
  const whole = before.whole !== undefined && isComplete ? "lifted" : before.whole;
  const cause = wasByLevel && !isComplete && pages.size === 0 && { isByLevel: wasByLevel };
  return { ...(whole && { whole }), ...cause, pages: [...pages], liftedPages: [...liftedPages] };
}

/** Without the liftings that have nothing left to show. @param isHidden - whether a page is withdrawn for a source */
export function noteLeft(note: Note, file: FileState, isHidden: (page: string) => boolean): Note {
  const liftedPages = note.liftedPages.filter(isHidden);
  if (!file.hasBytes && liftedPages.length === 0) return NO_NOTE;
  const whole = note.whole === "lifted" && !isInTrash(file) ? undefined : note.whole;
  if (whole === undefined && note.pages.length + liftedPages.length === 0) return NO_NOTE;
  const { whole: _whole, ...rest } = note;
  return { ...rest, ...(whole && { whole }), liftedPages };
}

/** What the source has last said about a file. The note of an erased one is gone. */
export function lastWord(
  note: Note | undefined,
  file: FileState,
): "offered" | "narrowed" | "partly" | "withheld" | "unknown" {
  if (note === undefined) return file.isHeld ? "offered" : file.withdrawal?.by === "owner" ? "withheld" : "unknown";
  if (note.whole !== undefined && note.whole !== "lifted") return note.isByLevel ? "narrowed" : "withheld";
  return note.pages.length > 0 ? "partly" : "offered";
}

/** @returns nothing if the note stays the same */
export function noteEdits(name: SourceName, hash: string, before: Note, after: Note): readonly NewEdit[] {
  if (isDeepStrictEqual(before, after)) return [];
  const value = isDeepStrictEqual(after, NO_NOTE) ? null : after;
  return [{ kind: WITHHELD_COPY, key: `${sourceKey(name)}/${hash}`, value, collection: name.collection, author: "" }];
}
