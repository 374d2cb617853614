/** Tells the files that policies have copied from the archive's own, and which of them a peer may not have. */
import type { Caller } from "../caller.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { OWN_COPY, type PolicyCopyReads } from "../catalog/policy-copies.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import type { CachedEdits, EditService } from "../edits/edits.ts";
import type { FileName } from "../history/file-state.ts";
import { hiddenCaptures } from "../withdrawals/hidden-captures.ts";
import type { WithdrawnPages } from "../withdrawals/withdrawn-pages.ts";
import { allowedBy, type CopySources, NO_TERMS, restricts, type SourceName, type SourceTerms } from "./copy-sources.ts";

type Read<K extends keyof PolicyCopyReads> = (
  input: Parameters<PolicyCopyReads[K]>[0],
  signal?: AbortSignal,
) => Promise<ReturnType<PolicyCopyReads[K]>>;

/** A peer that has copied files of this archive. The key is the collection and its node id, the value its report or `{}`. */
export const POLICY_HOLDER = "policy-holder";

export interface PolicyCopiesParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly edits: Pick<EditService, "write" | "cached" | "presentId">;
  readonly withdrawnPages: Pick<WithdrawnPages, "of">;
  readonly collectionList: Pick<CollectionList, "all" | "overrides">;
}

export class PolicyCopies {
  readonly sources: CopySources;
  /** The values of the kind `POLICY_HOLDER`. */
  readonly holders: CachedEdits;
  readonly #parts: PolicyCopiesParts;

  /** @param parts - of an archive that has not started */
  constructor(parts: PolicyCopiesParts) {
    this.holders = parts.edits.cached(POLICY_HOLDER);
    this.#parts = parts;
    this.sources = parts.collectionList.overrides.sources;
  }

  readonly sourcesIn: Read<"sourcesIn"> = (...asked) => this.#parts.index.read("sourcesIn", ...asked);
  readonly copiesOf: Read<"copiesOf"> = (...asked) => this.#parts.index.read("copiesOf", ...asked);
  readonly sourcesOf: Read<"sourcesOf"> = (...asked) => this.#parts.index.read("sourcesOf", ...asked);
  readonly pagesToHide: Read<"pagesToHide"> = (...asked) => this.#parts.index.read("pagesToHide", ...asked);

  /** Those in the trash of the collection. */
  readonly trashedOf: Read<"copiesOf"> = (input, signal) => this.copiesOf({ ...input, onShelf: "trash" }, signal);

  /** The copies in the collection of which sources withhold pages. Nobody else may learn these pages. */
  async withWithheldPages(collection: string, signal?: AbortSignal): Promise<ReadonlySet<string>> {
    const { index, withdrawnPages } = this.#parts;
    const ranges = withdrawnPages.of(collection).flatMap((page) => (page.source ? hiddenCaptures(page) : []));
    if (ranges.length === 0) return new Set();
    const hashes = await index.read("filesEverWith", { collection, ranges }, signal);
    const sources = await this.sourcesOf({ collection, hashes }, signal);
    return new Set(hashes.filter((hash) => !sources.has(hash) || sources.get(hash) !== undefined));
  }

  /** Lets the source of a file in the trash limit the collection before the file is shown. @throws {StorageError} */
  async beforeRestore({ collection, hash }: FileName): Promise<void> {
    const source = (await this.sourcesOf({ collection, onShelf: "trash", hashes: [hash] })).get(hash);
    if (source !== undefined)
      await this.sources.update({ collection, source }, (terms) => terms && { ...terms, isShown: true });
  }

  /** Copies whose source has no entry count as having arrived under the present level of their collection. */
  termsOf(name: SourceName): SourceTerms {
    const { access } = this.#parts.collectionList.all().find((one) => one.name === name.collection) ?? {};
    return this.sources.get(name) ?? { ...NO_TERMS, isRestricted: access !== "Public", isAssumed: true, isShown: true };
  }

  /**
   * The restricted copies among the files, by their source. Those of a source that has become public stay restricted until
   * the holder consents, unless they have arrived as public ones.
   */
  async restricted(
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, readonly string[]>> {
    const restricted = new Map<string, readonly string[]>();
    for (const [source, files] of Map.groupBy(await this.sourcesOf({ collection, hashes }, signal), ([, id]) => id)) {
      if (source === undefined) continue;
      const terms = this.termsOf({ collection, source });
      if (!restricts(terms)) continue;
      const copies = files.map(([hash]) => hash);
      const open =
        terms.isOpening && (await this.#parts.index.read("offeredAsPublic", { collection, hashes: copies }, signal));
      restricted.set(source, open ? copies.filter((hash) => !open.has(hash)) : copies);
    }
    return restricted;
  }

  /** Returns those of the files that are restricted copies which their sources do not allow for the caller. */
  async withheldFrom(
    caller: Caller,
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlySet<string>> {
    const { collectionList, edits } = this.#parts;
    const entry = collectionList.all().find(({ name }) => name === collection);
    // A mirror has its owner's rules, and a public collection shows no restricted copies.
    if (caller.kind !== "peer" || entry?.mirror !== undefined || entry?.access === "Public") return new Set();
    const withheld = [...(await this.restricted(collection, hashes, signal))].flatMap(([source, files]) => {
      const partners = caller.forgetsSource ? [] : this.termsOf({ collection, source }).partners;
      return allowedBy({ source, partners }, edits.presentId).has(caller.nodeId) ? [] : files;
    });
    return new Set(withheld);
  }

  /** Notes that this archive has collected the files itself. @throws {StorageError} */
  async own(collection: string, hashes: readonly string[]): Promise<void> {
    const copies = [...(await this.sourcesOf({ collection, hashes }))].filter(([, source]) => source !== undefined);
    const marks = copies.map(([hash]) => ({ kind: OWN_COPY, key: `${collection}/${hash}`, value: true, collection }));
    if (marks.length > 0) await this.#parts.edits.write(...marks.map((mark) => ({ ...mark, author: "" })));
  }
}
