/**
 * Stores two kinds of edits in the journal: each request to erase a page from the stored files, and for each file that was
 * rewritten without the page, the hash of the new copy. Both count as restrictions, like takedowns. The archive sends
 * restrictions to the backup bucket within seconds, so even the restore of an older backup has them.
 */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../../contract/cryptography/sha256.ts";
import { PageWithdrawalSchema } from "../../model/takedowns/page-withdrawal.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CachedEdits, EditService } from "../edits/edits.ts";
import type { FileName } from "../history/file-state.ts";
import { WITHDRAWN_PAGE, type WithdrawnPage } from "../withdrawals/withdrawn-pages.ts";

export const PAGE_ERASURE = "page-erasure";
const REWRITTEN_FILE = "rewritten-file";
const INHERITED = "Erased where it was before";

const { address, from, to, reason } = PageWithdrawalSchema.properties;
const ErasureSchema = Type.Object({
  collection: Type.String(),
  /** The id of the withdrawal that hides the page. */
  id: Type.String(),
  ...{ address, from, to, reason },
  author: Type.String(),
  requestedAt: Type.String(),
  skipsHolders: Type.Boolean(),
  /**
   * Absent if an earlier release took the request. Nobody has then agreed to the loss of the page's attached records, so files
   * with these stay as they are until the request is repeated.
   */
  withAttached: Type.Optional(Type.Boolean()),
  /** The files that the erasure had named as `unattributed` when a person requested it again. */
  reviewed: Type.Optional(Type.Array(Sha256Hex)),
  /** The same for `unconfirmed`. Only these lose records that name the page by an id in another file. */
  confirmed: Type.Optional(Type.Array(Sha256Hex)),
  completedAt: Type.Optional(Type.String()),
  /** Only another history has asked for it, so nothing is rewritten until a person repeats the request. */
  needsConfirmation: Type.Optional(Type.Boolean()),
  /**
   * True once the page's withdrawal was lifted, which cancels the erasure. A new withdrawal of the same page only hides the
   * page, and does not resume the erasure.
   */
  isEnded: Type.Optional(Type.Boolean()),
});
export type Erasure = Static<typeof ErasureSchema>;

const RewriteSchema = Type.Object({
  collection: Type.String(),
  /** The hash of the original file. */
  hash: Sha256Hex,
  filename: Type.Optional(Type.String()),
  /** The hash of the copy without the erased pages. Absent if the original had no other record, so that no copy was made. */
  copy: Type.Optional(Sha256Hex),
  records: Type.Integer(),
  /** The ids of the erasures whose pages the original has. */
  erasures: Type.Array(Type.String()),
  takenDownAt: Type.Optional(Type.String()),
  /**
   * True if the erasure was cancelled before the original file was taken down. The original then stays in the collection, and
   * its rewritten copy was moved into the trash.
   */
  isUndone: Type.Optional(Type.Boolean()),
  /** Known only from another history, which may be a thief's. So its copy never replaces a file here. */
  isReported: Type.Optional(Type.Boolean()),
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

  /** Call this before the archive starts: it asks `edits` to keep three kinds of edits in memory, which is refused later. */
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

  /**
   * Whether an erasure is in force: it was not cancelled, and its page is still withdrawn. A complete erasure stays in force,
   * because it also applies to files that arrive later.
   */
  readonly isActive = (name: ErasureName): boolean => {
    const [key, erasure] = [erasureKey(name), this.get(name)];
    return erasure !== undefined && !erasure.isEnded && !!this.#withdrawals.get(key);
  };

  activeIn(collection: string): readonly Erasure[] {
    return this.all().filter((one) => one.collection === collection && this.isActive(one));
  }

  /** Takes over the erasure of a withdrawn page from another history or place. One that is in force here stays as it is. */
  async inherit({ collection, id, address, from, to, reason, withdrawnAt: requestedAt }: WithdrawnPage): Promise<void> {
    using _turn = await this.#turns.acquire();
    if (this.isActive({ collection, id })) return;
    const page = { collection, id, address, ...(from && { from }), ...(to && { to }), reason: reason || INHERITED };
    await this.#write({ ...page, author: "", requestedAt, skipsHolders: false, needsConfirmation: true });
  }

  /**
   * Whether crawls leave out a withdrawn page: a curator has asked for that, or every new capture would have to be erased
   * again. It is derived and not stored, so that it also holds for the erasures of earlier releases.
   */
  isSkippedInCrawls(page: ErasureName & Pick<WithdrawnPage, "to" | "skipInCrawls">): boolean {
    return page.skipInCrawls === true || (page.to === undefined && this.isActive(page));
  }

  /**
   * Stores a request to erase a page. If that erasure is already in force, it keeps the time and the author of the first
   * request.
   */
  async request(erasure: Erasure): Promise<void> {
    using _turn = await this.#turns.acquire();
    const stored = this.isActive(erasure) ? this.get(erasure) : undefined;
    const { author, requestedAt, skipsHolders } = stored === undefined || stored.needsConfirmation ? erasure : stored;
    await this.#write({ ...erasure, author, requestedAt, skipsHolders: skipsHolders || erasure.skipsHolders });
  }

  /**
   * Cancels an erasure for good. Call this before the page's withdrawal is lifted. An erasure that is not marked as ended is in
   * force whenever its page is withdrawn, so a later withdrawal of the page would otherwise resume it.
   */
  end(name: ErasureName): Promise<void> {
    return this.update(name, (stored) => (stored.isEnded ? undefined : { ...stored, isEnded: true }));
  }

  /** Changes a stored erasure, if it exists. @param change - returns the new value, or `undefined` to change nothing */
  async update(name: ErasureName, change: (stored: Erasure) => Erasure | undefined): Promise<void> {
    using _turn = await this.#turns.acquire();
    const stored = this.get(name);
    const changed = stored && change(stored);
    if (changed !== undefined) await this.#write(changed);
  }

  allRewrites(): readonly Rewrite[] {
    return this.#rewrites.all().flatMap(({ value }) => (isRewrite(value) ? value : []));
  }

  /** The records of which file was rewritten to which copy, except those that were undone because their erasure was cancelled. */
  rewrites(): readonly Rewrite[] {
    return this.allRewrites().filter(({ isUndone }) => !isUndone);
  }

  rewriteOf(file: FileName): Rewrite | undefined {
    const value = this.#rewrites.get(fileKey(file))?.value;
    return isRewrite(value) ? value : undefined;
  }

  /**
   * Follows a file through repeated erasures. If file A was rewritten to B without one page, and B to C without another,
   * returns the records of A to B and of B to C. Stops before a rewrite that was undone.
   */
  chainOf({ collection, hash }: FileName): readonly Rewrite[] {
    const chain: Rewrite[] = [];
    for (let next = this.rewriteOf({ collection, hash }); next && !next.isUndone && !chain.includes(next);) {
      chain.push(next);
      next = next.copy === undefined ? undefined : this.rewriteOf({ collection, hash: next.copy });
    }
    return chain;
  }

  readonly isCopyOf = (original: FileName, hash: string): boolean =>
    this.chainOf(original).some(({ copy }) => copy === hash);

  /**
   * Returns the given hashes, and those of all files from which erasures have made these files, directly or in several steps.
   * An original has every record of its rewritten copy, so whoever looks for a file's content must look for its originals too.
   */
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
