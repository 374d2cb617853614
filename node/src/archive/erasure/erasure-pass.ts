/**
 * One round of work, called a pass, on all erasures. An erasure removes a page from the stored files: it replaces each file
 * that has the page by a copy without it. A pass finds these files, takes the next step for each (write the copy, or take down
 * the original), and reports what is left. Passes never overlap, so two erasures never rewrite one file at the same time. After
 * a start of the node, the first pass looks for the pages again.
 */
import { messageOf } from "../../contract/coded-error.ts";
import type { ErasureObstacle } from "../../model/takedowns/page-erasure.ts";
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
  takeDownUnstored,
} from "./file-steps.ts";
import type { FileWithPages } from "./page-files.ts";
import { TextWaits, type TextWaitsParts } from "./text-waits.ts";

export interface PassParts extends StepParts, Omit<TextWaitsParts, "services"> {
  readonly services: StepParts["services"] & TextWaitsParts["services"];
  /** Lists the archive files that are not in a collection yet, mainly those that crawls are still writing or have just closed. */
  readonly unstoredFiles: () => Promise<readonly { readonly path: string; readonly size: number }[]>;
  /** Why the object store may have files that are not in the archive. The catalog cannot tell whether they have a page. */
  readonly leftInObjectStore: (
    signal: AbortSignal,
  ) => Promise<"unmerged" | "unknown-files" | "inherited-deletions" | "deletions" | undefined>;
  /** The volumes of other members that have not applied the takedowns. */
  readonly otherVolumes?: () => Promise<readonly ErasureObstacle[]>;
  readonly logger: Pick<Logger, "warn">;
}

/**
 * Maps each incomplete erasure, by its `erasureKey`, to its obstacles: the reasons why it is not complete. An empty list means
 * that nothing is in the way, and the next pass (round of work) continues the erasure.
 */
export type Findings = Map<string, readonly ErasureObstacle[]>;

interface Found extends FileWithPages<Erasure> {
  /** Those of `pages` that may not change the file, because their request did not cover the attached records in it. */
  readonly unconfirmed?: readonly Erasure[];
}

/** How long a failed rewrite waits for its next attempt. The pause is long, because each attempt reads the whole file. */
const RETRY_MS = 10 * 60_000;
/** How many files with orphans an erasure names at a time. */
const MAX_UNATTRIBUTED = 100;

export class ErasurePass {
  readonly #parts: PassParts;
  /**
   * How far the search for files with erased pages has come: all files up to the commit number `sequence` were searched for the
   * erasures in `keys` (their `erasureKey`s and extents, joined). When the set of erasures changes, the search starts again.
   */
  #searched = { keys: "", sequence: 0 };
  /**
   * The files in which the search has found a page that is being erased, by `fileKey`. `#failures` has the same keys, and holds
   * the error of each file that could not be rewritten, with the time of its next attempt.
   */
  readonly #found = new Map<string, Found>();
  readonly #failures = new Map<string, { readonly obstacle: ErasureObstacle; readonly untilMs: number }>();
  /**
   * Maps an `erasureKey` to the path of a file that a crawl has not stored yet, and in which the erasure's page was seen. This
   * saves reading that file again in every pass.
   */
  readonly #inCrawl = new Map<string, string>();
  /**
   * The rewrites (replacements of a file by a copy without the erased pages) for which this process has found nothing left to
   * do. Later passes skip them.
   */
  readonly #finished = new WeakSet<Rewrite>();
  readonly #textWaits: TextWaits;

  constructor(parts: PassParts) {
    this.#parts = parts;
    this.#textWaits = new TextWaits(parts);
  }

  retryFailures(): void {
    this.#failures.clear();
    this.#parts.services.pageFiles.unread.retryFailures();
  }

  async run(active: readonly Erasure[], signal: AbortSignal): Promise<Findings> {
    // Also first, because the search can miss a file that is merged or imported during this pass.
    const before = await this.#parts.leftInObjectStore(signal);
    const findings = await this.#work(active, signal);
    // Last, because a file with the page may have been deleted during this pass.
    const after = await this.#parts.leftInObjectStore(signal);
    const unseen = [after, before].find((kind) => kind === "unmerged" || kind === "unknown-files");
    const others = active.filter((one) => !findings.has(erasureKey(one)));
    for (const one of active) if (findings.has(erasureKey(one))) this.#textWaits.restart(one);
    for (const one of others) {
      // Files that the archive has never seen may have arrived after an erasure was complete.
      const isDeleting = after === "inherited-deletions" || (after === "deletions" && one.completedAt === undefined);
      const kind = unseen ?? (isDeleting ? "deletions" : undefined);
      if (kind !== undefined) note(findings, erasureKey(one), [{ kind }]);
    }
    await this.#addLastWaits(findings, others, signal);
    return findings;
  }

  /** The text comes last, because each check of it may rewrite a database. */
  async #addLastWaits(findings: Findings, active: readonly Erasure[], signal: AbortSignal): Promise<void> {
    const finishing = finishingOf(active, findings);
    const volumes = finishing.length === 0 ? [] : ((await this.#parts.otherVolumes?.()) ?? []);
    if (volumes.length > 0) for (const one of finishing) note(findings, erasureKey(one), volumes);
    for (const one of active.filter((erasure) => !findings.has(erasureKey(erasure)))) {
      const left = await this.#textWaits.obstacles(one, signal);
      if (left.length > 0) note(findings, erasureKey(one), left);
    }
  }

  async #work(active: readonly Erasure[], signal: AbortSignal): Promise<Findings> {
    await this.#settle(signal);
    const unread = new Map<string, readonly ErasureObstacle[]>();
    for (const name of new Set(active.map(({ collection }) => collection)))
      unread.set(name, await this.#parts.services.pageFiles.unread.readSome(name, signal));
    await this.#search(active, signal);
    const ofTrials = await this.#rewriteTrials(signal);
    // The copies without the erased pages are made for all files before any original is taken down, so that one backup can
    // contain all of the copies.
    const refused = await this.#eachOwn((...file) => this.#copy(...file, signal), signal);
    await this.#search(active, signal);
    const waiting = await this.#eachOwn(
      async (file, erasures) => refused.get(fileKey(file)) ?? this.#takeDown(file, erasures, signal),
      signal,
    );
    for (const [key, obstacles] of ofTrials) waiting.set(key, obstacles);
    const findings = await this.#settle(signal);
    await this.#addFiles(findings, waiting, signal);
    for (const one of active) {
      const left = unread.get(one.collection) ?? [];
      if (left.length > 0) note(findings, erasureKey(one), left);
      await this.#addUnattributed(findings, one, signal);
    }
    const finishing = finishingOf(active, findings);
    if (finishing.length === 0) return findings;
    for (const one of await this.#inCrawls(finishing, signal)) note(findings, erasureKey(one), [{ kind: "crawl" }]);
    // A crawl may have stored its file in a collection since the last search. Neither that search nor the check of the crawls'
    // unstored files has then seen the file, so the stored files are searched once more.
    await this.#search(active, signal);
    await this.#addFiles(findings, waiting, signal);
    return findings;
  }

  async #search(active: readonly Erasure[], signal: AbortSignal): Promise<void> {
    const { pageFiles } = this.#parts.services;
    const keys = active.map((one) => `${erasureKey(one)} ${one.withAttached} ${one.needsConfirmation}`).join();
    if (keys !== this.#searched.keys) {
      this.#searched = { keys: "", sequence: 0 };
      this.#found.clear();
      for (const [name, own] of Map.groupBy(active, ({ collection }) => collection)) {
        await pageFiles.attachOrphans(name, signal);
        for (const file of await pageFiles.freed(name, own, signal)) this.#found.set(fileKey(file), file);
      }
    }
    if (active.length === 0) return;
    const { files, sequence } = await pageFiles.search(active, { after: this.#searched.sequence }, signal);
    for (const file of files) this.#found.set(fileKey(file), await this.#withUnconfirmed(file, signal));
    for (const [name, own] of Map.groupBy(active, ({ collection }) => collection)) {
      await pageFiles.attachOrphans(name, signal);
      for (const erasure of own) await this.#addAttached(erasure, signal);
    }
    this.#searched = { keys, sequence };
  }

  async #addAttached(erasure: Erasure, signal: AbortSignal): Promise<void> {
    const { pageFiles, history } = this.#parts.services;
    for (const file of await pageFiles.withAttached(erasure, signal)) {
      const found = this.#found.get(fileKey(file));
      if (found?.pages.some((one) => erasureKey(one) === erasureKey(erasure))) continue;
      if (!(await history.state(file, signal)).hasBytes) continue;
      const filename = found?.filename ?? (await pageFiles.held(file, signal))?.filename;
      const pages = [...(found?.pages ?? []), erasure];
      this.#found.set(fileKey(file), await this.#withUnconfirmed({ ...file, filename, pages }, signal));
    }
  }

  async #addUnattributed(findings: Findings, erasure: Erasure, signal: AbortSignal): Promise<void> {
    const { pageFiles, erasureStore } = this.#parts.services;
    const { collection, reviewed = [] } = erasure;
    const rewrites = erasureStore.rewrites().filter((one) => one.collection === collection);
    const obstacles = (await pageFiles.unattributed(erasure, rewrites, signal))
      .filter(({ hash }) => !reviewed.includes(hash))
      .map(({ hash, filename: subject }) => ({ kind: "unattributed", collection, hash, subject }) as const);
    if (obstacles.length > 0) note(findings, erasureKey(erasure), obstacles.slice(0, MAX_UNATTRIBUTED));
  }

  async #withUnconfirmed(file: Found, signal: AbortSignal): Promise<Found> {
    const unconfirmed: Erasure[] = [];
    for (const one of file.pages.filter(({ withAttached }) => !withAttached))
      if (await this.#parts.services.pageFiles.hasAttached(file, one, signal)) unconfirmed.push(one);
    return { ...file, unconfirmed };
  }

  /**
   * The erasures that must rewrite this file: they are still in force, belong to the file's collection, and the file has their
   * page. They are read again from the store, because they may have changed since the file was found.
   */
  #ownErasures(file: Found | undefined): readonly Erasure[] {
    const { erasureStore } = this.#parts.services;
    const own = file?.pages.filter((one) => one.collection === file.collection && erasureStore.isActive(one)) ?? [];
    const stored = own.filter((one) => !file?.unconfirmed?.includes(one)).flatMap((one) => erasureStore.get(one) ?? []);
    return stored.filter(({ needsConfirmation }) => !needsConfirmation);
  }

  /**
   * Calls `step` for each file that the search has found, if its collection still has it, may be changed, and has an erasure in
   * force for one of the file's pages.
   *
   * @returns by `fileKey`, the reasons why a file cannot proceed: those that `step` returned, or the error that it threw
   */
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

  /** Trials have no holders, so their files are replaced in one step. @returns the failures, by `fileKey` */
  async #rewriteTrials(signal: AbortSignal): Promise<Findings> {
    const { trials } = this.#parts.services;
    const failures: Findings = new Map();
    for (const [id, files] of Map.groupBy(this.#found.values(), ({ collection }) => collection)) {
      const parent = trials.get(id)?.collection;
      const own = files.filter(({ pages }) => pages.some((one) => one.collection === parent && !one.needsConfirmation));
      if (parent === undefined || own.length === 0) continue;
      await trials.erasePages(id, signal).catch((err: unknown) => {
        for (const file of own)
          failures.set(fileKey(file), [this.#failed({ ...file, collection: parent }, err, signal)]);
      });
    }
    return failures;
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
    // Any file can reuse the id of another page's record, and only reading the whole collection would show that.
    for (const erasure of erasures.filter(({ confirmed }) => !confirmed?.includes(hash)))
      if (await this.#parts.services.pageFiles.hasOrphansOf(file, erasure, signal))
        return [{ kind: "unconfirmed", collection, hash, subject }];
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
    // The rewritten copy may still have a page that another erasure removes. That page is hidden, and files with hidden
    // captures go only to custodians, so the other holders do not get this copy. The original therefore stays until the copy
    // has been rewritten too.
    if (copy !== "empty" && this.#ownErasures(this.#found.get(fileKey(copy))).length > 0) return [];
    // Suppose that one erasure has rewritten file A to B, and a later one B to C. B is not taken down while A still waits for
    // its own takedown, because B must replace A after all if the later erasure is cancelled.
    const { erasureStore, pageFiles } = this.#parts.services;
    for (const file of this.#found.values()) {
      const isOrigin = file.collection === original.collection && erasureStore.isCopyOf(file, original.hash);
      if (isOrigin && this.#ownErasures(file).length > 0 && (await pageFiles.held(file, signal))) return [];
    }
    for (const one of erasures) this.#textWaits.restart(one);
    return takeDownOriginal(this.#parts, { original, copy }, erasures, signal);
  }

  async #settle(signal: AbortSignal): Promise<Findings> {
    const { erasureStore, collectionList, trials } = this.#parts.services;
    const isOwn = (name: string) =>
      collectionList.own().some((one) => one.name === name) || isChangeable(this.#parts, name);
    const findings: Findings = new Map();
    for (const rewrite of erasureStore.allRewrites().filter((one) => !this.#finished.has(one))) {
      const collection = trials.parentOf(rewrite.collection);
      if (!isOwn(collection)) continue;
      const failed = (err: unknown) => this.#failed(rewrite, err, signal);
      const waits = await takeDownUnstored(this.#parts, rewrite, signal).catch((err) => [failed(err)]);
      const left = await settleRewrite(this.#parts, rewrite, signal).catch(failed);
      if (left === "finished") this.#finished.add(rewrite);
      const obstacles = left === undefined || left === "finished" ? waits : [...waits, left];
      if (obstacles.length === 0) continue;
      const inParent = obstacles.map((one) => (one.collection === rewrite.collection ? { ...one, collection } : one));
      for (const id of rewrite.erasures) note(findings, erasureKey({ collection, id }), inParent);
    }
    return findings;
  }

  /**
   * Marks an erasure as incomplete in `findings` for each file that still has its page, and adds the reason if there is one.
   * Forgets the files that are gone.
   *
   * @param waiting - by `fileKey`, why a file could not be rewritten or taken down in this pass
   */
  async #addFiles(findings: Findings, waiting: Findings, signal: AbortSignal): Promise<void> {
    for (const [key, { collection, hash, filename: subject, pages, unconfirmed }] of this.#found) {
      const state = await this.#parts.services.history.state({ collection, hash }, signal);
      const remaining = pages.filter((one) => state.hasBytes || (state.isShown && one.collection === collection));
      if (remaining.length === 0) this.#found.delete(key);
      for (const erasure of remaining) {
        const home = this.#parts.services.trials.parentOf(collection);
        const kind = this.#placeOf({ ...state, collection: home }, erasure, unconfirmed);
        note(
          findings,
          erasureKey(erasure),
          kind ? [{ kind, collection: home, hash, subject }] : (waiting.get(key) ?? []),
        );
      }
    }
  }

  /**
   * Says why the erasure may not rewrite a file that has its page: the file is in a mirror, in the trash, in another collection
   * or in a closed one, it was freed, or the erasure or its attached records need a confirmation.
   *
   * @returns `undefined` if none of these applies
   */
  #placeOf(
    { collection, isHeld, hasBytes }: KnownFile,
    erasure: Erasure,
    unconfirmed: readonly Erasure[] = [],
  ): ErasureObstacle["kind"] | undefined {
    const { collectionList } = this.#parts.services;
    if (collectionList.all().some(({ name, mirror }) => name === collection && mirror !== undefined)) return "mirror";
    if (!hasBytes) return "freed";
    if (erasure.needsConfirmation && collection === erasure.collection) return "other-history";
    if (!isHeld || collectionList.lifecycleOf(collection).is === "trashed") return "trash";
    if (collection !== erasure.collection) return "other-collection";
    if (!isChangeable(this.#parts, collection)) return "closed";
    return unconfirmed.includes(erasure) ? "unconfirmed" : undefined;
  }

  async #inCrawls(erasures: readonly Erasure[], signal: AbortSignal): Promise<readonly Erasure[]> {
    const files = await this.#parts.unstoredFiles();
    const isSeen = (one: Erasure) => files.some(({ path }) => path === this.#inCrawl.get(erasureKey(one)));
    for (const file of files) {
      const unseen = erasures.filter((one) => !isSeen(one));
      if (unseen.length === 0) break;
      // If the file cannot be read, for example because the crawl has just renamed it, it is assumed to have the pages. So no
      // erasure is reported as complete by mistake.
      const found = await this.#parts.services.pageFiles.read(file, unseen, signal).catch(() => unseen);
      for (const one of found) this.#inCrawl.set(erasureKey(one), file.path);
    }
    return erasures.filter(isSeen);
  }
}

/** The erasures that become complete in this pass unless something more is found. */
function finishingOf(active: readonly Erasure[], findings: Findings): Erasure[] {
  return active.filter((one) => one.completedAt === undefined && !findings.has(erasureKey(one)));
}

function note(findings: Findings, key: string, obstacles: readonly ErasureObstacle[]): void {
  const known = findings.get(key) ?? [];
  const isSame = (a: ErasureObstacle, b: ErasureObstacle) =>
    a.kind === b.kind && a.hash === b.hash && a.collection === b.collection && a.subject === b.subject;
  findings.set(key, [...known, ...obstacles.filter((one) => !known.some((other) => isSame(one, other)))]);
}
