/**
 * Keeps the copies of each source within what it allows: at each run of a policy, when the source announces a change, and
 * periodically, because copies outlive their policy.
 */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { type SourceName, sourceKey, sourceNamed } from "../../../archive/copies/copy-sources.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { HolderReport } from "../../../protocol/copy-sources.ts";
import { SourceCheck, type SourceCheckParts } from "./source-check.ts";
import { type Arrival, termsWith } from "./source-terms.ts";
import type { Waiting, WithheldFiles } from "./withheld-files.ts";

export interface SourceFollowerParts extends SourceCheckParts {
  readonly archive: SourceCheckParts["archive"] & Pick<ArchiveServices, "collectionList">;
  readonly files: WithheldFiles;
  readonly logger: Pick<Logger, "error">;
  readonly monotonicMs: () => number;
}

interface Followed {
  readonly check: SourceCheck;
  /** The transfers that are running, and when the last one ended. */
  transfers: number;
  transferredMs: number;
  /** When the last check began, and how long it took. */
  checkedMs: number;
  tookMs: number;
  failures: ReadonlyMap<string, unknown>;
  /** The relays that were asked in the last minutes, and have given no reason to ask again. */
  readonly asked: Map<string, number>;
  waiting?: Waiting;
  reported?: HolderReport;
}

/** The key that finds the sources without an entry, such as those of the copies that an earlier release has made. */
const ALL = "*";
const BATCH_MS = 200;
/** A source that changes all the time takes at most this share of the time. */
const BUSY_SHARE = 0.2;
/** A transfer that keeps failing must not add and remove its source each time. */
const KEEP_MS = 2 * 3_600_000;
/** The runs at all relays of a source share a check of this age. */
const FRESH_MS = 10_000;
const RELAY_MS = 5 * 60_000;
const COUNT_MS_PER_NOTE = 10;

export class SourceFollower {
  readonly #parts: SourceFollowerParts;
  readonly #followed = new Map<string, Followed>();
  readonly queue = new ReconcileQueue({
    keys: () => [ALL, ...this.#sources.all().map(sourceKey)],
    reconcile: (key, signal) => (key === ALL ? this.#findSources(signal) : this.#follow(sourceNamed(key), signal)),
    onError: (err, key) => this.#parts.logger.error({ err, key }, "could not follow the source of copies; will retry"),
  });
  /** Notices what administrators do with hidden files and pages, without asking the source. */
  readonly counts = new ReconcileQueue({
    keys: () => [],
    reconcile: async (key, signal) => {
      using _turn = await this.queue.turn(key, signal);
      await this.count(sourceNamed(key), signal);
      return undefined;
    },
    onError: (err, key) => this.#parts.logger.error({ err, key }, "could not count withheld copies; will retry"),
  });

  constructor(parts: SourceFollowerParts) {
    this.#parts = parts;
  }

  get #sources() {
    return this.#parts.archive.policyCopies.sources;
  }

  /** As of the last count. */
  waitingOf(name: SourceName): Waiting | undefined {
    return this.#followed.get(sourceKey(name))?.waiting;
  }

  /** Checks the copies that a peer has delivered into a collection. @throws {StorageError}; its failure to answer */
  async follow(collection: string, peer: string, signal: AbortSignal): Promise<void> {
    for (const name of this.#informedBy(peer).filter((one) => one.collection === collection)) {
      const { asked, check, checkedMs } = this.#of(name);
      const isNeeded = [name.source, ...check.relays].some((id) => this.#parts.archive.edits.presentId(id) === peer);
      if (!isNeeded && this.#parts.monotonicMs() - checkedMs < FRESH_MS) continue;
      asked.delete(peer);
      await this.queue.run(sourceKey(name), signal);
      const { failures } = this.#of(name);
      if (failures.has(peer)) throw failures.get(peer);
    }
  }

  /** @param remote - the peer's name for the collection; absent: all */
  peerChanged(peer: string, remote?: string): void {
    for (const one of this.#informedBy(peer)) {
      if (remote !== undefined && ![one.collection, one.remote].includes(remote)) continue;
      this.#of(one).asked.delete(peer);
      this.#soon(one);
    }
  }

  /** @param collection - whose rules have changed */
  rulesChanged(collection: string): void {
    this.queue.add(ALL, BATCH_MS);
    for (const one of this.#sources.in(collection)) this.#soon(one);
  }

  journalChanged(): void {
    for (const [key, { waiting }] of this.#followed)
      if (waiting !== undefined && waiting.notes > 0)
        this.counts.add(key, BATCH_MS + waiting.notes * COUNT_MS_PER_NOTE);
  }

  /** Stores the source before any of its files. Dispose of the result when they are stored. @throws {StorageError} */
  async arriving(arrival: Arrival): Promise<Disposable> {
    const { archive, monotonicMs } = this.#parts;
    const followed = this.#of(arrival);
    using running = new DisposableStack();
    followed.transfers += 1;
    running.defer(() => {
      followed.transfers -= 1;
      followed.transferredMs = monotonicMs();
      followed.asked.delete(arrival.peer);
      this.#soon(arrival);
    });
    const isDirect = archive.edits.presentId(arrival.source) === arrival.peer;
    const isNew = this.#sources.get(arrival) === undefined;
    const hasFiles = isNew && (await archive.policyCopies.copiesOf({ ...arrival, after: 0, limit: 1 })).length > 0;
    const before = hasFiles ? archive.policyCopies.termsOf(arrival) : undefined;
    await this.#sources.update(arrival, (stored) => termsWith(stored ?? before, arrival, isDirect));
    // Otherwise the collection would be closed to the source's partners until they are known.
    if (isNew && arrival.isRestricted) await this.queue.run(sourceKey(arrival)).catch(() => undefined);
    await this.#sources.update(arrival, (terms) => terms && { ...terms, isShown: true });
    return running.move();
  }

  /** Call it in the turn of the source. @throws {StorageError} */
  async count(name: SourceName, signal: AbortSignal): Promise<Waiting> {
    const followed = this.#of(name);
    const waiting = await this.#parts.files.count(name, signal);
    if (!isDeepStrictEqual(waiting, followed.waiting ?? waiting)) this.#soon(name);
    followed.waiting = waiting;
    return waiting;
  }

  #informedBy(peer: string) {
    const { presentId } = this.#parts.archive.edits;
    return this.#sources
      .all()
      .filter(({ source, relays = [] }) => [source, ...relays].some((id) => presentId(id) === peer));
  }

  #soon(name: SourceName): void {
    this.queue.add(sourceKey(name), Math.max(BATCH_MS, this.#of(name).tookMs / BUSY_SHARE));
  }

  #of({ collection, source }: SourceName): Followed {
    return this.#followed.getOrInsertComputed(sourceKey({ collection, source }), () => ({
      check: new SourceCheck({ collection, source }, this.#parts),
      ...{
        transfers: 0,
        transferredMs: Number.NEGATIVE_INFINITY,
        checkedMs: Number.NEGATIVE_INFINITY,
        tookMs: 0,
        failures: new Map(),
        asked: new Map(),
      },
    }));
  }

  async #findSources(signal: AbortSignal): Promise<Requeue> {
    const { collectionList, policyCopies } = this.#parts.archive;
    for (const { name: collection } of collectionList.own()) {
      // A collection that is closed for now does not tell under which level its copies arrived.
      if (collectionList.isInDoubt(collection)) continue;
      for (const source of await policyCopies.sourcesIn(collection, signal)) {
        const name = { collection, source };
        if (this.#sources.get(name) !== undefined || !(await this.#hasShown(name, signal))) continue;
        await this.#sources.update(name, () => policyCopies.termsOf(name));
        this.queue.schedule(sourceKey(name));
      }
    }
    return undefined;
  }

  async #follow(name: SourceName, signal: AbortSignal): Promise<Requeue> {
    const { archive, monotonicMs } = this.#parts;
    const declared = this.#declared(name.collection);
    if (this.#sources.get(name) === undefined) return undefined;
    if (declared === undefined) {
      if (archive.collectionList.isErased(name.collection)) await this.#sources.update(name, () => undefined);
      return undefined;
    }
    const followed = this.#of(name);
    const beganMs = monotonicMs();
    followed.checkedMs = beganMs;
    const isDue = (relay: string): boolean => {
      if (beganMs - (followed.asked.get(relay) ?? Number.NEGATIVE_INFINITY) < RELAY_MS) return false;
      followed.asked.set(relay, beganMs);
      return true;
    };
    followed.failures = await followed.check.run(declared, isDue, signal);
    followed.tookMs = followed.failures.size > 0 ? 0 : monotonicMs() - beganMs;
    followed.waiting = await this.#parts.files.count(name, signal);
    await this.#noteShown(name, followed, signal);
    await this.#report(name, followed, signal);
    return undefined;
  }

  /** `undefined` for a collection that is deleted, undeclared, or has become a mirror, whose owner decides. */
  #declared(collection: string): CollectionConfig | undefined {
    const { collectionList } = this.#parts.archive;
    const entry = collectionList.own().find(({ name }) => name === collection);
    return entry && collectionList.asWritten(entry);
  }

  /** A source limits the collection only while that has files of it. */
  async #noteShown(name: SourceName, followed: Followed, signal: AbortSignal): Promise<void> {
    const { transferredMs, waiting } = followed;
    const isShown = await this.#hasShown(name, signal);
    const isUnused = waiting?.notes === 0 && this.#parts.monotonicMs() - transferredMs > KEEP_MS;
    await this.#sources.update(name, (terms) => {
      if (terms === undefined || isShown) return terms && { ...terms, isShown };
      if (followed.transfers > 0 || followed.transferredMs !== transferredMs) return terms;
      // The entry stays, so that those who have copied files from here still learn that they are withheld.
      return isUnused || waiting?.notes !== 0 ? { ...terms, isShown } : terms;
    });
  }

  /** A file that a user has moved to the trash counts, because it can be restored at any time. */
  async #hasShown(name: SourceName, signal: AbortSignal): Promise<boolean> {
    const { policyCopies, history } = this.#parts.archive;
    if ((await policyCopies.copiesOf({ ...name, after: 0, limit: 1 }, signal)).length > 0) return true;
    for (let after = 0; ;) {
      const page = await policyCopies.trashedOf({ ...name, after, limit: 1_000 }, signal);
      if (page.length === 0) return false;
      const hashes = page.map(({ hash }) => hash);
      const states = await history.states(name.collection, hashes, signal);
      if (states.values().some(({ withdrawal }) => withdrawal?.by !== "owner")) return true;
      after = page.at(-1)?.sequence ?? after;
    }
  }

  async #report(name: SourceName, followed: Followed, signal: AbortSignal): Promise<void> {
    const { check, waiting } = followed;
    if (check.applied === undefined || waiting === undefined) return;
    const report = {
      applied: check.applied,
      overruled: waiting.isOverruled,
      widened: this.#sources.get(name)?.isOverruled === true,
      keeps: waiting.keeps || check.keepsErasedPages,
    };
    if (isDeepStrictEqual(report, followed.reported)) return;
    // The next check repeats it.
    await check.report(report, signal).then(
      () => Object.assign(followed, { reported: report }),
      () => undefined,
    );
  }
}
