/**
 * Pages that users withdrew from a collection. Their captures stay in the stored files and are hidden everywhere, like
 * those that the configuration excludes.
 */

import { createHash } from "node:crypto";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import {
  type FirstWithdrawal,
  type PageWithdrawal,
  PageWithdrawalSchema,
} from "../../model/takedowns/page-withdrawal.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { surt } from "../captures/surt.ts";
import { withPlainKey } from "../captures/tracking-parameters.ts";
import { KeyRanges } from "../catalog/key-ranges.ts";
import type { Edit, EditService, NewEdit } from "../edits/edits.ts";
import type { Decider } from "../history/file-state.ts";
import { decodeDecider, encodeDecider } from "../history/page-decider.ts";
import { coversTime, type HiddenCaptures, type Hiding, hiddenCaptures } from "./hidden-captures.ts";

interface StoredWithdrawal extends PageWithdrawal {
  /** Set if it came back from a mirror. Its time is then that of the last record, and only orders it among other changes. */
  readonly isDateUnknown?: boolean;
  /** Default: this archive. The reason of an owner is not stored. */
  readonly by?: Decider | undefined;
  /** The node id of the archive that withholds this capture of its copies. */
  readonly source?: string | undefined;
  readonly skipInCrawls?: boolean | undefined;
  readonly partOf?: string | undefined;
  readonly first?: FirstWithdrawal | undefined;
}

export interface WithdrawnPage extends StoredWithdrawal {
  readonly by: Decider;
  /** Derived from the address and the time range. */
  readonly id: string;
  readonly collection: string;
  /** Empty if no name was given. */
  readonly author: string;
  /** RFC 3339. */
  readonly withdrawnAt: string;
}

export const WITHDRAWN_PAGE = "withdrawn-page";
const isStored = lazyValidator(PageWithdrawalSchema);

/** The withdrawals of one collection. A change costs a binary search; the lists are built when they are next read. */
class CollectionPages implements Hiding {
  readonly #byId = new Map<string, { readonly page: WithdrawnPage; readonly ranges: readonly HiddenCaptures[] }>();
  readonly #index = new KeyRanges<HiddenCaptures>();
  readonly #pageOf = new Map<HiddenCaptures, WithdrawnPage>();
  #newestFirst: readonly WithdrawnPage[] | undefined;
  #ranges: readonly HiddenCaptures[] | undefined;

  get size(): number {
    return this.#byId.size;
  }

  get(id: string): WithdrawnPage | undefined {
    return this.#byId.get(id)?.page;
  }

  /** @param page - `undefined` removes it */
  set(id: string, page: WithdrawnPage | undefined): void {
    this.#newestFirst = undefined;
    this.#ranges = undefined;
    for (const range of this.#byId.get(id)?.ranges ?? []) {
      this.#index.remove(range);
      this.#pageOf.delete(range);
    }
    this.#byId.delete(id);
    if (page === undefined) return;
    const ranges = hiddenCaptures(page);
    this.#byId.set(id, { page, ranges });
    for (const range of ranges) {
      this.#index.add(range);
      this.#pageOf.set(range, page);
    }
  }

  newestFirst(): readonly WithdrawnPage[] {
    this.#newestFirst ??= Array.from(this.#byId.values(), ({ page }) => page).sort(byNewest);
    return this.#newestFirst;
  }

  #containing(urlkey: string): readonly HiddenCaptures[] {
    return withPlainKey(urlkey).flatMap((key) => this.#index.containing(key));
  }

  covering(urlkey: string): readonly WithdrawnPage[] {
    return this.#containing(urlkey).flatMap((range) => this.#pageOf.get(range) ?? []);
  }

  hides(urlkey: string, timestamp: string | undefined): boolean {
    return coversTime(this.#containing(urlkey), timestamp);
  }

  get own(): Hiding {
    return this.only(({ source }) => source === undefined);
  }

  only(isKept: (page: WithdrawnPage) => boolean): Hiding {
    const isOfKept = (range: HiddenCaptures): boolean => isKept(this.#pageOf.get(range) as WithdrawnPage);
    let kept: readonly HiddenCaptures[] | undefined;
    return {
      hides: (urlkey, timestamp) => coversTime(this.#containing(urlkey).filter(isOfKept), timestamp),
      ranges: () => {
        kept ??= this.ranges().filter(isOfKept);
        return kept;
      },
    };
  }

  ranges(): readonly HiddenCaptures[] {
    this.#ranges ??= [...this.#pageOf.keys()];
    return this.#ranges;
  }
}

export class WithdrawnPages {
  readonly #edits: Pick<EditService, "write">;
  /** Only collections that have withdrawals. */
  readonly #collections = new Map<string, CollectionPages>();
  /** The exclusive or of the hashes of all keys, which does not depend on their order. */
  #sum = 0n;

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached">, onWithdrawal: (collection: string) => void = () => {}) {
    this.#edits = edits;
    edits.cached(WITHDRAWN_PAGE).onChange((changed) => {
      for (const edit of changed) {
        this.#apply(edit);
        if (edit.value !== null) onWithdrawal(edit.key.split("/")[0] ?? "");
      }
    });
  }

  /** Digest of the set of withdrawals. It is the same on all members of an archive. */
  get digest(): string {
    return this.#sum === 0n ? "" : this.#sum.toString(16);
  }

  /** Those that have withdrawals. */
  get collections(): readonly string[] {
    return [...this.#collections.keys()];
  }

  /** Newest first. */
  of(collection: string): readonly WithdrawnPage[] {
    return this.#collections.get(collection)?.newestFirst() ?? [];
  }

  /** @returns `undefined` if the collection has no withdrawals */
  hiddenIn(collection: string): Hiding | undefined {
    return this.#collections.get(collection);
  }

  /** The same as if the withdrawal with this id did not exist. */
  hiddenWithout(collection: string, id: string | undefined): Hiding | undefined {
    return id === undefined
      ? this.hiddenIn(collection)
      : this.#collections.get(collection)?.only((page) => page.id !== id);
  }

  /** One for each collection that has withdrawals. */
  get hidden(): readonly Hiding[] {
    return [...this.#collections.values()];
  }

  /** The withdrawal to show to a reader of this URL; `undefined` if there is none, or readers must not be told. */
  noticeFor(collections: readonly string[], url: string): WithdrawnPage | undefined {
    const urlkey = surt(url);
    return collections
      .flatMap((collection) => this.#collections.get(collection)?.covering(urlkey).toSorted(byNewest) ?? [])
      .find(({ tellReaders }) => tellReaders);
  }

  /**
   * Durable when it resolves. Repeating a withdrawal updates its reason.
   *
   * @param withdrawal - without an `addressProblem`
   * @throws {StorageError}
   */
  async withdraw(collection: string, withdrawal: StoredWithdrawal, author: string): Promise<WithdrawnPage> {
    const id = withdrawalId(withdrawal);
    const before = this.#collections.get(collection)?.get(id);
    const { skipInCrawls = before?.skipInCrawls, partOf = before?.partOf } = withdrawal;
    const isDated = before?.by === "archive" && before.isDateUnknown !== true;
    const first = isDated
      ? (before.first ?? { at: before.withdrawnAt, author: before.author, reason: before.reason })
      : undefined;
    await this.#edits.write(pageWithdrawalEdit(collection, { ...withdrawal, skipInCrawls, partOf, first }, author));
    const page = this.#collections.get(collection)?.get(id);
    if (page === undefined) throw new Error("a stored withdrawal cannot be read");
    return page;
  }

  /** Repeats a withdrawal where its content has moved. @returns false if that is withdrawn already @throws {StorageError} */
  async carry(collection: string, page: StoredWithdrawal, author: string): Promise<boolean> {
    if (this.#collections.get(collection)?.get(withdrawalId(page)) !== undefined) return false;
    const { address, from, to, reason, tellReaders, skipInCrawls } = page;
    const period = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
    const stored = { address, ...period, reason: reason || "Withdrawn where it was before", tellReaders, skipInCrawls };
    await this.withdraw(collection, stored, author);
    return true;
  }

  /** Shows the captures again. @returns what had been withdrawn; `undefined` when nothing was @throws {StorageError} */
  async restore(collection: string, id: string, author: string): Promise<WithdrawnPage | undefined> {
    const page = this.#collections.get(collection)?.get(id);
    if (page === undefined) return undefined;
    await this.#edits.write({ kind: WITHDRAWN_PAGE, key: keyOf(collection, id), value: null, collection, author });
    return page;
  }

  #apply({ key, value, author, editedAt }: Edit): void {
    const [collection = "", id = ""] = key.split("/");
    const page = isStored(value)
      ? { ...value, by: decodeDecider(value), id, collection, author, withdrawnAt: editedAt }
      : undefined;
    const pages = this.#collections.get(collection) ?? new CollectionPages();
    if ((pages.get(id) === undefined) !== (page === undefined)) {
      this.#sum ^= BigInt(`0x${createHash("sha256").update(key).digest("hex")}`);
    }
    pages.set(id, page);
    if (pages.size === 0) this.#collections.delete(collection);
    else this.#collections.set(collection, pages);
  }
}

/** Whether any of the withdrawals is more than the word of a source about its copies. */
export const hasOwnPages = (pages: readonly WithdrawnPage[]): boolean =>
  pages.some(({ source }) => source === undefined);

export function pageWithdrawalEdit(collection: string, withdrawal: StoredWithdrawal, author: string): NewEdit {
  const { address, from, to, tellReaders, isDateUnknown, skipInCrawls, partOf, first, source } = withdrawal;
  const value = {
    address,
    from,
    to,
    ...encodeDecider(withdrawal),
    tellReaders,
    ...(isDateUnknown === true && { isDateUnknown }),
    ...(skipInCrawls && { skipInCrawls }),
    ...(partOf && { partOf }),
    ...(first && { first }),
    ...(source && { source }),
  };
  return { kind: WITHDRAWN_PAGE, key: keyOf(collection, withdrawalId(withdrawal)), value, collection, author };
}

export function pageWithdrawalIn({ value }: Edit): (StoredWithdrawal & Pick<WithdrawnPage, "by">) | undefined {
  return isStored(value) ? { ...value, by: decodeDecider(value) } : undefined;
}

/** The id makes the order the same on all members, for paging. */
function byNewest(one: WithdrawnPage, other: WithdrawnPage): number {
  if (one.withdrawnAt === other.withdrawnAt) return one.id < other.id ? -1 : 1;
  return one.withdrawnAt < other.withdrawnAt ? 1 : -1;
}

function keyOf(collection: string, id: string): string {
  return `${collection}/${id}`;
}

export function withdrawalId({ address, from = "", to = "" }: AddressInTime): string {
  return createHash("sha256")
    .update(JSON.stringify([address, from, to]))
    .digest("hex")
    .slice(0, 16);
}
