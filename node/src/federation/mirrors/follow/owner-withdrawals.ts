/**
 * Carries out the owner's withdrawals in a mirror. They become local withdrawals, so everything that hides withdrawn
 * content applies. The bytes of a file move to the mirror's quarantine, and the end of a withdrawal is only noted, until
 * the holder consents.
 */
import { createHash, hash } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { quarantineOf } from "../../../archive/collections/mirror-states.ts";
import type { Edit } from "../../../archive/edits/edits.ts";
import { isFreed, recordFreed } from "../../../archive/withdrawals/freed-copies.ts";
import type { WithdrawnPage } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { type CollectionChange, subjectOf } from "../../../protocol/collection-feed.ts";
import type { IndexFiles } from "../index-only/index-files.ts";
import type { CollectionRecords } from "../records/interfaces.ts";
import type { Backlog, Backlogs } from "./consent.ts";
import { type FileParts, filesOf, moveFile, WITHOUT_WAITING } from "./stored-files.ts";

export interface OwnerWithdrawalsParts extends FileParts {
  readonly services: Pick<
    ArchiveServices,
    "blobs" | "intake" | "edits" | "withdrawals" | "withdrawnPages" | "mirrorStates"
  >;
  readonly records: Pick<CollectionRecords, "isUnconfirmed">;
  readonly indexFiles: Pick<IndexFiles, "withdraw">;
  /** Makes a mirror compare its files with those of its sources again. */
  readonly compare: (name: string) => void;
}

type PageChange = Extract<CollectionChange, { type: "page-withdrawal" }>;
export type FileChange = Extract<CollectionChange, { type: "file-withdrawal" }>;

/** The key is the mirror and the file's hash or the page's subject. */
const REOPENING = "mirror-reopening";
type Reopening = { readonly label: string } & ({ readonly file: string } | { readonly page: string });
/** The key is the mirror and the hash of a file whose withdrawal the owner has ended. */
const RETURNED = "mirror-returned-file";

const PAGE = 1_000;
const EXAMPLES = 10;

export class OwnerWithdrawals {
  readonly #parts: OwnerWithdrawalsParts;

  constructor(parts: OwnerWithdrawalsParts) {
    this.#parts = parts;
  }

  async applyPages(name: string, changes: readonly PageChange[]): Promise<void> {
    if (changes.length === 0) return;
    const { withdrawnPages } = this.#parts.services;
    const known = new Map(withdrawnPages.of(name).map((page) => [subjectOfPage(page), page]));
    const apply = async (change: PageChange): Promise<void> => {
      const { address, from, to, withdrawn, tell_readers: tellReaders } = change;
      const page = known.get(subjectOf(change));
      if (page !== undefined && page.by !== "owner") return;
      const key = hash("sha256", subjectOf(change));
      await this.#note(name, key, withdrawn || page === undefined ? null : { page: page.id, label: address });
      if (!withdrawn || page?.tellReaders === tellReaders) return;
      const period = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
      await withdrawnPages.withdraw(name, { address, ...period, by: "owner", reason: "", tellReaders }, "");
    };
    await Promise.all(changes.map(apply));
  }

  /** Whether pages are withdrawn that the owner's feed would not withdraw again. */
  hasLocalPages(name: string): boolean {
    return this.#parts.services.withdrawnPages.of(name).some(({ by }) => by !== "owner");
  }

  async applyFile(name: string, { file, withdrawn }: FileChange, signal: AbortSignal): Promise<void> {
    const { services, withdraw } = this.#parts;
    if (withdrawn) {
      await this.#note(name, file, null);
      // Also rejects the file if it is being copied right now.
      const absent = await withdraw(name, file, WITHOUT_WAITING, {
        cause: "takedown",
        by: "owner",
        evenIfUnknown: true,
        unlessHeld: true,
      });
      if (absent === undefined) await moveFile(this.#parts, file, name, quarantineOf(name));
      if (services.mirrorStates.all.get(name)?.isIndexOnly) await this.#parts.indexFiles.withdraw(name, file, signal);
      return;
    }
    if ((await services.withdrawals.withdrawnAt(name, file, signal)) === undefined) return;
    if ((await isFreed(services.edits, { collection: name, hash: file })) === true) return;
    const kept = await services.blobs.blob(quarantineOf(name), file, signal);
    await this.#note(name, file, { file, label: kept?.filename ?? file });
  }

  /**
   * An owner that was rebuilt from an outdated holder repeats withdrawals that it had ended. Its feed then does not continue
   * the one that was applied, so these files keep their note.
   */
  async noteReturn(name: string, { file, withdrawn }: FileChange, continuesFeed: boolean): Promise<void> {
    const { edits } = this.#parts.services;
    const key = `${name}/${file}`;
    const isNoted = (await edits.get(RETURNED, key)) !== undefined;
    if (withdrawn ? !isNoted || !continuesFeed : isNoted) return;
    await edits.write({ kind: RETURNED, key, value: withdrawn ? null : true, collection: name, author: "" });
  }

  /**
   * Notes the end of the withdrawals that the owner's feed does not have.
   *
   * @param pages - the subjects of its page withdrawals
   * @param signedAmong - the files that it lists, and has not withdrawn
   * @param listed - all files that it lists
   */
  async endOthers(
    name: string,
    pages: ReadonlySet<string>,
    signedAmong: (hashes: readonly string[]) => Promise<ReadonlySet<string>>,
    listed: () => AsyncIterable<readonly string[]>,
    signal: AbortSignal,
  ): Promise<void> {
    const { services } = this.#parts;
    for (const page of services.withdrawnPages.of(name)) {
      const subject = subjectOfPage(page);
      if (page.by !== "owner" || pages.has(subject)) continue;
      await this.#note(name, hash("sha256", subject), { page: page.id, label: page.address });
    }
    const end = async (hashes: readonly string[]): Promise<void> => {
      for (const file of await signedAmong(hashes)) {
        await this.applyFile(name, { type: "file-withdrawal", file, withdrawn: false }, signal);
      }
    };
    for await (const kept of filesOf(services, quarantineOf(name), signal)) await end(kept.map((one) => one.hash));
    // An index-only mirror keeps nothing of a withdrawn file.
    if (services.mirrorStates.all.get(name)?.isIndexOnly === true) for await (const files of listed()) await end(files);
  }

  /** @param isDeleted - the owner has deleted the whole collection */
  async backlogs(name: string, isDeleted: boolean, signal: AbortSignal): Promise<Backlogs> {
    const [deletions, reopenings] = [new Tally(), new Tally()];
    for await (const file of this.#filesToDelete(name, isDeleted, signal)) {
      deletions.add("files", file.hash, file.filename ?? file.hash, file.size);
    }
    for await (const { key, value } of this.#reopenings(name, signal)) {
      const reopening = value as Reopening;
      reopenings.add("file" in reopening ? "files" : "pages", key, reopening.label, 0);
    }
    return { deletions: deletions.result(), reopenings: reopenings.result() };
  }

  /**
   * Deletes the files that `backlogs` counts.
   *
   * @param isReviewed - false for a consent in advance, which spares the files whose withdrawal may be outdated
   */
  async delete(name: string, isDeleted: boolean, isReviewed: boolean, signal: AbortSignal): Promise<void> {
    for await (const { collection, hash: file } of this.#filesToDelete(name, isDeleted, signal)) {
      const isSpared = !isReviewed && !isDeleted && (await this.#mayHaveReturned(name, file, signal));
      if (!isSpared) await this.#parts.withdraw(collection, file, WITHOUT_WAITING, { cause: "deleted", by: "owner" });
    }
  }

  /** Whether a file waits for deletion that a consent in advance spares. */
  async hasDoubtful(name: string, signal: AbortSignal): Promise<boolean> {
    for await (const { hash } of this.#filesToDelete(name, false, signal))
      if (await this.#mayHaveReturned(name, hash, signal)) return true;
    return false;
  }

  async #mayHaveReturned(name: string, file: string, signal: AbortSignal): Promise<boolean> {
    const { services, records } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (state !== undefined && (await records.isUnconfirmed(state, file, signal))) return true;
    return (await services.edits.get(RETURNED, `${name}/${file}`, signal)) !== undefined;
  }

  /** Ends the withdrawals that the owner has ended. */
  async reopen(name: string, signal: AbortSignal): Promise<void> {
    const { edits, withdrawnPages, blobs } = this.#parts.services;
    for await (const { key, value } of this.#reopenings(name, signal)) {
      const reopening = value as Reopening;
      if ("page" in reopening) await withdrawnPages.restore(name, reopening.page, "");
      else {
        await moveFile(this.#parts, reopening.file, quarantineOf(name), name);
        // A file that was not kept may be copied again, like one that was left to the other holders.
        const isBack = (await blobs.blob(name, reopening.file, signal)) !== undefined;
        if (!isBack) await recordFreed(edits, { collection: name, hash: reopening.file });
      }
      await edits.write({ kind: REOPENING, key, value: null, collection: name, author: "" });
    }
    this.#parts.compare(name);
  }

  forgetReopening(name: string, file: string): Promise<void> {
    return this.#note(name, file, null);
  }

  /** The withdrawals stay, and no longer wait for consent to their end. */
  async forgetReopenings(name: string, signal: AbortSignal): Promise<void> {
    for await (const { key } of this.#reopenings(name, signal)) {
      await this.#parts.services.edits.write({ kind: REOPENING, key, value: null, collection: name, author: "" });
    }
  }

  async *#filesToDelete(name: string, isDeleted: boolean, signal: AbortSignal) {
    for await (const file of this.#filesIn(quarantineOf(name), signal)) {
      const reopening = await this.#parts.services.edits.get(REOPENING, `${name}/${file.hash}`, signal);
      if (isDeleted || reopening === undefined) yield file;
    }
    if (isDeleted) yield* this.#filesIn(name, signal);
  }

  async *#filesIn(collection: string, signal: AbortSignal) {
    for await (const page of filesOf(this.#parts.services, collection, signal)) {
      yield* page.map((file) => ({ ...file, collection }));
    }
  }

  async *#reopenings(name: string, signal: AbortSignal): AsyncGenerator<Edit, void> {
    const query = { kind: REOPENING, prefix: `${name}/`, limit: PAGE };
    for (let after: string | undefined; ; ) {
      const page = await this.#parts.services.edits.list({ ...query, after }, signal);
      yield* page;
      if (page.length < PAGE) return;
      after = page.at(-1)?.key;
    }
  }

  async #note(name: string, subject: string, value: Reopening | null): Promise<void> {
    const { edits } = this.#parts.services;
    const key = `${name}/${subject}`;
    if (value === null && (await edits.get(REOPENING, key)) === undefined) return;
    await edits.write({ kind: REOPENING, key, value, collection: name, author: "" });
  }
}

function subjectOfPage({ address, from, to }: WithdrawnPage): string {
  const period = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
  return subjectOf({ type: "page-withdrawal", address, ...period, withdrawn: true, tell_readers: true });
}

class Tally {
  readonly #counts = { files: 0, pages: 0, bytes: 0 };
  readonly #examples: string[] = [];
  readonly #digest = createHash("sha256");

  add(kind: "files" | "pages", id: string, label: string, bytes: number): void {
    this.#counts[kind] += 1;
    this.#counts.bytes += bytes;
    this.#digest.update(`${id}\n`);
    if (this.#examples.length < EXAMPLES) this.#examples.push(label);
  }

  result(): Backlog {
    return { ...this.#counts, examples: this.#examples, digest: this.#digest.digest("hex") };
  }
}
