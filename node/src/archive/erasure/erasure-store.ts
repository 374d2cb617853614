/**
 * The journal's edits about erasures: the request for each page, and the copy of each rewritten file. Both count as
 * restrictions, so they reach the newest backup within seconds, and the restore of an older one has them.
 */
import Type, { type Static } from "typebox";
import { PageWithdrawalSchema } from "../../contract/page-withdrawal.ts";
import { Sha256Hex } from "../../contract/sha256.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CachedEdits, EditService } from "../edits/edits.ts";
import type { FileName } from "../history/file-state.ts";
import { WITHDRAWN_PAGE } from "../withdrawals/withdrawn-pages.ts";

const PAGE_ERASURE = "page-erasure";
const REWRITTEN_FILE = "rewritten-file";

const { address, from, to, reason } = PageWithdrawalSchema.properties;
const ErasureSchema = Type.Object({
  collection: Type.String(),
  /** The id of the withdrawal that hides the page. */
  id: Type.String(),
  ...{ address, from, to, reason },
  author: Type.String(),
  requestedAt: Type.String(),
  skipsHolders: Type.Boolean(),
  completedAt: Type.Optional(Type.String()),
  /** The withdrawal was lifted, which ends the erasure. If the page is withdrawn again, it is only hidden. */
  isEnded: Type.Optional(Type.Boolean()),
});
export type Erasure = Static<typeof ErasureSchema>;

const RewriteSchema = Type.Object({
  collection: Type.String(),
  /** The hash of the original file. */
  hash: Sha256Hex,
  filename: Type.Optional(Type.String()),
  /** The hash of the copy. Absent if the original had no other record. */
  copy: Type.Optional(Sha256Hex),
  records: Type.Integer(),
  /** The ids of the erasures whose pages the original has. */
  erasures: Type.Array(Type.String()),
  takenDownAt: Type.Optional(Type.String()),
  /** The erasure was ended before the original was taken down. So the original stays, and the copy went into the trash. */
  isUndone: Type.Optional(Type.Boolean()),
});
export type Rewrite = Static<typeof RewriteSchema>;

const [isErasure, isRewrite] = [lazyValidator(ErasureSchema), lazyValidator(RewriteSchema)];

export type ErasureName = Pick<Erasure, "collection" | "id">;
export const erasureKey = ({ collection, id }: ErasureName): string => `${collection}/${id}`;
export const fileKey = ({ collection, hash }: FileName): string => `${collection}/${hash}`;

export class ErasureStore {
  readonly #edits: Pick<EditService, "write">;
  readonly #erasures: CachedEdits;
  readonly #rewrites: CachedEdits;
  readonly #withdrawals: CachedEdits;
  readonly #turns = new Semaphore();

  /** @param edits - the archive must not have started yet, because a kind of edit cannot be cached later */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#erasures = edits.cached(PAGE_ERASURE);
    this.#rewrites = edits.cached(REWRITTEN_FILE);
    this.#withdrawals = edits.cached(WITHDRAWN_PAGE);
  }

  onChange(listener: () => void): void {
    this.#erasures.onChange(listener);
    this.#rewrites.onChange(listener);
  }

  get hasAny(): boolean {
    return this.#erasures.all().length + this.#rewrites.all().length > 0;
  }

  all(): readonly Erasure[] {
    return this.#erasures.all().flatMap(({ value }) => (isErasure(value) ? value : []));
  }

  get(name: ErasureName): Erasure | undefined {
    const value = this.#erasures.get(erasureKey(name))?.value;
    return isErasure(value) ? value : undefined;
  }

  /** An erasure applies as long as its page is withdrawn. */
  readonly isActive = (name: ErasureName): boolean => {
    const [key, erasure] = [erasureKey(name), this.get(name)];
    return erasure !== undefined && !erasure.isEnded && !!this.#withdrawals.get(key);
  };

  /** A repeated request keeps the time and the author of the first. */
  async request(erasure: Erasure): Promise<void> {
    using _turn = await this.#turns.acquire();
    const { author, requestedAt, skipsHolders } = (this.isActive(erasure) && this.get(erasure)) || erasure;
    await this.#write({ ...erasure, author, requestedAt, skipsHolders: skipsHolders || erasure.skipsHolders });
  }

  /**
   * Ends an erasure. Call this before the withdrawal is lifted, so that a later withdrawal of the page cannot revive the
   * erasure.
   */
  end(name: ErasureName): Promise<void> {
    return this.update(name, (stored) => (stored.isEnded ? undefined : { ...stored, isEnded: true }));
  }

  /** @param change - returns `undefined` to change nothing */
  async update(name: ErasureName, change: (stored: Erasure) => Erasure | undefined): Promise<void> {
    using _turn = await this.#turns.acquire();
    const stored = this.get(name);
    const changed = stored && change(stored);
    if (changed !== undefined) await this.#write(changed);
  }

  allRewrites(): readonly Rewrite[] {
    return this.#rewrites.all().flatMap(({ value }) => (isRewrite(value) ? value : []));
  }

  /** Leaves out the undone ones. */
  rewrites(): readonly Rewrite[] {
    return this.allRewrites().filter(({ isUndone }) => !isUndone);
  }

  rewriteOf(file: FileName): Rewrite | undefined {
    const value = this.#rewrites.get(fileKey(file))?.value;
    return isRewrite(value) ? value : undefined;
  }

  /** Follows a file through repeated erasures: returns its rewrite, then the rewrite of its copy, and so on. */
  chainOf({ collection, hash }: FileName): readonly Rewrite[] {
    const chain: Rewrite[] = [];
    for (let next = this.rewriteOf({ collection, hash }); next && !next.isUndone && !chain.includes(next); ) {
      chain.push(next);
      next = next.copy === undefined ? undefined : this.rewriteOf({ collection, hash: next.copy });
    }
    return chain;
  }

  readonly isCopyOf = (original: FileName, hash: string): boolean =>
    this.chainOf(original).some(({ copy }) => copy === hash);

  /** The files, and all from which erasures have made them. These have every record of their copies. */
  withOriginals(collection: string, hashes: readonly string[]): readonly string[] {
    const own = this.allRewrites().filter((one) => one.collection === collection);
    const [byCopy, all] = [Map.groupBy(own, ({ copy }) => copy), new Set(hashes)];
    for (const hash of all) for (const original of byCopy.get(hash) ?? []) all.add(original.hash);
    return [...all];
  }

  saveRewrite(value: Rewrite): Promise<void> {
    const { collection } = value;
    return this.#edits.write({ kind: REWRITTEN_FILE, key: fileKey(value), value, collection, author: "" });
  }

  #write(value: Erasure): Promise<void> {
    const { collection, author } = value;
    return this.#edits.write({ kind: PAGE_ERASURE, key: erasureKey(value), value, collection, author });
  }
}
