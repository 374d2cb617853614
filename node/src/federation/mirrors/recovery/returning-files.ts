/** The collections whose files are being copied back from their mirrors. The sync component does the copying. */
import Type, { type Static } from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { CachedEdits, NewEdit } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { Wakeup } from "../../../platform/scheduling/wakeup.ts";
import { filesIn } from "../../../protocol/collection-feed.ts";
import type { MirrorSource } from "../../sync/mirrors/mirror-source.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";

const KIND = "collection-restore";
const StoredSchema = Type.Object({
  sources: Type.Array(Type.Object({ peer: Type.String(), collection: Type.String() })),
  /** Holders and custodians of the restored record that nobody has trusted here yet. */
  awaited: Type.Array(Type.String()),
  isCopying: Type.Boolean(),
});
export type Returning = Static<typeof StoredSchema>;
const isStored = lazyValidator(StoredSchema);
const CHECK_MS = 1_000;

export interface ReturningParts {
  readonly services: Pick<ArchiveServices, "edits" | "holdings" | "settings" | "peerMarks">;
  readonly store: RecordStore;
  readonly nodeId: () => string;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly changes: Pick<AuditLogService, "record">;
  readonly failed: (error: unknown) => void;
}

export const returningEdit = (collection: string, value: Returning | null): NewEdit => ({
  kind: KIND,
  key: collection,
  value,
  collection: "",
  author: "",
});

export class ReturningFiles implements MirrorSource {
  readonly #parts: ReturningParts;
  readonly #cached: CachedEdits;
  /** The number of blocks of a feed whose files are all back. */
  readonly #completeBlocks = new WeakMap<FeedState, number>();

  /** @param parts - of an archive that has not started */
  constructor(parts: ReturningParts) {
    this.#parts = parts;
    this.#cached = parts.services.edits.cached(KIND);
  }

  all(): readonly (Returning & { readonly collection: string })[] {
    const exists = (name: string) => this.#parts.services.settings.get("collections", name) !== undefined;
    return this.#cached
      .all()
      .flatMap(({ key, value }) => (isStored(value) && exists(key) ? { ...value, collection: key } : []));
  }

  /** Such a peer stays in the records. Otherwise a rebuild would close the copies of all holders that it has not met. */
  isAwaited(nodeId: string): boolean {
    return (
      !this.#parts.services.peerMarks.isBlocked(nodeId) && this.all().some(({ awaited }) => awaited.includes(nodeId))
    );
  }

  readonly plans: MirrorSource["plans"] = () =>
    this.all().flatMap(({ collection, sources, isCopying }) =>
      isCopying ? { collection, owner: this.#parts.nodeId(), sources } : [],
    );

  readonly onChange: MirrorSource["onChange"] = (listener) => {
    this.#cached.onChange(listener);
    this.#parts.store.onChange(() => {
      if (this.#cached.all().length > 0) listener();
    });
  };

  readonly versionOf: MirrorSource["versionOf"] = (collection) => this.#parts.store.own(collection)?.version;

  readonly signedFiles: MirrorSource["signedFiles"] = (collection, hashes, signal) =>
    this.#parts.store.signedFiles(ownRef(collection), hashes, signal);

  /** Gives up the files that are still missing, and the holders that are not trusted. @returns whether there were any */
  async end(collection: string): Promise<boolean> {
    if (this.#cached.get(collection) === undefined) return false;
    await this.#parts.services.edits.write(returningEdit(collection, null));
    return true;
  }

  /** Ends each restore when its files are back, until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const changed = new Wakeup();
    this.#cached.onChange(changed.wake);
    while (!signal.aborted) {
      for (const { collection } of this.all()) {
        await this.#check(collection, signal).catch((error: unknown) => signal.aborted || this.#parts.failed(error));
      }
      if (this.#cached.all().length === 0) await changed.wait(signal);
      await background.pause(CHECK_MS, { signal }).catch(() => undefined);
    }
  }

  async #check(collection: string, signal: AbortSignal): Promise<void> {
    const { services, isTrusted, changes } = this.#parts;
    const stored = this.#cached.get(collection);
    if (!isStored(stored?.value)) return;
    const before = stored.value;
    const isCopying = before.isCopying && !(await this.#isComplete(collection, signal));
    const awaited = before.awaited.filter((id) => !isTrusted(id) && !services.peerMarks.isBlocked(id));
    const isSame = isCopying === before.isCopying && awaited.length === before.awaited.length;
    if (isSame || this.#cached.get(collection) !== stored) return;
    const isOver = !isCopying && awaited.length === 0;
    await services.edits.write(returningEdit(collection, isOver ? null : { ...before, awaited, isCopying }));
    if (isCopying === before.isCopying) return;
    await changes.record("", {
      action: "change-collection",
      collection,
      subject: `all files of ${collection} are back`,
    });
  }

  async #isComplete(collection: string, signal: AbortSignal): Promise<boolean> {
    const { store, services } = this.#parts;
    const feed = await store.feed(ownRef(collection), signal);
    for (const hash of feed.chain.slice(this.#completeBlocks.get(feed) ?? 0)) {
      const block = await store.block(ownRef(collection), hash, signal);
      if (block === undefined) return false;
      const files = filesIn(block);
      const held = await services.holdings.heldOf(collection, files, signal);
      const absent = files.filter((file) => !held.has(file) && !feed.isWithdrawn(file));
      const gone = await services.holdings.withdrawnOf(collection, absent, signal);
      if (absent.some((file) => !gone.has(file))) return false;
      this.#completeBlocks.set(feed, (feed.positionOf(hash) ?? 0) + 1);
    }
    return true;
  }
}
