/** Tells the holders of copies where this archive's files come from, and what is allowed for them now. */
import { hash, type KeyObject, sign } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import { hiddenRangesOf, scopeOf } from "../../../archive/catalog/access.ts";
import { isClosedBriefly } from "../../../archive/collections/mirror-states.ts";
import { allowedBy, type CopySource, restricts } from "../../../archive/copies/copy-sources.ts";
import { hidesCaptures, rulesOf } from "../../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import {
  COPY_SOURCES,
  type SourcesResponse,
  type WithheldRequest,
  type WithheldResponse,
} from "../../../protocol/copy-sources.ts";
import type { WithheldFiles } from "./withheld-files.ts";

export interface StatementParts {
  readonly archive: Pick<
    ArchiveServices,
    | "blobs"
    | "collectionList"
    | "edits"
    | "erasureStore"
    | "history"
    | "mirrorStates"
    | "policyCopies"
    | "settings"
    | "withdrawals"
    | "withdrawnPages"
  >;
  readonly files: Pick<WithheldFiles, "heard">;
  /** The node ids of the trusted peers. */
  readonly partners: () => readonly string[];
  readonly signer: () => { readonly serviceKey: KeyObject };
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
}

type Verdicts = Pick<WithheldResponse, "offered" | "partly" | "withheld">;
type Stated = Omit<WithheldResponse, "version" | "newest">;

const HOUR_MS = 3_600_000;
const NOTHING: Verdicts = { offered: [], partly: [], withheld: [] };
const isAnyKnown = ({ offered, partly, withheld }: Verdicts): boolean =>
  offered.length + partly.length + withheld.length > 0;

export class Statements {
  readonly #parts: StatementParts;
  readonly #pageDigests = new WeakMap<object, string>();

  constructor(parts: StatementParts) {
    this.#parts = parts;
  }

  /** @param entry - a collection that the caller may copy */
  async sourcesOf(
    caller: PeerCaller,
    { name: collection, access, mirror }: CollectionConfig,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<SourcesResponse> {
    const { policyCopies, edits } = this.#parts.archive;
    const withheld = await policyCopies.withheldFrom(caller, collection, hashes, signal);
    const held = [...(await policyCopies.sourcesOf({ collection, hashes }, signal))];
    const bySource = Map.groupBy(
      held.filter(([file]) => !withheld.has(file)),
      ([, source]) => (mirror === undefined ? source : undefined),
    );
    const describe = (source: string | undefined): Omit<SourcesResponse["sources"][number], "hashes"> => {
      if (mirror !== undefined) return { node_id: mirror.owner, collection: mirror.collection, mirrored: true, access };
      if (source === undefined) return { access };
      const terms = policyCopies.termsOf({ collection, source });
      const level = restricts(terms) ? "Federation" : "Public";
      return { node_id: edits.presentId(source), ...(terms.remote && { collection: terms.remote }), access: level };
    };
    const sources = Array.from(bySource, ([source, files]) => ({
      ...describe(source),
      hashes: files.map(([file]) => file),
    }));
    return { sources, withheld: [...withheld] };
  }

  /** Whether the collection is closed only until this archive knows its rules. Holders must not hide their copies for that. */
  isInDoubt(collection: string): boolean {
    const { collectionList, mirrorStates, settings } = this.#parts.archive;
    const [state, setting] = [mirrorStates.all.get(collection), settings.get("mirrors", collection)?.value];
    return state === undefined ? collectionList.isInDoubt(collection) : isClosedBriefly(state, setting);
  }

  /** Whoever knows no file of a collection that it may not read gets the same response as for one that does not exist. */
  async withheld(caller: PeerCaller, request: WithheldRequest, signal: AbortSignal): Promise<WithheldResponse> {
    const { blobs, policyCopies } = this.#parts.archive;
    const { collection, source, hashes } = request;
    const relayed = source === undefined ? undefined : policyCopies.sources.find(collection, source);
    // Read first: a change in between then only makes the holder ask again.
    const version = await this.versionOf(collection, caller.isTrusted, signal, relayed);
    const last = await blobs.blobs(collection, { limit: 1, after: undefined }, signal);
    const newest = this.#opaque([collection, last?.blobs[0]?.hash, last?.blobs[0]?.receivedAt]);
    const entry = this.#entryOf(collection);
    if (source === undefined || entry?.mirror !== undefined)
      return { version, newest, ...(await this.#ofOwn(caller, collection, hashes, signal)) };
    return { version, newest, ...(relayed ? await this.#ofRelayed(caller, relayed, hashes, signal) : NOTHING) };
  }

  /** Changes with the rules and withdrawals of the collection, and is the same after a restart. */
  async versionOf(collection: string, isPartner: boolean, signal: AbortSignal, relayed?: CopySource): Promise<string> {
    const { withdrawals, withdrawnPages } = this.#parts.archive;
    const entry = this.#entryOf(collection);
    const pages = withdrawnPages.of(collection);
    const ofPages = this.#pageDigests.getOrInsertComputed(pages, () =>
      hash("sha256", pages.map(({ id }) => id).join()),
    );
    const ages = entry !== undefined && hidesCaptures({ ...entry, exclude: [] }) && this.#hour;
    const last = await withdrawals.lastIn(collection, signal);
    return this.#opaque([collection, entry && rulesOf(entry), ofPages, ages, last, isPartner, relayed]);
  }

  /** Changes with all that holders must hear of at once. */
  async stampOf(collection: string, signal: AbortSignal): Promise<string> {
    const partners = this.#entryOf(collection)?.access === "Federation" && this.#parts.partners();
    const relayed = this.#parts.archive.policyCopies.sources.in(collection);
    return hash("sha256", JSON.stringify([await this.versionOf(collection, true, signal), partners, relayed]));
  }

  async #ofOwn(
    caller: PeerCaller,
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<Stated> {
    const { history, withdrawnPages } = this.#parts.archive;
    const entry = this.#entryOf(collection);
    const states = await history.states(collection, hashes, signal);
    const known = [...states.values()].filter(({ isHeld, cause }) => isHeld || cause !== undefined);
    if (entry === undefined || entry.access === "Private")
      return { ...NOTHING, withheld: known.map((file) => file.hash) };
    const ranges = hiddenRangesOf(scopeOf(entry, new Date(this.#hour), withdrawnPages.hiddenIn(collection)));
    const shown = known.flatMap((file) => (file.hiddenBy === undefined ? file.hash : []));
    const partly = new Set(await withdrawnPages.mayHaveCaptures(collection, shown, ranges, signal));
    const verdicts = {
      offered: shown.filter((file) => !partly.has(file)),
      partly: [...partly],
      withheld: known.flatMap((file) => (file.hiddenBy === undefined ? [] : file.hash)),
    };
    const { access, mirror } = entry;
    if (!caller.isTrusted || mirror !== undefined) return { ...verdicts, ...(isAnyKnown(verdicts) && { access }) };
    const partners = this.#parts.partners().slice(0, COPY_SOURCES.partners);
    const replaced = await this.#replacedAmong(collection, verdicts.withheld, signal);
    // A page can be withdrawn although this archive has lost its file.
    const needsRanges = partly.size + replaced.length > 0 || known.length < states.size;
    const hidden = ranges.map(({ keyFrom, keyTo, timeFrom, timeTo }) => ({
      ...{ key_from: keyFrom, key_to: keyTo, time_from: timeFrom, time_to: timeTo },
    }));
    return {
      ...verdicts,
      access,
      ...(access === "Federation" && { partners, named_at: this.#parts.nowMs() }),
      ...(needsRanges && fitsResponse(hidden) && { hidden, replaced }),
    };
  }

  async #replacedAmong(collection: string, hashes: readonly string[], signal: AbortSignal) {
    const { erasureStore, history } = this.#parts.archive;
    const pairs = hashes.flatMap((file) => {
      const by = erasureStore.chainOf({ collection, hash: file }).at(-1)?.copy;
      return by === undefined ? [] : { hash: file, by };
    });
    const states = await history.states(
      collection,
      pairs.map(({ by }) => by),
      signal,
    );
    return pairs.filter(({ by }) => states.get(by)?.isShown);
  }

  /** Passes on only the word of the source. This archive's own takedowns do not concern the copies of others. */
  async #ofRelayed(caller: PeerCaller, from: CopySource, hashes: readonly string[], signal: AbortSignal) {
    const { archive, files } = this.#parts;
    const verdicts = await files.heard(from, hashes, signal);
    const isNamed = allowedBy(from, archive.edits.presentId).has(caller.nodeId);
    const stated: Stated = from.isRestricted
      ? { ...verdicts, access: "Federation", ...(isNamed && { partners: from.partners, named_at: from.namedAt }) }
      : { ...verdicts, access: "Public" };
    return isNamed || isAnyKnown(verdicts) ? stated : NOTHING;
  }

  #entryOf(collection: string): CollectionConfig | undefined {
    return this.#parts.archive.settings.get("collections", collection)?.value;
  }

  /** Embargoes and rules with an age move in steps of this, which hides more. */
  get #hour(): number {
    const nowMs = this.#parts.nowMs();
    return nowMs - (nowMs % HOUR_MS);
  }

  /** Nobody else can compute it, so it confirms no guess of a rule or a name. */
  #opaque(value: unknown): string {
    const text = Buffer.from(`asfp-v1/copy-version\n${JSON.stringify(value)}`);
    return hash("sha256", sign(null, text, this.#parts.signer().serviceKey), "base64url").slice(0, 22);
  }
}

function fitsResponse(ranges: readonly object[]): boolean {
  if (ranges.length === 0 || ranges.length > COPY_SOURCES.ranges) return false;
  return Buffer.byteLength(JSON.stringify(ranges)) < COPY_SOURCES.responseBytes / 2;
}
