/**
 * One pass over all erasures: finds the files that have their pages, takes the next step for each file, and reports what is
 * left. Passes never overlap, so two erasures never rewrite one file at the same time. After a start of the node, the first
 * pass searches all files again.
 */
import { messageOf } from "../../contract/coded-error.ts";
import type { ErasureObstacle } from "../../contract/page-erasure.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { KnownFile } from "../history/file-history.ts";
import { type Erasure, erasureKey, fileKey, type Rewrite } from "./erasure-store.ts";
import {
  addCopy,
  copyOf,
  hasLongerVersion,
  isChangeable,
  type StepParts,
  settleRewrite,
  takeDownOriginal,
} from "./file-steps.ts";
import type { FileWithPages } from "./page-files.ts";

export interface PassParts extends StepParts {
  /** The archive files that crawls are writing, or have not handed over yet. */
  readonly unstoredFiles: () => Promise<readonly { readonly path: string; readonly size: number }[]>;
  readonly logger: Pick<Logger, "warn">;
}

/** Maps the key of each incomplete erasure to its obstacles. An empty list means that only another pass is needed. */
export type Findings = Map<string, readonly ErasureObstacle[]>;

type Found = FileWithPages<Erasure>;

/** How long a failed rewrite waits for its next attempt. The pause is long, because each attempt reads the whole file. */
const RETRY_MS = 10 * 60_000;

export class ErasurePass {
  readonly #parts: PassParts;
  /** How far the search has come: the files up to `sequence` were searched for the erasures with these `keys`. */
  #searched = { keys: "", sequence: 0 };
  /** The files that have an erased page, and below, the failed rewrites. Both maps use `fileKey`. */
  readonly #found = new Map<string, Found>();
  readonly #failures = new Map<string, { readonly obstacle: ErasureObstacle; readonly untilMs: number }>();
  /** Maps an erasure's key to the file of a crawl, not stored yet, in which its page was seen. */
  readonly #inCrawl = new Map<string, string>();
  /** The rewrites for which this process has found nothing left to do. */
  readonly #finished = new WeakSet<Rewrite>();

  constructor(parts: PassParts) {
    this.#parts = parts;
  }

  retryFailures(): void {
    this.#failures.clear();
  }

  async run(active: readonly Erasure[], signal: AbortSignal): Promise<Findings> {
    await this.#settle(signal);
    await this.#search(active, signal);
    // All copies are made before any original is taken down, so that one backup covers all of them.
    const refused = await this.#eachOwn((...file) => this.#copy(...file, signal), signal);
    await this.#search(active, signal);
    const waiting = await this.#eachOwn(
      async (file, erasures) => refused.get(fileKey(file)) ?? this.#takeDown(file, erasures, signal),
      signal,
    );
    const findings = await this.#settle(signal);
    await this.#addFiles(findings, waiting, signal);
    const finishing = active.filter((one) => one.completedAt === undefined && !findings.has(erasureKey(one)));
    if (finishing.length === 0) return findings;
    for (const one of await this.#inCrawls(finishing, signal)) note(findings, erasureKey(one), [{ kind: "crawl" }]);
    // A crawl may have handed its file over since the last search.
    await this.#search(active, signal);
    await this.#addFiles(findings, waiting, signal);
    return findings;
  }

  async #search(active: readonly Erasure[], signal: AbortSignal): Promise<void> {
    const { pageFiles } = this.#parts.services;
    const keys = active.map(erasureKey).join();
    if (keys !== this.#searched.keys) {
      this.#searched = { keys: "", sequence: 0 };
      this.#found.clear();
      for (const [name, own] of Map.groupBy(active, ({ collection }) => collection))
        for (const file of await pageFiles.freed(name, own, signal)) this.#found.set(fileKey(file), file);
    }
    if (active.length === 0) return;
    const { files, sequence } = await pageFiles.search(active, { after: this.#searched.sequence }, signal);
    for (const file of files) this.#found.set(fileKey(file), file);
    this.#searched = { keys, sequence };
  }

  /** The active erasures of the file's own collection whose pages it has, read anew from the store. */
  #ownErasures(file: Found | undefined): readonly Erasure[] {
    const { erasureStore } = this.#parts.services;
    const own = file?.pages.filter((one) => one.collection === file.collection && erasureStore.isActive(one)) ?? [];
    return own.flatMap((one) => erasureStore.get(one) ?? []);
  }

  /** Takes a step for each held file to which an erasure applies. @returns the obstacles by `fileKey` */
  async #eachOwn(
    step: (file: CatalogBlob, erasures: readonly Erasure[]) => Promise<readonly ErasureObstacle[]>,
    signal: AbortSignal,
  ): Promise<Findings> {
    const results: Findings = new Map();
    for (const [key, found] of this.#found) {
      const erasures = this.#ownErasures(found);
      if (erasures.length === 0 || !isChangeable(this.#parts, found.collection)) continue;
      const file = await this.#parts.services.pageFiles.held(found, signal);
      const obstacles = file ? await step(file, erasures).catch((err) => [this.#failed(found, err, signal)]) : [];
      if (obstacles.length > 0) results.set(key, obstacles);
    }
    return results;
  }

  #failed({ collection, hash }: Omit<Found, "pages">, err: unknown, signal: AbortSignal): ErasureObstacle {
    signal.throwIfAborted();
    this.#parts.logger.warn({ err, collection, hash }, "could not erase a page from a file; will retry");
    return { kind: "failed", collection, hash, subject: messageOf(err) };
  }

  async #copy(file: CatalogBlob, erasures: readonly Erasure[], signal: AbortSignal): Promise<ErasureObstacle[]> {
    const { collection, hash, filename: subject } = file;
    if (await hasLongerVersion(this.#parts, file)) return [{ kind: "shorter-version", collection, hash, subject }];
    if ((await copyOf(this.#parts, file, signal)) !== undefined) return [];
    const kind = await this.#parts.services.pageFiles.refusalOf(file);
    if (kind !== undefined) return [{ kind, collection, hash, subject }];
    const failure = this.#failures.get(fileKey(file));
    if (failure !== undefined && performance.now() < failure.untilMs) return [failure.obstacle];
    try {
      await addCopy(this.#parts, file, erasures, signal);
      return [];
    } catch (error) {
      const obstacle = this.#failed(file, error, signal);
      this.#failures.set(fileKey(file), { obstacle, untilMs: performance.now() + RETRY_MS });
      return [obstacle];
    }
  }

  async #takeDown(original: CatalogBlob, erasures: readonly Erasure[], signal: AbortSignal) {
    const copy = await copyOf(this.#parts, original, signal);
    if (copy === undefined) return [];
    // If the copy has the page of a later erasure, holders that are no custodians do not get it. So the original stays
    // until that copy has been rewritten too.
    if (copy !== "empty" && this.#ownErasures(this.#found.get(fileKey(copy))).length > 0) return [];
    // A file that is itself a copy stays as long as its own original does, because it is needed again if the later erasure
    // is ended.
    const { erasureStore, pageFiles } = this.#parts.services;
    for (const file of this.#found.values()) {
      const isOrigin = file.collection === original.collection && erasureStore.isCopyOf(file, original.hash);
      if (isOrigin && this.#ownErasures(file).length > 0 && (await pageFiles.held(file, signal))) return [];
    }
    return takeDownOriginal(this.#parts, { original, copy }, erasures, signal);
  }

  async #settle(signal: AbortSignal): Promise<Findings> {
    const { erasureStore, collectionList } = this.#parts.services;
    const findings: Findings = new Map();
    for (const rewrite of erasureStore.allRewrites().filter((one) => !this.#finished.has(one))) {
      const { collection } = rewrite;
      if (!collectionList.own().some(({ name }) => name === collection)) continue;
      const left = await settleRewrite(this.#parts, rewrite, signal).catch((err) => this.#failed(rewrite, err, signal));
      if (left === "finished") this.#finished.add(rewrite);
      else if (left) for (const id of rewrite.erasures) note(findings, erasureKey({ collection, id }), [left]);
    }
    return findings;
  }

  /** Adds to `findings` each file that still has an erased page. @param waiting - the obstacles of files, by `fileKey` */
  async #addFiles(findings: Findings, waiting: Findings, signal: AbortSignal): Promise<void> {
    for (const [key, { collection, hash, filename: subject, pages }] of this.#found) {
      const state = await this.#parts.services.history.state({ collection, hash }, signal);
      const remaining = pages.filter((one) => state.hasBytes || (state.isShown && one.collection === collection));
      if (remaining.length === 0) this.#found.delete(key);
      for (const erasure of remaining) {
        const kind = this.#placeOf(state, erasure);
        note(findings, erasureKey(erasure), kind ? [{ kind, collection, hash, subject }] : (waiting.get(key) ?? []));
      }
    }
  }

  /**
   * Says where a file lies that the erasure cannot change, such as in a mirror or the trash.
   *
   * @returns `undefined` if the erasure can rewrite the file
   */
  #placeOf({ collection, isHeld, hasBytes }: KnownFile, erasure: Erasure): ErasureObstacle["kind"] | undefined {
    const { collectionList } = this.#parts.services;
    if (collectionList.all().some(({ name, mirror }) => name === collection && mirror !== undefined)) return "mirror";
    if (!hasBytes) return "freed";
    if (!isHeld || collectionList.lifecycleOf(collection).is === "trashed") return "trash";
    if (collection !== erasure.collection) return "other-collection";
    return isChangeable(this.#parts, collection) ? undefined : "closed";
  }

  async #inCrawls(erasures: readonly Erasure[], signal: AbortSignal): Promise<readonly Erasure[]> {
    const files = await this.#parts.unstoredFiles();
    const isSeen = (one: Erasure) => files.some(({ path }) => path === this.#inCrawl.get(erasureKey(one)));
    for (const file of files) {
      const unseen = erasures.filter((one) => !isSeen(one));
      if (unseen.length === 0) break;
      // A file that cannot be read, as after a rename, is assumed to have the pages until the next pass.
      const found = await this.#parts.services.pageFiles.read(file, unseen, signal).catch(() => unseen);
      for (const one of found) this.#inCrawl.set(erasureKey(one), file.path);
    }
    return erasures.filter(isSeen);
  }
}

function note(findings: Findings, key: string, obstacles: readonly ErasureObstacle[]): void {
  const known = findings.get(key) ?? [];
  const isSame = (a: ErasureObstacle, b: ErasureObstacle) =>
    a.kind === b.kind && a.hash === b.hash && a.collection === b.collection && a.subject === b.subject;
  findings.set(key, [...known, ...obstacles.filter((one) => !known.some((other) => isSame(one, other)))]);
}
