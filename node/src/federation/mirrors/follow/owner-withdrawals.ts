/**
 * Carries out the owner's withdrawals in a mirror. They become local withdrawals, so everything that hides withdrawn
 * content applies. The bytes of a file move to the mirror's quarantine, and the end of a withdrawal is only noted, until
 * the holder consents.
 */

import { hash } from "node:crypto";
import type { ArchiveServices, BlobInfo } from "../../../archive/archive.ts";
import type { WithdrawnPage } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { type CollectionChange, causeOf, type FileWithdrawal, subjectOf } from "../../../protocol/collection-feed.ts";
import type { CollectionRecord, CollectionRef } from "../../../protocol/collection-record.ts";
import type { IndexFiles } from "../index-only/index-files.ts";
import type { CollectionRecords } from "../records/interfaces.ts";
import { type Backlogs, Tally } from "./consent.ts";
import type { CopyComparer } from "./copy-comparer.ts";
import type { Reopenings } from "./reopenings.ts";
import { type FileParts, filesOf, WITHOUT_WAITING } from "./stored-files.ts";

export interface OwnerWithdrawalsParts extends FileParts {
  readonly services: Pick<ArchiveServices, "blobs" | "edits" | "history" | "withdrawnPages" | "mirrorStates">;
  readonly records: Pick<CollectionRecords, "isUnconfirmed" | "changes" | "feed">;
  readonly indexFiles: Pick<IndexFiles, "withdraw">;
  readonly reopenings: Reopenings;
  readonly comparer: Pick<CopyComparer, "around">;
  /** Gets the files that a consent has deleted. Never rejects. */
  readonly onConsentedDeletion: (mirror: string, hashes: readonly string[]) => Promise<void>;
}

type PageChange = Extract<CollectionChange, { type: "page-withdrawal" }>;

/** The key is the mirror and the hash of a file whose withdrawal the owner has ended. */
const RETURNED = "mirror-returned-file";

/** The bytes stay until the holder consents. A file that is being copied right now is rejected. */
export const OWNERS_DECISION = { by: "owner", keepIn: "quarantine", evenIfUnknown: true } as const;

export class OwnerWithdrawals {
  readonly #parts: OwnerWithdrawalsParts;
  /** The mirrors for which `recallSkips` has read the feed. */
  readonly #recalled = new Set<string>();

  constructor(parts: OwnerWithdrawalsParts) {
    this.#parts = parts;
  }

  async applyPages(name: string, changes: readonly PageChange[]): Promise<void> {
    if (changes.length === 0) return;
    const { withdrawnPages } = this.#parts.services;
    const known = new Map(withdrawnPages.of(name).map((page) => [subjectOfPage(page), page]));
    const apply = async (change: PageChange): Promise<void> => {
      const { address, withdrawn } = change;
      const page = known.get(subjectOf(change));
      if (page !== undefined && page.by !== "owner") return;
      const key = hash("sha256", subjectOf(change));
      await this.#parts.reopenings.set(
        name,
        key,
        withdrawn || page === undefined ? null : { page: page.id, label: address },
      );
      if (withdrawn) await this.#hide(name, change, page);
      else if (page !== undefined) await this.#crawlAgain(page);
    };
    await Promise.all(changes.map(apply));
  }

  /**
   * Reads once after a start which pages the crawls of a campaign skip. An earlier release may have applied their withdrawals
   * without that, and the owner does not repeat them.
   */
  async recallSkips(name: string, ref: CollectionRef, record: CollectionRecord, signal: AbortSignal): Promise<void> {
    const { services, records } = this.#parts;
    if (this.#recalled.has(name)) return;
    if (services.withdrawnPages.of(name).length > 0) {
      for await (const changes of records.changes(ref, record, undefined, signal)) {
        const pages = changes.filter((change) => change.type === "page-withdrawal");
        await this.applyPages(
          name,
          pages.filter((change) => change.withdrawn && change.skip_in_crawls),
        );
      }
    }
    this.#recalled.add(name);
  }

  async #hide(name: string, change: PageChange, known: WithdrawnPage | undefined): Promise<void> {
    const { address, from, to, tell_readers: tellReaders, skip_in_crawls: skipInCrawls = false } = change;
    if (known?.tellReaders === tellReaders && (known.skipInCrawls === true) === skipInCrawls) return;
    const period = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
    const page = { address, ...period, by: "owner", reason: "", tellReaders, skipInCrawls } as const;
    await this.#parts.services.withdrawnPages.withdraw(name, page, "");
  }

  /** Crawling a page again needs no consent, because its captures stay hidden here until the holder gives that. */
  async #crawlAgain(page: WithdrawnPage): Promise<void> {
    const { withdrawnPages } = this.#parts.services;
    if (page.skipInCrawls) await withdrawnPages.withdraw(page.collection, { ...page, skipInCrawls: false }, "");
  }

  /** @param isUndo - the end of a withdrawal is a decision of the owner that the mirror already follows */
  async applyFile(name: string, change: FileWithdrawal, signal: AbortSignal, isUndo = false): Promise<void> {
    const { services, withdraw, reopenings, indexFiles, comparer } = this.#parts;
    const { file } = change;
    if (change.withdrawn) {
      const cause = causeOf(change);
      await reopenings.set(name, file, null);
      const quarantine = () => withdraw(name, file, WITHOUT_WAITING, { ...OWNERS_DECISION, cause });
      await (cause === "takedown" ? comparer.around({ collection: name, hash: file }, quarantine) : quarantine());
      if (services.mirrorStates.all.get(name)?.isIndexOnly) await indexFiles.withdraw(name, file, cause, signal);
      return;
    }
    const { mayCopyHere, kept } = await services.history.state({ collection: name, hash: file }, signal);
    if (!mayCopyHere) await reopenings.set(name, file, { file, label: kept.quarantine?.filename ?? file, isUndo });
  }

  /**
   * An owner that was rebuilt from an outdated holder repeats withdrawals that it had ended. Its feed then does not continue
   * the one that was applied, so these files keep their note.
   */
  async noteReturn(name: string, { file, withdrawn }: FileWithdrawal, continuesFeed: boolean): Promise<void> {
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
      await this.#parts.reopenings.set(name, hash("sha256", subject), { page: page.id, label: page.address });
      await this.#crawlAgain(page);
    }
    const end = async (hashes: readonly string[]): Promise<void> => {
      for (const file of await signedAmong(hashes)) {
        await this.applyFile(name, { type: "file-withdrawal", file, withdrawn: false }, signal);
      }
    };
    for await (const kept of services.history.keptFiles(name, "quarantine", signal))
      await end(kept.map((one) => one.hash));
    // The quarantine lacks the files that were erased, or withdrawn before they were copied.
    for await (const files of listed()) {
      const states = [...(await services.history.states(name, files, signal)).values()];
      await end(states.flatMap((one) => (one.withdrawal?.by === "owner" && !one.hasBytes ? one.hash : [])));
    }
  }

  /** @param isDeleted - the owner has deleted the whole collection */
  async backlogs(name: string, isDeleted: boolean, signal: AbortSignal): Promise<Backlogs> {
    const reopenings = await this.#parts.reopenings.count(name, signal);
    const deletions = new Tally();
    for await (const file of this.filesToDelete(name, isDeleted, signal)) {
      deletions.add("files", file.hash, file.filename ?? file.hash, file.size);
    }
    return { deletions: deletions.result(), reopenings };
  }

  /**
   * Deletes the files that `backlogs` counts.
   *
   * @param isReviewed - false for a consent in advance, which spares the files whose withdrawal may be outdated
   */
  async delete(name: string, isDeleted: boolean, isReviewed: boolean, signal: AbortSignal): Promise<void> {
    const { services, withdraw, onConsentedDeletion } = this.#parts;
    const deleted = new Set<string>();
    try {
      for await (const { hash } of this.filesToDelete(name, isDeleted, signal)) {
        if (isDeleted) await withdraw(name, hash, WITHOUT_WAITING, { cause: "deleted", by: "owner" });
        else if (!isReviewed && (await this.#mayHaveReturned(name, hash, signal))) continue;
        await services.history.discard({ collection: name, hash }, "quarantine");
        deleted.add(hash);
      }
    } finally {
      if (deleted.size > 0) await onConsentedDeletion(name, [...deleted]);
    }
  }

  /** Whether a file waits for deletion that a consent in advance spares. */
  async hasDoubtful(name: string, signal: AbortSignal): Promise<boolean> {
    for await (const { hash } of this.filesToDelete(name, false, signal))
      if (await this.#mayHaveReturned(name, hash, signal)) return true;
    return false;
  }

  async #mayHaveReturned(name: string, file: string, signal: AbortSignal): Promise<boolean> {
    const { services, records } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (state !== undefined && (await records.isUnconfirmed(state, file, signal))) return true;
    return (await services.edits.get(RETURNED, `${name}/${file}`, signal)) !== undefined;
  }

  async *filesToDelete(
    name: string,
    isDeleted: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<Pick<BlobInfo, "hash" | "filename" | "size">, void> {
    const { services, reopenings, records } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    for await (const page of services.history.keptFiles(name, "quarantine", signal)) {
      const feed = state && (await records.feed({ owner: state.owner, collection: state.collection }, signal));
      for (const file of page)
        if (isDeleted || !(feed?.isInReview(file.hash) || (await reopenings.has(name, file.hash)))) yield file;
    }
    if (isDeleted) for await (const page of filesOf(services, name, signal)) yield* page;
  }
}

function subjectOfPage({ address, from, to }: WithdrawnPage): string {
  const period = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
  return subjectOf({ type: "page-withdrawal", address, ...period, withdrawn: true, tell_readers: true });
}
