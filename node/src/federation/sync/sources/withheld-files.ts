/**
 * Hides at a holder what a source withholds. Captures become withdrawn pages, and files go into the trash, where they do
 * not expire. A note for each file says what the source has asked for, so restoring a page or file overrules the source.
 * When the source lifts a restriction, that is only noted until the holder consents.
 */
import { randomUUID } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { OneCapture } from "../../../archive/catalog/policy-copies.ts";
import { type SourceName, sourceKey } from "../../../archive/copies/copy-sources.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { reviewEdit } from "../../../archive/history/review-mark.ts";
import { pageWithdrawalEdit, withdrawalId } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { COPY_SOURCES, type WithheldResponse } from "../../../protocol/copy-sources.ts";
import { type Backlog, Tally } from "../../mirrors/follow/consent.ts";
import { type FileParts, WITHOUT_WAITING } from "../../mirrors/follow/stored-files.ts";
import {
  isInTrash,
  isNote,
  lastWord,
  NO_NOTE,
  type Note,
  noteAfter,
  noteEdits,
  noteLeft,
  type Verdict,
  WITHHELD_COPY,
} from "./withheld-notes.ts";

/** Withdrawn pages are kept in memory. Beyond this number in a collection, files are hidden as a whole. */
const MAX_PAGES = 10_000;
const IN_TRASH = { cause: "quarantined", by: "owner", keepIn: "trash" } as const;
const BY_SOURCE = { by: "owner", reason: "", tellReaders: false } as const;

export interface Waiting {
  /** The files that the source withholds, and that this archive still stores. */
  readonly deletions: Backlog;
  readonly reopenings: Backlog;
  readonly isOverruled: boolean;
  /** It stores a withheld file, also one that a user has moved to the trash. */
  readonly keeps: boolean;
  readonly notes: number;
}

export interface WithheldFilesParts extends FileParts {
  readonly archive: Pick<ArchiveServices, "edits" | "history" | "withdrawnPages">;
}

/** Callers hold the turn of the source, except for `heard` and `toDelete`. */
export class WithheldFiles {
  readonly #parts: WithheldFilesParts;
  /** By collection. */
  readonly #versions = new Map<string, string>();

  constructor(parts: WithheldFilesParts) {
    this.#parts = parts;
  }

  /** Changes with what `heard` returns for the collection, and with every start. */
  versionOf(collection: string): string {
    return this.#versions.getOrInsertComputed(collection, () => randomUUID());
  }

  /** By the hash of the file. */
  async noted(name: SourceName, signal: AbortSignal): Promise<ReadonlyMap<string, Note>> {
    const notes = new Map<string, Note>();
    const query = { kind: WITHHELD_COPY, prefix: `${sourceKey(name)}/`, limit: COPY_SOURCES.files };
    for (let after: string | undefined; ;) {
      const edits = await this.#parts.archive.edits.list({ ...query, after }, signal);
      for (const { key, value } of edits) if (isNote(value)) notes.set(key.slice(query.prefix.length), value);
      if (edits.length < query.limit) return notes;
      after = edits.at(-1)?.key;
    }
  }

  /** @param notes - the result of `noted` @throws {StorageError} */
  async apply(name: SourceName, verdicts: readonly Verdict[], notes: ReadonlyMap<string, Note>): Promise<void> {
    const withdrawn = new Set(this.#parts.archive.withdrawnPages.of(name.collection).map(({ id }) => id));
    const edits: NewEdit[] = [];
    const leaving = new Map<string, Note>();
    for (const verdict of verdicts) {
      const before = notes.get(verdict.hash) ?? NO_NOTE;
      const added = pagesToAdd(verdict, before, withdrawn);
      const note = noteAfter(before, added === undefined ? { ...verdict, hidden: "whole" } : verdict);
      for (const page of added ?? []) {
        withdrawn.add(withdrawalId(page));
        edits.push(pageWithdrawalEdit(name.collection, { ...page, ...BY_SOURCE, source: name.source }, ""));
      }
      edits.push(...noteEdits(name, verdict.hash, before, note));
      if (note.whole === "hiding") leaving.set(verdict.hash, note);
    }
    await this.#write(edits);
    if (edits.length > 0) this.#versions.delete(name.collection);
    await this.#moveToTrash(name, leaving);
  }

  /** Counts what waits for consent. Also hides the files that have come back from the trash, and drops the liftings that have nothing left to show. @throws {StorageError} */
  async count(name: SourceName, signal: AbortSignal): Promise<Waiting> {
    const left = [...(await this.noted(name, signal))].filter(([, { whole }]) => whole === "hiding");
    await this.#moveToTrash(name, new Map(left));
    const pages = new Map(this.#parts.archive.withdrawnPages.of(name.collection).map((page) => [page.id, page]));
    const [deletions, reopenings] = [new Tally(), new Tally()];
    const all = (await this.#withStates(name, signal)).map(({ file, note }) => {
      return { file, before: note, note: noteLeft(note, file, (id) => pages.get(id)?.source !== undefined) };
    });
    for (const { file, note } of all.filter((one) => isInTrash(one.file))) {
      const { filename = file.hash, size = 0 } = file.kept.trash ?? {};
      (note.whole === "lifted" ? reopenings : deletions).add("files", file.hash, filename, size);
    }
    for (const id of new Set(all.flatMap(({ note }) => note.liftedPages)))
      reopenings.add("pages", id, pages.get(id)?.address ?? id, 0);
    const isOverruled = all.some(
      ({ file, note }) => file.isHeld && (note.whole === "withheld" || note.pages.some((id) => !pages.has(id))),
    );
    const keeps = all.some(({ file, note }) => file.hasBytes && (note.whole ?? "lifted") !== "lifted");
    await this.#write(all.flatMap(({ file, before, note }) => noteEdits(name, file.hash, before, note)));
    return { deletions: deletions.result(), reopenings: reopenings.result(), isOverruled, keeps, notes: all.length };
  }

  /** Shows what `count` has just counted as reopenings. @throws {StorageError} */
  async reopen(name: SourceName, author: string, signal: AbortSignal): Promise<void> {
    const { history, withdrawnPages } = this.#parts.archive;
    for (const { file, note } of await this.#withStates(name, signal)) {
      for (const id of note.liftedPages) await withdrawnPages.restore(name.collection, id, author);
      if (note.whole === "lifted" && isInTrash(file)) await history.bringBack(file, "trash");
    }
  }

  /** The hashes of the files that `count` has counted as deletions. */
  async toDelete(name: SourceName, signal: AbortSignal): Promise<readonly string[]> {
    const all = await this.#withStates(name, signal);
    return all.flatMap(({ file, note }) => (note.whole !== "lifted" && isInTrash(file) ? file.hash : []));
  }

  /** What the source has last said about the files, also where this archive has overruled it or erased them. */
  async heard(
    name: SourceName,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<Pick<WithheldResponse, "offered" | "partly" | "withheld"> & { readonly isNarrowed: boolean }> {
    const { edits, history } = this.#parts.archive;
    const files = [...(await history.states(name.collection, hashes, signal)).values()];
    const words = await Array.fromAsync(files, async (file) => {
      const note = (await edits.get(WITHHELD_COPY, `${sourceKey(name)}/${file.hash}`, signal))?.value;
      return { hash: file.hash, word: lastWord(isNote(note) ? note : undefined, file) };
    });
    const byWord = Map.groupBy(words, ({ word }) => word);
    const listed = (word: ReturnType<typeof lastWord>) => (byWord.get(word) ?? []).map(({ hash }) => hash);
    const offered = [...listed("offered"), ...listed("narrowed")];
    return { offered, partly: listed("partly"), withheld: listed("withheld"), isNarrowed: byWord.has("narrowed") };
  }

  async #moveToTrash(name: SourceName, notes: ReadonlyMap<string, Note>): Promise<void> {
    const { archive, withdraw } = this.#parts;
    const states = await archive.history.states(name.collection, [...notes.keys()]);
    const held = [...states.values()].filter(({ isHeld }) => isHeld);
    await this.#write(held.map((file) => ({ ...reviewEdit(file), author: name.source })));
    for (const { hash } of held) await withdraw(name.collection, hash, WITHOUT_WAITING, IN_TRASH);
    const done = [...notes].filter(([hash]) =>
      [states.get(hash) ?? []].flat().some((file) => file.isHeld || isInTrash(file)),
    );
    await this.#write(done.flatMap(([hash, note]) => noteEdits(name, hash, note, { ...note, whole: "withheld" })));
  }

  async #write(edits: readonly NewEdit[]): Promise<void> {
    if (edits.length > 0) await this.#parts.archive.edits.write(...edits);
  }

  async #withStates(name: SourceName, signal: AbortSignal): Promise<readonly { file: KnownFile; note: Note }[]> {
    const notes = await this.noted(name, signal);
    const states = await this.#parts.archive.history.states(name.collection, [...notes.keys()], signal);
    return Array.from(states.values(), (file) => ({ file, note: notes.get(file.hash) ?? NO_NOTE }));
  }
}

/** A page that is noted and no longer withdrawn was overruled. @returns `undefined` if there are too many */
function pagesToAdd({ hidden }: Verdict, { pages }: Note, withdrawn: ReadonlySet<string>): OneCapture[] | undefined {
  const noted = new Set(pages);
  const isNew = (id: string) => !withdrawn.has(id) && !noted.has(id);
  const added = hidden === "whole" ? [] : hidden.filter((page) => isNew(withdrawalId(page)));
  return added.length === 0 || withdrawn.size + added.length <= MAX_PAGES ? added : undefined;
}
