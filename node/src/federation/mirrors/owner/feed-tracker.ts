/**
 * Finds what the feed of one collection lacks. The first pass compares everything; later ones read only new files and
 * changed edits. A tracker whose entries were not stored must be discarded.
 */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { latestVersions } from "../../../archive/withdrawals/replacements.ts";
import type { LeftToPeers } from "../../../archive/withdrawals/withheld.ts";
import {
  type CollectionChange,
  type FeedEntry,
  fileLists,
  isReversal,
  reversalOf,
} from "../../../protocol/collection-feed.ts";
import type { FeedState } from "../records/feed-state.ts";
import { changeOfEdit, editOfChange, PUBLISHED_KINDS } from "./change-edits.ts";

export interface TrackerParts {
  readonly services: Pick<ArchiveServices, "edits" | "holdings" | "withdrawals">;
  /** A copy that was freed is withdrawn only here. It stays a file of the collection. */
  readonly leftToPeers: LeftToPeers;
}

const HASH_BYTES = 32;
/** The inventory omits damaged files, and a repair does not move them to its end. */
const RESCAN_MS = 6 * 3_600_000;

export class FeedTracker {
  readonly #parts: TrackerParts;
  readonly #collection: string;
  /** By the kind and key of the edit. */
  readonly #published = new Map<string, CollectionChange>();
  readonly #changed = new Map<string, { readonly kind: string; readonly key: string }>();
  #cursor = { epoch: "", after: 0, startedMs: performance.now() };
  readonly #freed = new Set<string>();
  #withdrawnFiles = 0;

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
    const last = await this.#revokedFreeings(signal);
    let hasGone = last.length > 0;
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
        const shorter = hasGone ? await this.#takenDownStarts(feed, signal) : [];
        return yield [...last, ...entries, ...shorter, ...this.#editEntries()];
      }
    }
  }

  #restart(epoch: string): void {
    this.#cursor = { epoch, after: 0, startedMs: performance.now() };
  }

  async #fileEntries(feed: FeedState, held: readonly string[], gone: readonly string[]): Promise<FeedEntry[]> {
    const freed = gone.length === 0 ? new Set<string>() : await this.#parts.leftToPeers(this.#collection, gone);
    for (const file of freed) this.#freed.add(file);
    // A withdrawn file counts as freed once an administrator has asked to get it back from the mirrors.
    const present = [...held, ...freed];
    const replaced =
      gone.length === 0 ? undefined : await this.#parts.services.withdrawals.replacementsIn(this.#collection);
    const removal = (file: string): CollectionChange | readonly [] => {
      const by = replaced?.get(file);
      if (by === undefined) return withdrawal(file, true);
      return feed.replacements.get(file) === by ? [] : { type: "file-replacement", file, by };
    };
    return [
      ...fileLists(present.filter((file) => !feed.isListed(file))),
      ...present.flatMap((file) => (feed.isGone(file) ? withdrawal(file, false) : [])),
      ...gone.flatMap((file) => (freed.has(file) || feed.isWithdrawn(file) ? [] : removal(file))),
    ];
  }

  /** Holders may still show a replaced file, so it is withdrawn together with any longer version. */
  async #takenDownStarts(feed: FeedState, signal: AbortSignal): Promise<readonly FeedEntry[]> {
    const { services, leftToPeers } = this.#parts;
    const own = await services.withdrawals.replacementsIn(this.#collection);
    // The journal of a collection that was rebuilt from its mirrors lacks earlier replacements.
    const replacements = new Map([...feed.replacements, ...own]);
    const longer = [...replacements.values()].filter((file) => !own.has(file));
    if (longer.length === 0) return [];
    const gone = [...(await services.holdings.withdrawnOf(this.#collection, longer, signal))];
    const freed = await leftToPeers(this.#collection, gone);
    const takenDown = new Set(gone.filter((file) => !freed.has(file)));
    for (const file of takenDown) replacements.delete(file);
    const starts = [...latestVersions(replacements, replacements.keys())].flatMap(([file, latest]) =>
      takenDown.has(latest) && !feed.isWithdrawn(file) ? file : [],
    );
    const held = await services.holdings.heldOf(this.#collection, starts, signal);
    return starts.flatMap((file) => (held.has(file) ? [] : withdrawal(file, true)));
  }

  /** Withdrawing a freed copy for good adds nothing to the inventory. */
  async #revokedFreeings(signal: AbortSignal): Promise<readonly FeedEntry[]> {
    const { services, leftToPeers } = this.#parts;
    const { files } = services.withdrawals.countsIn(this.#collection);
    const isUnchanged = files === this.#withdrawnFiles;
    this.#withdrawnFiles = files;
    if (isUnchanged || this.#freed.size === 0) return [];
    const gone = [...(await services.holdings.withdrawnOf(this.#collection, [...this.#freed], signal))];
    const freed = await leftToPeers(this.#collection, gone);
    this.#freed.clear();
    for (const file of freed) this.#freed.add(file);
    return gone.flatMap((file) => (freed.has(file) ? [] : withdrawal(file, true)));
  }

  #editEntries(): readonly CollectionChange[] {
    const changes = [...this.#changed].flatMap(([id, { kind, key }]) => {
      const before = this.#published.get(id);
      const edit = this.#parts.services.edits.cached(kind).get(key);
      const found = edit && changeOfEdit(edit);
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

const withdrawal = (file: string, withdrawn: boolean) => ({ type: "file-withdrawal", file, withdrawn }) as const;

function hashesIn(ids: Uint8Array): readonly string[] {
  const bytes = Buffer.from(ids.buffer, ids.byteOffset, ids.byteLength);
  return Array.from({ length: bytes.length / HASH_BYTES }, (_, at) =>
    bytes.toString("hex", at * HASH_BYTES, (at + 1) * HASH_BYTES),
  );
}
