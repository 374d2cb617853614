/** Tells the holders of copies where this archive's files come from, and what is allowed for them now. */
import { hash, type KeyObject, sign } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import { hiddenRangesOf, scopeOf } from "../../../archive/catalog/access.ts";
import { isClosedBriefly, isMirror } from "../../../archive/collections/mirror-states.ts";
import { type CopySource, restricts } from "../../../archive/copies/copy-sources.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import {
  type HiddenCaptures,
  type Hiding,
  hiddenCaptures,
  hidingOf,
} from "../../../archive/withdrawals/hidden-captures.ts";
import {
  CLOSED_RULES,
  type CollectionRules,
  hidesCaptures,
  rulesOf,
} from "../../../contract/collections/collection-rules.ts";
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
  readonly files: Pick<WithheldFiles, "heard" | "versionOf">;
  /** The node ids of the trusted peers. */
  readonly partners: () => readonly string[];
  readonly signer: () => { readonly serviceKey: KeyObject };
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
}

type Verdicts = Pick<WithheldResponse, "offered" | "partly" | "withheld">;
type Stated = Omit<WithheldResponse, "version" | "newest">;

interface Judged extends Pick<WithheldRequest, "collection"> {
  readonly hashes: readonly string[];
  readonly access: CollectionRules["access"];
  readonly ranges: readonly HiddenCaptures[];
  readonly isWithheld: (file: KnownFile) => boolean;
}

const HOUR_MS = 3_600_000;
const NOTHING: Verdicts = { offered: [], partly: [], withheld: [] };
const isAnyKnown = ({ offered, partly, withheld }: Verdicts): boolean =>
  offered.length + partly.length + withheld.length > 0;

/** A holder passes on that a source has become public, also before it has consented to that. */
const isStillRestricted = (source: CopySource): boolean => restricts(source) && source.isOpening !== true;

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
    const restricted = new Set([...(await policyCopies.restricted(collection, hashes, signal)).values()].flat());
    const describe = ([file, source]: (typeof held)[number]): Omit<SourcesResponse["sources"][number], "hashes"> => {
      if (mirror !== undefined) return { node_id: mirror.owner, collection: mirror.collection, mirrored: true, access };
      if (source === undefined) return { access };
      const { remote } = policyCopies.termsOf({ collection, source });
      const level = restricted.has(file) ? "Federation" : "Public";
      return { node_id: edits.presentId(source), ...(remote && { collection: remote }), access: level };
    };
    const groups = new Map<string, SourcesResponse["sources"][number]>();
    for (const one of held.filter(([file]) => !withheld.has(file))) {
      const [file, source] = one;
      const key = mirror === undefined ? `${source} ${restricted.has(file)}` : "";
      groups.getOrInsertComputed(key, () => ({ ...describe(one), hashes: [] })).hashes.push(file);
    }
    return { sources: [...groups.values()], withheld: [...withheld] };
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
    const { collection, source } = request;
    const relayed = source === undefined ? undefined : policyCopies.sources.find(collection, source);
    // Read first: a change in between then only makes the holder ask again.
    const version = await this.versionOf(collection, caller.isTrusted, signal, relayed);
    const [last] = (await blobs.blobs(collection, { limit: 1, after: undefined }, signal))?.blobs ?? [];
    const stated = await this.#stated(caller, request, relayed, signal);
    if (stated.access === undefined && !isAnyKnown(stated)) return { version: "", newest: "", ...NOTHING };
    return { version, newest: this.#opaque([collection, last?.hash, last?.receivedAt]), ...stated };
  }

  async #stated(
    caller: PeerCaller,
    { collection, source, hashes }: WithheldRequest,
    relayed: CopySource | undefined,
    signal: AbortSignal,
  ): Promise<Stated> {
    const { archive, files } = this.#parts;
    const state = archive.mirrorStates.all.get(collection);
    if (isMirror(state)) return this.#ofMirror(collection, state.rules, hashes, signal);
    if (source === undefined) return this.#ofOwn(caller, collection, hashes, signal);
    // Only the word of the source is passed on. This archive's own takedowns do not concern the copies of others.
    if (relayed === undefined) return NOTHING;
    const { isNarrowed, ...verdicts } = await files.heard(relayed, hashes, signal);
    const access = isNarrowed || isStillRestricted(relayed) ? "Federation" : "Public";
    return isAnyKnown(verdicts) ? { ...verdicts, access } : NOTHING;
  }

  /** Changes with the rules and withdrawals of the collection, and is the same after a restart. */
  async versionOf(collection: string, isPartner: boolean, signal: AbortSignal, relayed?: CopySource): Promise<string> {
    const { mirrorStates, withdrawals, withdrawnPages } = this.#parts.archive;
    const entry = this.#entryOf(collection);
    const pages = withdrawnPages.of(collection);
    const ofPages = this.#pageDigests.getOrInsertComputed(pages, () =>
      hash("sha256", pages.map(({ id }) => id).join()),
    );
    const ages = entry !== undefined && hidesCaptures({ ...entry, exclude: [] }) && this.#hour;
    const heard = relayed && [isStillRestricted(relayed), this.#parts.files.versionOf(collection)];
    const last = await withdrawals.lastIn(collection, signal);
    return this.#opaque([
      collection,
      entry && rulesOf(entry),
      mirrorStates.all.get(collection)?.rules,
      ofPages,
      ages,
      last,
      isPartner,
      heard,
    ]);
  }

  /** Changes with all that holders must hear of at once. */
  async stampOf(collection: string, signal: AbortSignal): Promise<string> {
    const partners = this.#entryOf(collection)?.access === "Federation" && this.#parts.partners();
    const relayed = [this.#parts.archive.policyCopies.sources.in(collection), this.#parts.files.versionOf(collection)];
    return hash("sha256", JSON.stringify([await this.versionOf(collection, true, signal), partners, relayed]));
  }

  async #ofOwn(
    caller: PeerCaller,
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<Stated> {
    const { policyCopies, withdrawnPages } = this.#parts.archive;
    const entry = this.#entryOf(collection) ?? CLOSED_RULES;
    const ranges = this.#hiddenUnder(entry, withdrawnPages.hiddenIn(collection)?.own);
    // A copy that an earlier release has passed on counts as this archive's at the caller.
    const ofSources = hashes.length === 0 ? undefined : await policyCopies.withWithheldPages(collection, signal);
    const isWithheld = ({ hash: file, hiddenBy }: KnownFile) => hiddenBy !== undefined || ofSources?.has(file) === true;
    const verdicts = await this.#verdicts({ collection, hashes, access: entry.access, ranges, isWithheld }, signal);
    const { access } = entry;
    if (access === "Private") return verdicts;
    if (!caller.isTrusted) return { ...verdicts, ...(isAnyKnown(verdicts) && { access }) };
    const partners = this.#parts.partners().slice(0, COPY_SOURCES.partners);
    const replaced = await this.#replacedAmong(collection, verdicts.withheld, signal);
    // A page can be withdrawn although this archive has lost its file.
    const needsRanges = verdicts.offered.length + verdicts.withheld.length - replaced.length < hashes.length;
    const hidden = ranges.map(({ keyFrom, keyTo, timeFrom, timeTo }) => ({
      ...{ key_from: keyFrom, key_to: keyTo, time_from: timeFrom, time_to: timeTo },
    }));
    return {
      ...verdicts,
      access,
      ...(access === "Federation" && { partners }),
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

  /** Passes on only the word of the owner. @param rules - the owner's; absent before its first record */
  async #ofMirror(
    collection: string,
    rules: CollectionRules | undefined,
    hashes: readonly string[],
    signal: AbortSignal,
  ) {
    if (rules === undefined) return NOTHING;
    const pages = this.#parts.archive.withdrawnPages.of(collection).filter(({ by }) => by === "owner");
    const ranges = this.#hiddenUnder(rules, hidingOf(pages.flatMap((page) => hiddenCaptures(page))));
    const isWithheld = ({ hiddenBy, withdrawal }: KnownFile) => hiddenBy !== undefined && withdrawal?.by === "owner";
    const { access } = rules;
    const verdicts = await this.#verdicts({ collection, hashes, access, ranges, isWithheld }, signal);
    return { ...verdicts, ...(isAnyKnown(verdicts) && access !== "Private" && { access }) };
  }

  async #verdicts({ collection, hashes, access, ranges, isWithheld }: Judged, signal: AbortSignal): Promise<Verdicts> {
    const { history, withdrawnPages } = this.#parts.archive;
    const states = [...(await history.states(collection, hashes, signal)).values()];
    const known = states.filter(({ isHeld, cause }) => isHeld || cause !== undefined);
    const withheld = new Set(known.flatMap((file) => (access === "Private" || isWithheld(file) ? file.hash : [])));
    const shown = known.flatMap((file) => (withheld.has(file.hash) || file.hiddenBy !== undefined ? [] : file.hash));
    const partly = new Set(
      shown.length === 0 ? [] : await withdrawnPages.mayHaveCaptures(collection, shown, ranges, signal),
    );
    return { offered: shown.filter((file) => !partly.has(file)), partly: [...partly], withheld: [...withheld] };
  }

  #hiddenUnder(rules: CollectionRules, pages: Hiding | undefined): readonly HiddenCaptures[] {
    return hiddenRangesOf(scopeOf({ ...rules, name: "" }, new Date(this.#hour), pages));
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
