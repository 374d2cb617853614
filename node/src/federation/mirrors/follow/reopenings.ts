/**
 * The pages and files of a mirror that wait for the `opening` consent: those whose withdrawal the owner has ended, and the
 * files that this archive restricts elsewhere. A consent in advance never covers the latter, so a stolen key cannot publish
 * a file by moving it.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { ExposedFiles } from "../../sync/policies/exposed-files.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import { accompanyingAmong } from "../owner/variant-entries.ts";
import { type Backlogs, Tally } from "./consent.ts";
import type { GuardedFiles } from "./guarded-files.ts";
import { WITHOUT_WAITING } from "./stored-files.ts";
import { mayUndoFile } from "./trash-undo.ts";

export interface ReopeningsParts {
  readonly services: Pick<
    ArchiveServices,
    "blobs" | "edits" | "history" | "withdrawals" | "withdrawnPages" | "collectionList"
  >;
  readonly exposed: ExposedFiles;
  readonly guarded: GuardedFiles;
  /** Makes a mirror compare its files with those of its sources again. */
  readonly compare: (name: string) => void;
  readonly loop: CollectionLoop;
}

/** The key is the mirror and a subject: the hash of the file, or that of the page's address and period. */
const REOPENING = "mirror-reopening";
type Reopening = { readonly label: string } & (
  | { readonly file: string; readonly isUndo?: boolean }
  | { readonly page: string }
);
type Waiting = Reopening & { readonly subject: string; readonly restrictedIn: string | undefined };
type WaitingPage = Extract<Waiting, { readonly page: string }>;

const PAGE = 1_000;
/** A count reads the whole list, so the refusals within this time share one. */
const BATCH_MS = 1_000;

/** Callers hold the mirror's turn, except for `noteChecked`. */
export class Reopenings {
  readonly #parts: ReopeningsParts;
  /** By mirror: the restricted files at the last count, and the rules of all collections at that time. */
  readonly #counted = new Map<string, { readonly restricted: ReadonlySet<string>; readonly rules: string }>();
  /** By mirror: the files for which a transfer got another result since. Transfers are retried, so a restart loses nothing. */
  readonly #changed = new Map<string, Set<string>>();

  constructor(parts: ReopeningsParts) {
    this.#parts = parts;
  }

  /** Takes the result of the check before a transfer, so that the holder is asked only about files that the mirror wants. */
  readonly noteChecked = (name: string, hashes: readonly string[], exposed: ReadonlyMap<string, string>): void => {
    const { restricted } = this.#counted.get(name) ?? {};
    for (const hash of hashes) {
      if (exposed.has(hash) === (restricted?.has(hash) === true)) continue;
      this.#changed.set(name, (this.#changed.get(name) ?? new Set<string>()).add(hash));
    }
    if (this.#changed.has(name)) this.#parts.loop.queue.add(name, BATCH_MS);
  };

  /** Whether the last count may be wrong although the record is the same. */
  isOutdated(name: string): boolean {
    const rules = this.#counted.get(name)?.rules;
    return this.#changed.has(name) || (rules !== undefined && rules !== this.#rules);
  }

  /** Brings the list up to date, and counts it. */
  async count(name: string, signal: AbortSignal): Promise<Backlogs["reopenings"]> {
    const rules = this.#rules;
    await this.#addRefused(name, signal);
    const [tally, restricted] = [new Tally(), new Set<string>()];
    const pages: WaitingPage[] = [];
    for await (const waiting of this.#list(name, signal)) {
      const { subject, label, restrictedIn } = waiting;
      const id = `${name}/${subject}`;
      if (restrictedIn !== undefined) {
        restricted.add(subject);
        tally.add("files", `${id} restricted`, `${label} (${restrictedIn})`, 0);
      } else if ("page" in waiting) pages.push(waiting);
      else if (!(await this.#dropIfAllowed(name, waiting, signal))) tally.add("files", id, label, 0);
    }
    await this.#countPages(name, pages, tally, signal);
    if (restricted.size > 0) this.#counted.set(name, { restricted, rules });
    else this.#counted.delete(name);
    return { ...tally.result(), restrictedFiles: restricted.size };
  }

  /** @param isReviewed - false for a consent in advance */
  async accept(name: string, isReviewed: boolean, signal: AbortSignal): Promise<void> {
    for await (const waiting of this.#list(name, signal)) {
      if (waiting.restrictedIn !== undefined && !isReviewed) continue;
      if ("page" in waiting) await this.#parts.services.withdrawnPages.restore(name, waiting.page, "");
      else await this.#admit(name, waiting.file);
      await this.set(name, waiting.subject, null);
    }
    this.#parts.compare(name);
  }

  async has(name: string, subject: string): Promise<boolean> {
    return (await this.#parts.services.edits.get(REOPENING, `${name}/${subject}`)) !== undefined;
  }

  /** @param value - `null` removes it from the list */
  async set(name: string, subject: string, value: Reopening | null): Promise<void> {
    if (value === null && !(await this.has(name, subject))) return;
    await this.#parts.services.edits.write({
      kind: REOPENING,
      key: `${name}/${subject}`,
      value,
      collection: name,
      author: "",
    });
  }

  /** Everything stays hidden, and no longer waits for consent. */
  async clear(name: string, signal: AbortSignal): Promise<void> {
    for await (const { subject } of this.#list(name, signal)) await this.set(name, subject, null);
    this.#counted.delete(name);
    this.#changed.delete(name);
  }

  /** A page counts once, although the owner has also withdrawn its screenshot or its variants. */
  async #countPages(name: string, waiting: readonly WaitingPage[], tally: Tally, signal: AbortSignal): Promise<void> {
    if (waiting.length === 0) return;
    const { withdrawnPages } = this.#parts.services;
    const ids = new Set(waiting.map(({ page }) => page));
    const pages = withdrawnPages.of(name).filter(({ id }) => ids.has(id));
    const accompanying = await accompanyingAmong(withdrawnPages, name, pages, signal);
    for (const { subject, label, page } of waiting) {
      if (accompanying.has(page)) tally.include(`${name}/${subject}`);
      else tally.add("pages", `${name}/${subject}`, label, 0);
    }
  }

  get #rules(): string {
    const { collectionList, withdrawnPages } = this.#parts.services;
    return `${collectionList.digest} ${withdrawnPages.digest}`;
  }

  /** A file whose bytes are not here belongs to the mirror from now on, like one that was left to the other holders. */
  async #admit(collection: string, hash: string): Promise<void> {
    const { history, withdrawals } = this.#parts.services;
    await history.bringBack({ collection, hash }, "quarantine");
    await history.readmit(collection, [hash]);
    await withdrawals.withdraw(collection, hash, WITHOUT_WAITING, {
      cause: "freed",
      evenIfUnknown: true,
      unlessHeld: true,
    });
  }

  async #addRefused(name: string, signal: AbortSignal): Promise<void> {
    const {
      services: { history, blobs },
      exposed,
    } = this.#parts;
    const hashes = [...(this.#changed.get(name) ?? [])];
    if (!this.#changed.delete(name)) return;
    for (const [hash, collection] of await exposed(name, hashes, signal)) {
      // The owner may have withdrawn it since the check.
      if (!(await history.state({ collection: name, hash })).mayCopyHere) continue;
      const { kept } = await history.state({ collection, hash });
      const known = kept.quarantine ?? kept.trash ?? (await blobs.blob(collection, hash, signal));
      await this.set(name, hash, { file: hash, label: known?.filename ?? hash });
    }
  }

  /** No consent is needed for a timely return from the trash, or once another collection no longer holds a file back. */
  async #dropIfAllowed(name: string, waiting: Exclude<Waiting, WaitingPage>, signal: AbortSignal): Promise<boolean> {
    const {
      services: { history },
      guarded,
    } = this.#parts;
    const state = await history.state({ collection: name, hash: waiting.file });
    const { cause, mayCopyHere, kept } = state;
    if (waiting.isUndo === true && mayUndoFile(state, Date.now())) {
      await guarded.addIfRestricted(name, waiting.file, signal);
      await this.#admit(name, waiting.file);
    } else if (cause === "moved") {
      await guarded.add(name, [waiting.file]);
      await history.readmit(name, [waiting.file]);
    } else if (!mayCopyHere || kept.quarantine !== undefined) return false;
    await this.set(name, waiting.subject, null);
    this.#parts.compare(name);
    return true;
  }

  async *#list(name: string, signal: AbortSignal): AsyncGenerator<Waiting, void> {
    const query = { kind: REOPENING, prefix: `${name}/`, limit: PAGE };
    for (let after: string | undefined; ;) {
      const edits = await this.#parts.services.edits.list({ ...query, after }, signal);
      if (edits.length === 0) return;
      const page = edits.map(({ key, value }) => ({
        ...(value as Reopening),
        subject: key.slice(query.prefix.length),
      }));
      const files = page.flatMap((one) => ("file" in one ? one.file : []));
      const exposed = await this.#parts.exposed(name, files, signal);
      yield* page.map((one) => ({ ...one, restrictedIn: exposed.get(one.subject) }));
      after = edits.at(-1)?.key;
    }
  }
}
