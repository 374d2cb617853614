/**
 * Pages that users withdrew from a collection. Their captures stay in the stored files and are hidden everywhere, like
 * those that the configuration excludes.
 */
import { createHash } from "node:crypto";
import { type PageWithdrawal, PageWithdrawalSchema } from "../../contract/page-withdrawal.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { surt } from "../captures/surt.ts";
import type { CachedEdits, Edit, EditService } from "../edits/edits.ts";
import { type HiddenCaptures, hiddenCaptures, isHidden } from "./hidden-captures.ts";

export interface WithdrawnPage extends PageWithdrawal {
  /** Derived from the address and the time range. */
  readonly id: string;
  readonly collection: string;
  /** Empty if no name was given. */
  readonly author: string;
  /** RFC 3339. */
  readonly withdrawnAt: string;
}

const KIND = "withdrawn-page";
const isStored = lazyValidator(PageWithdrawalSchema);

export class WithdrawnPages {
  readonly #edits: Pick<EditService, "write">;
  readonly #kept: CachedEdits;
  /** Newest first. */
  #pages: ReadonlyMap<string, readonly WithdrawnPage[]> = new Map();
  #hidden: ReadonlyMap<string, readonly HiddenCaptures[]> = new Map();
  /** Digest of the set of withdrawals. It is the same on all members of an archive. */
  digest = "";

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#kept = edits.cached(KIND);
    this.#kept.onChange(() => this.#read());
  }

  /** Newest first. */
  of(collection: string): readonly WithdrawnPage[] {
    return this.#pages.get(collection) ?? [];
  }

  hiddenIn(collection: string): readonly HiddenCaptures[] {
    return this.#hidden.get(collection) ?? [];
  }

  /** Of all collections. */
  get hidden(): readonly HiddenCaptures[] {
    return [...this.#hidden.values()].flat();
  }

  /** The withdrawal to show to a reader of this URL; `undefined` if there is none, or readers must not be told. */
  noticeFor(collections: readonly string[], url: string): WithdrawnPage | undefined {
    const urlkey = surt(url);
    return collections
      .flatMap((collection) => this.of(collection))
      .find((page) => page.tellReaders && isHidden(hiddenCaptures(page), urlkey, undefined));
  }

  /**
   * Durable when it resolves. Repeating a withdrawal updates its reason.
   *
   * @param withdrawal - without an `addressProblem`
   * @throws {StorageError}
   */
  async withdraw(collection: string, withdrawal: PageWithdrawal, author: string): Promise<WithdrawnPage> {
    const id = idOf(withdrawal);
    const { address, from, to, reason, tellReaders } = withdrawal;
    const value = { address, from, to, reason, tellReaders };
    await this.#edits.write({ kind: KIND, key: keyOf(collection, id), value, collection, author });
    const page = this.of(collection).find((one) => one.id === id);
    if (page === undefined) throw new Error("a stored withdrawal cannot be read");
    return page;
  }

  /** Shows the captures again. @returns what had been withdrawn; `undefined` when nothing was @throws {StorageError} */
  async restore(collection: string, id: string, author: string): Promise<WithdrawnPage | undefined> {
    const page = this.of(collection).find((one) => one.id === id);
    if (page === undefined) return undefined;
    await this.#edits.write({ kind: KIND, key: keyOf(collection, id), value: null, collection, author });
    return page;
  }

  #read(): void {
    const pages = this.#kept.all().flatMap(pageOf);
    const ordered = pages.toSorted((one, other) => (one.withdrawnAt < other.withdrawnAt ? 1 : -1));
    this.#pages = Map.groupBy(ordered, ({ collection }) => collection);
    this.#hidden = new Map([...this.#pages].map(([name, withdrawn]) => [name, withdrawn.flatMap(hiddenCaptures)]));
    const keys = pages.map(({ collection, id }) => keyOf(collection, id)).sort();
    this.digest = keys.length === 0 ? "" : createHash("sha256").update(keys.join("\n")).digest("base64url");
  }
}

function keyOf(collection: string, id: string): string {
  return `${collection}/${id}`;
}

function idOf({ address, from = "", to = "" }: PageWithdrawal): string {
  return createHash("sha256")
    .update(JSON.stringify([address, from, to]))
    .digest("hex")
    .slice(0, 16);
}

function pageOf({ key, value, author, editedAt }: Edit): readonly WithdrawnPage[] {
  const [collection = "", id = ""] = key.split("/");
  return isStored(value) ? [{ ...value, id, collection, author, withdrawnAt: editedAt }] : [];
}
