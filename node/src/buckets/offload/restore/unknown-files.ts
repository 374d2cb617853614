/** Reports the files that are in the bucket but in no collection after a restore or a failover, and keeps them until they are imported or dismissed. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import type { JournalHistory } from "../../../archive/history/merge-journal.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import { pageWithdrawalEdit, pageWithdrawalIn, WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { OffloadError } from "../errors.ts";
import type { Postponements } from "../follow-commits.ts";
import { readOffloadState } from "../offload-state.ts";
import type { Identity } from "../own-folder.ts";
import {
  EMPTY_LIST,
  isAccountedFor,
  readUnknownList,
  type UnknownFile,
  type UnknownList,
  unaccountedIn,
  unknownAmong,
  writeUnknownList,
} from "./unknown-list.ts";

interface Parts {
  readonly config: NodeConfig;
  readonly identity: () => Identity;
  readonly services: Pick<ArchiveServices, "history" | "uploads" | "collectionList" | "edits">;
  readonly state: NodeState;
  readonly logger: Logger;
}

interface ImportResult {
  readonly imported: number;
  /** Hashes of the files whose objects are gone or damaged. They stay in the list. */
  readonly failed: readonly string[];
}

/** Mirrors, sources and users may add the files again. */
const REVIEW_MS = 60_000;
const PAGES_PER_CALL = 1_000;

export class UnknownFiles implements Component, Postponements {
  readonly name = "unknown files in the bucket";
  readonly #parts: Parts;
  readonly #changing = new Semaphore();
  readonly #writing = new Semaphore();
  readonly #reviews = new Scheduler({
    schedule: { intervalMs: REVIEW_MS },
    countsFromEnd: true,
    run: async (signal) => void (await this.list(signal)),
    onError: (err) => {
      this.#parts.logger.warn({ err }, "could not review the unknown files of the bucket");
      return undefined;
    },
  });
  readonly #listeners: (() => void)[] = [];
  #stored = EMPTY_LIST;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.state.check("files-unknown", () => {
      const { length } = this.#stored.files;
      if (length === 0) return undefined;
      return `the archive does not know ${length} of the files in the bucket or folder, probably added after the restored backup or by a lost primary: see the page /unknown-files, or run archive-node restore unknown`;
    });
  }

  async start(signal: AbortSignal): Promise<void> {
    if (this.#parts.config.objectStore === undefined) return;
    await this.#load();
    await this.list(signal);
    this.#reviews.start();
  }

  async stop(): Promise<void> {
    await this.#reviews.stop(new DOMException("the node is stopping", "AbortError"));
  }

  async list(signal: AbortSignal): Promise<readonly UnknownFile[]> {
    const known = await this.#knownOf(this.#stored.files, signal);
    if (known.size === 0) return this.#stored.files;
    // A full volume must not keep the node from starting.
    await this.#store({ files: this.#stored.files.filter(({ hash }) => !known.has(hash)) }).catch((err: unknown) =>
      this.#parts.logger.warn({ err }, "could not save the list of unknown files"),
    );
    return this.#stored.files;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async leftovers(signal: AbortSignal): Promise<"unknown-files" | "deletions" | undefined> {
    if ((await this.list(signal)).length > 0) return "unknown-files";
    return (this.#stored.postponed ?? []).length > 0 ? "deletions" : undefined;
  }

  /** Before a restore into the running archive records the withdrawals of this journal. */
  async protect(restored: JournalHistory, signal: AbortSignal): Promise<void> {
    if (this.#parts.config.objectStore === undefined) return;
    const hashes = unaccountedIn(restored);
    if (hashes.size > 0) await this.scan(signal, hashes);
  }

  /** Before the archive repeats deletions that it has lost. Also works before the start, and while the bucket is down. */
  async noteRepeated(hashes: readonly string[]): Promise<void> {
    if (this.#parts.config.objectStore === undefined || hashes.length === 0) return;
    await this.#load();
    await this.#store({ repeated: [...new Set([...(this.#stored.repeated ?? []), ...hashes])] }).catch((err: unknown) =>
      this.#parts.logger.warn({ err }, "could not save the list of unknown files"),
    );
  }

  /** See `UnknownList.isIncomplete`. */
  async setIncomplete(isIncomplete: boolean): Promise<void> {
    if (isIncomplete !== (this.#stored.isIncomplete ?? false)) await this.#store({ isIncomplete });
  }

  /** Adds the files of which the running archive has no record. */
  async scan(signal: AbortSignal, only?: ReadonlySet<string>): Promise<void> {
    const { objectStore } = this.#parts.config;
    if (objectStore === undefined) return;
    using _turn = await this.#changing.acquire();
    const { filesIn } = await import("./restore-in-bucket.ts");
    await using bucket = await openBucket(objectStore, READ_ONLY);
    const objects = await filesIn(bucket, (await readOffloadState(this.#parts)).folder, signal);
    const { files, withdrawn } = this.#stored;
    const listed = new Set([...withdrawn, ...files.map(({ hash }) => hash)]);
    const found = unknownAmong(objects, listed).filter(({ hash }) => only?.has(hash) ?? true);
    const known = await this.#knownOf(found, signal, () => true);
    await this.#store({ files: [...this.#stored.files, ...found.filter(({ hash }) => !known.has(hash))] });
  }

  async postpone(hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>> {
    const asked = new Set(hashes);
    await this.#listRepeated(asked, signal);
    const listed = this.#stored.files.filter(({ hash }) => asked.has(hash));
    const spared = new Set(listed.map(({ hash }) => hash));
    for (const hash of await this.#knownOf(listed, signal)) spared.delete(hash);
    const { postponed = [] } = this.#stored;
    if (spared.size > 0) await this.#store({ postponed: [...new Set([...postponed, ...spared])] });
    return spared;
  }

  async release(remove: (hashes: readonly string[]) => Promise<void>): Promise<void> {
    const { files, postponed = [] } = this.#stored;
    if (postponed.length === 0) return;
    const listed = new Set(files.map(({ hash }) => hash));
    const due = postponed.filter((hash) => !listed.has(hash));
    if (due.length === 0) return;
    await remove(due);
    await this.#store({ postponed: postponed.filter((hash) => listed.has(hash)) });
  }

  /** The objects stay in the bucket, unless their deletion was postponed. @returns the number of files */
  async dismiss(signal: AbortSignal): Promise<number> {
    using _turn = await this.#changing.acquire();
    const { length } = await this.list(signal);
    if (length > 0) await this.#store({ files: [] });
    return length;
  }

  /** A repeated call continues. @throws {OffloadError} `NOT_PRIVATE`; what the bucket and the volume throw */
  async importInto(collection: string, author: string, signal: AbortSignal): Promise<ImportResult> {
    using _turn = await this.#changing.acquire();
    const { objectStore } = this.#parts.config;
    const files = await this.list(signal);
    if (objectStore === undefined || files.length === 0) return { imported: 0, failed: [] };
    await this.#prepare(collection, author, signal);
    await using bucket = await openBucket(objectStore, READ_ONLY);
    const result = { imported: 0, failed: [] as string[] };
    for (const file of files) {
      // It may have arrived, or been taken down, during the import of the others.
      if ((await this.#knownOf([file], signal)).size > 0) continue;
      this.#checkPrivate(collection);
      if (await this.#import(bucket, file, collection, signal)) result.imported += 1;
      else result.failed.push(file.hash);
    }
    await this.list(signal);
    return result;
  }

  async #load(): Promise<void> {
    if (this.#stored === EMPTY_LIST) this.#stored = await readUnknownList(this.#parts.config.dataDir);
  }

  async #listRepeated(asked: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const { objectStore } = this.#parts.config;
    const due = new Set(this.#stored.repeated?.filter((hash) => asked.has(hash)));
    if (objectStore === undefined || due.size === 0) return;
    await using bucket = await openBucket(objectStore, READ_ONLY);
    const { folder } = await readOffloadState(this.#parts);
    const found: UnknownFile[] = [];
    for (const hash of due) {
      const object = await bucket.find(folder + hash, signal);
      if (object !== undefined) found.push({ hash, sizeBytes: object.sizeBytes, key: object.key });
    }
    const known = await this.#knownOf(found, signal);
    const { files, repeated = [] } = this.#stored;
    await this.#store({
      files: [...files.filter(({ hash }) => !due.has(hash)), ...found.filter(({ hash }) => !known.has(hash))],
      repeated: repeated.filter((hash) => !due.has(hash)),
    });
  }

  /** Nothing tells from which collection a file came, so the takedowns of pages in all collections apply. */
  async #prepare(collection: string, author: string, signal: AbortSignal): Promise<void> {
    const { collectionList, edits } = this.#parts.services;
    if (!collectionList.isReserved(collection) && !collectionList.all().some(({ name }) => name === collection))
      await collectionList.save(collection, { access: "Private", embargoSeconds: 0, exclude: [] }, author);
    this.#checkPrivate(collection);
    let after: string | undefined;
    do {
      const page = await edits.list({ kind: WITHDRAWN_PAGE, after, limit: PAGES_PER_CALL }, signal);
      const others = page.flatMap((edit) => (edit.collection === collection ? [] : (pageWithdrawalIn(edit) ?? [])));
      const copies = others.map((one) => pageWithdrawalEdit(collection, { ...one, by: "archive" }, author));
      if (copies.length > 0) await edits.write(...copies);
      after = page[PAGES_PER_CALL - 1]?.key;
    } while (after !== undefined);
  }

  #checkPrivate(collection: string): void {
    const found = this.#parts.services.collectionList.allAsWritten().find(({ name }) => name === collection);
    const { access, mirror, group, custodians = [], networks = [] } = found ?? {};
    const isShared = mirror !== undefined || group !== undefined || custodians.length + networks.length > 0;
    if (access !== "Private" || isShared) throw new OffloadError("NOT_PRIVATE", { collection });
  }

  async #import(bucket: Bucket, file: UnknownFile, collection: string, signal: AbortSignal): Promise<boolean> {
    const object = await bucket.find(file.key, signal);
    if (object === undefined) return false;
    const { contentOf } = await import("./link-files.ts");
    const request = { collection, filename: undefined, sizeBytes: object.sizeBytes, sha256: file.hash, again: false };
    try {
      await this.#parts.services.uploads.upload(contentOf(bucket, object, signal), request, signal);
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof IngestError) return false;
      throw error;
    }
  }

  async #knownOf(
    files: readonly UnknownFile[],
    signal: AbortSignal,
    counts = isAccountedFor,
  ): Promise<ReadonlySet<string>> {
    const hashes = files.map(({ hash }) => hash);
    const states = await this.#parts.services.history.everywhere(hashes, signal);
    return new Set(states.filter(counts).map(({ hash }) => hash));
  }

  async #store(change: Partial<UnknownList>): Promise<void> {
    this.#stored = { ...this.#stored, ...change };
    for (const listener of this.#listeners) listener();
    using _turn = await this.#writing.acquire();
    await writeUnknownList(this.#parts.config.dataDir, this.#stored);
  }
}
