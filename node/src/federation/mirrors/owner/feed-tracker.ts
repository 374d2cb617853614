/**
 * Finds what the feed of one collection lacks. The first pass compares everything; later ones read only new files and
 * changed edits. A tracker whose entries were not stored must be discarded.
 */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import type { Cause } from "../../../archive/history/file-state.ts";
import { CAUSES } from "../../../archive/history/withdrawal-cause.ts";
import { latestVersions } from "../../../archive/withdrawals/replacements.ts";
import {
  type CollectionChange,
  FEED_LIMITS,
  type FeedCause,
  type FeedEntry,
  type FileWithdrawal,
  fileLists,
  isReversal,
  reversalOf,
  WITHHELD_BY_SOURCE,
} from "../../../protocol/collection-feed.ts";
import type { FeedState } from "../records/feed-state.ts";
import { changeOfEdit, editOfChange, PUBLISHED_KINDS } from "./change-edits.ts";
import { type VariantServices, variantEntries } from "./variant-entries.ts";

export interface TrackerParts {
  readonly services: Pick<
    ArchiveServices,
    "edits" | "history" | "holdings" | "withdrawals" | "erasureStore" | "policyCopies"
  > &
    VariantServices;
}

const FEED_CAUSES: Readonly<Record<Cause, FeedCause | undefined>> = {
  freed: undefined,
  replaced: undefined,
  moved: "deleted",
  trashed: "trashed",
  deleted: "deleted",
  quarantined: "takedown",
  takedown: "takedown",
};

const HASH_BYTES = 32;
/** The inventory omits damaged files, and a repair does not move them to its end. */
const RESCAN_MS = 6 * 3_600_000;

export class FeedTracker {
  readonly #parts: TrackerParts;
  readonly #collection: string;
  /** By the kind and key of the edit. */
  readonly #published = new Map<string, CollectionChange>();
  readonly #changed = new Map<string, { readonly kind: string; readonly key: string }>();
  /** The withdrawals that only accompany another one, and have no edit. The keys are as in `#published`. */
  readonly #variants = new Map<
    string,
    { readonly kind: string; readonly key: string; readonly change: CollectionChange }
  >();
  /** The copies of which a source withholds pages. They count as withdrawn, because holders must not learn the pages. */
  #withheld: ReadonlySet<string> = new Set();
  #cursor = { epoch: "", after: 0, startedMs: performance.now() };

  constructor(parts: TrackerParts, collection: string, feed: FeedState) {
    this.#parts = parts;
    this.#collection = collection;
    for (const change of feed.changes()) {
      const edit = editOfChange(collection, change);
      if (edit === undefined || isReversal(change)) continue;
      this.#published.set(`${edit.kind} ${edit.key}`, change);
      this.touch(edit);
    }
    for (const kind of PUBLISHED_KINDS) for (const edit of parts.services.edits.cached(kind).all()) this.touch(edit);
  }

  touch({ kind, key }: { readonly kind: string; readonly key: string }): void {
    if (key.startsWith(`${this.#collection}/`)) this.#changed.set(`${kind} ${key}`, { kind, key });
  }

  /** Edits come last, so that no file is published without a withdrawal that preceded it. */
  async *entries(feed: FeedState, signal: AbortSignal): AsyncGenerator<readonly FeedEntry[], void, void> {
    const { holdings } = this.#parts.services;
    let hasGone = false;
    const ofSources = await this.#followSources(feed, signal);
    if (performance.now() - this.#cursor.startedMs > RESCAN_MS) this.#restart(this.#cursor.epoch);
    for (;;) {
      const page = await holdings.inventory(this.#collection, this.#cursor.after, signal);
      if (page.epoch !== this.#cursor.epoch && this.#cursor.after > 0) {
        this.#restart(page.epoch);
        continue;
      }
      const entries = await this.#fileEntries(feed, hashesIn(page.ids), page.withdrawn);
      this.#cursor = { ...this.#cursor, epoch: page.epoch, after: page.through };
      hasGone ||= page.withdrawn.length > 0;
      if (page.more) yield entries;
      else {
        const shorter = hasGone ? await this.#withdrawnStarts(feed, signal) : [];
        await this.#findVariants(signal);
        return yield [...ofSources, ...entries, ...shorter, ...this.#editEntries()];
      }
    }
  }

  async #followSources(feed: FeedState, signal: AbortSignal): Promise<readonly FeedEntry[]> {
    const { holdings, policyCopies } = this.#parts.services;
    const withheld = await policyCopies.withWithheldPages(this.#collection, signal);
    // The next pass over all files lists those that are shown again.
    if (!this.#withheld.isSubsetOf(withheld)) this.#restart(this.#cursor.epoch);
    this.#withheld = withheld;
    const held = withheld.size === 0 ? withheld : await holdings.heldOf(this.#collection, [...withheld], signal);
    return [...withheld].flatMap((file): readonly FileWithdrawal[] => {
      if (!held.has(file)) return withdrawalOf(feed, file, "takedown");
      return feed.isWithheldBySource(file)
        ? []
        : [{ type: "file-withdrawal", file, withdrawn: true, cause: WITHHELD_BY_SOURCE }];
    });
  }

  #restart(epoch: string): void {
    this.#cursor = { epoch, after: 0, startedMs: performance.now() };
  }

  async #fileEntries(feed: FeedState, held: readonly string[], gone: readonly string[]): Promise<FeedEntry[]> {
    const states = [...(await this.#parts.services.history.states(this.#collection, gone)).values()];
    // A freed copy stays a file of the collection.
    const present = [...held, ...states.flatMap(({ hash, isShown }) => (isShown ? hash : []))];
    const removals: CollectionChange[] = [];
    for (const state of states) removals.push(...(await this.#removalOf(feed, state)));
    return [
      ...fileLists(present.filter((file) => !feed.isListed(file))),
      ...present
        .filter((file) => feed.isGone(file) && !this.#withheld.has(file))
        .map((file) => ({ type: "file-withdrawal", file, withdrawn: false }) as const),
      ...removals,
    ];
  }

  async #removalOf(feed: FeedState, state: KnownFile): Promise<readonly CollectionChange[]> {
    const { history, erasureStore } = this.#parts.services;
    const { hash: file, withdrawal, cause } = state;
    const by = withdrawal?.successor;
    if (by !== undefined)
      return feed.isWithdrawn(file) || feed.replacements.get(file) === by
        ? []
        : [{ type: "file-replacement", file, by }];
    if (await history.isInReview(state)) return inReview(withdrawalOf(feed, file, cause));
    const isConfirmed = feed.isInReview(file) && withdrawal?.by === "archive";
    const [rewrite] = cause === "takedown" ? erasureStore.chainOf(state) : [];
    const rewritten = rewrite && {
      ...(rewrite.copy && { copy: rewrite.copy }),
      records: rewrite.records,
      pages: rewrite.erasures.slice(0, FEED_LIMITS.files),
    };
    return withdrawalOf(feed, file, cause, isConfirmed || (rewrite !== undefined && !feed.isRewritten(file))).map(
      (change) => ({
        ...change,
        ...(rewritten && { rewritten }),
      }),
    );
  }

  /** Holders may still show a replaced file, so it is withdrawn together with any longer version. */
  async #withdrawnStarts(feed: FeedState, signal: AbortSignal): Promise<readonly FeedEntry[]> {
    const { history, holdings, withdrawals } = this.#parts.services;
    const own = await withdrawals.replacementsIn(this.#collection);
    // The journal of a collection that was rebuilt from its mirrors lacks earlier replacements.
    const withdrawn = [...feed.everReplaced].filter(([file]) => feed.isGone(file));
    const replacements = new Map([...withdrawn, ...own]);
    const longer = await history.states(
      this.#collection,
      [...replacements.values()].filter((file) => !own.has(file)),
      signal,
    );
    for (const { hash, hiddenBy } of longer.values()) if (hiddenBy !== undefined) replacements.delete(hash);
    const starts: FileWithdrawal[] = [];
    for (const [file, latest] of latestVersions(replacements, replacements.keys())) {
      const state = longer.get(latest);
      const isConfirmed = feed.isInReview(file) && state?.withdrawal?.by === "archive";
      if (state && (await history.isInReview(state)))
        starts.push(...inReview(withdrawalOf(feed, file, state?.hiddenBy)));
      else starts.push(...withdrawalOf(feed, file, state?.hiddenBy, isConfirmed));
    }
    const held = await holdings.heldOf(
      this.#collection,
      starts.map(({ file }) => file),
      signal,
    );
    return starts.filter(({ file }) => !held.has(file));
  }

  async #findVariants(signal: AbortSignal): Promise<void> {
    const changes = await variantEntries(this.#parts.services, this.#collection, this.#published.values(), signal);
    for (const former of this.#variants.values()) this.touch(former);
    this.#variants.clear();
    for (const change of changes) {
      const { kind = "", key = "" } = editOfChange(this.#collection, change) ?? {};
      this.#variants.set(`${kind} ${key}`, { kind, key, change });
      this.touch({ kind, key });
    }
  }

  #editEntries(): readonly CollectionChange[] {
    const changes = [...this.#changed].flatMap(([id, { kind, key }]) => {
      const before = this.#published.get(id);
      const edit = this.#parts.services.edits.cached(kind).get(key);
      const found = (edit && changeOfEdit(edit, this.#parts.services.erasureStore)) ?? this.#variants.get(id)?.change;
      // Other spellings of an address have the same tags here, but would be other subjects in the feed.
      const now = found?.type === "page-tags" && before?.type === "page-tags" ? { ...found, url: before.url } : found;
      if (isDeepStrictEqual(now, before)) return [];
      if (now === undefined) this.#published.delete(id);
      else this.#published.set(id, now);
      return now ?? (before === undefined ? [] : reversalOf(before));
    });
    this.#changed.clear();
    return changes;
  }
}

const inReview = (changes: readonly FileWithdrawal[]): FileWithdrawal[] =>
  changes.map((change) => ({ ...change, in_review: true }));

/** A withdrawal is published again only when its cause becomes stricter or this archive's own, or its other members change. */
function withdrawalOf(
  feed: FeedState,
  file: string,
  ownCause: Cause | undefined,
  isChanged = false,
): readonly FileWithdrawal[] {
  const [cause, published] = [ownCause && FEED_CAUSES[ownCause], feed.causeOf(file)];
  if (cause === undefined) return [];
  if (feed.isWithheldBySource(file)) return [{ type: "file-withdrawal", file, withdrawn: true, cause: "takedown" }];
  const isStricter = published === undefined || CAUSES.indexOf(cause) > CAUSES.indexOf(published);
  if (!isStricter && !isChanged) return [];
  return [{ type: "file-withdrawal", file, withdrawn: true, cause: isStricter ? cause : published }];
}

function hashesIn(ids: Uint8Array): readonly string[] {
  const bytes = Buffer.from(ids.buffer, ids.byteOffset, ids.byteLength);
  return Array.from({ length: bytes.length / HASH_BYTES }, (_, at) =>
    bytes.toString("hex", at * HASH_BYTES, (at + 1) * HASH_BYTES),
  );
}
