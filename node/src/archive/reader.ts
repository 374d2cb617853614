/**
 * Reads captures for one caller. It chooses the collections, peers and other archives that the caller may read, and
 * the services below it hide what exclusions, embargoes and withdrawals hide. Routes and operations get only this.
 */

import { withoutFullText } from "../contract/collections/collection-costs.ts";
import { ALL_ARCHIVES } from "../contract/collections/replay-path.ts";
import { addressOfSite, parseSite } from "../contract/collections/site-address.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { searchNamesOf } from "../model/collections/copy-name.ts";
import { type AccessPolicy, audienceOf, holdersFor } from "./access.ts";
import type {
  ArchiveServices,
  CaptureServices,
  FederatedRequest,
  FederatedResponse,
  FederatedSearchService,
} from "./archive.ts";
import { ANONYMOUS, type Caller } from "./caller.ts";
import type { CaptureUse } from "./captures/capture-choice.ts";
import { missingStreams } from "./captures/missing-streams.ts";
import { AccessError } from "./errors.ts";
import { type CurrentCaller, originalSources } from "./original-sources.ts";
import { type CaptureQueryOutcome, type MissingArchive, noteOutcomes } from "./services/archive-outcomes.ts";
import type { WantedText } from "./services/capture-text-service.ts";
import type { ExportBatch, ExportContent, ExportSelection, HitBatch } from "./services/export-service.ts";
import type { HeldCapture } from "./services/held-captures.ts";
import type { MissingResourceService } from "./services/missing-resources.ts";
import type {
  CaptureSearchService,
  ListedCapture,
  ListPage,
  NamedCapture,
  RawCapture,
  RecordFile,
  SharedCaptureService,
} from "./services/raw-capture-service.ts";
import type { ListedSite, SiteListing, SiteMatches, SiteQuery } from "./services/site-list.ts";
import { type Audience, localView, type View } from "./services/view.ts";
import type { ChangeSelection, WatchedSearch } from "./services/watch-service.ts";

export interface ReaderSources {
  readonly access: AccessPolicy;
  readonly services: CaptureServices & Pick<ArchiveServices, "omissions">;
  /** Opens captures, also those of other archives. */
  readonly captures: SharedCaptureService;
  readonly mementos: Pick<CaptureSearchService, "listAll">;
  readonly federated: FederatedSearchService;
  readonly nodeId?: () => string;
  readonly peerName?: ((nodeId: string) => string) | undefined;
}

export type ReaderFor = (caller: Caller) => Reader;

/** A search of what the caller may read. */
export interface Search extends FederatedRequest {
  /** Those of `named` that select nothing in this archive. */
  readonly elsewhere: readonly string[];
  /** Those of `withoutFullText` that this archive owns. Other archives may answer for a mirror. */
  readonly switchedOff: readonly string[];
  run(
    signal: AbortSignal,
    change?: Partial<Pick<FederatedRequest, "q" | "sort" | "offset" | "limit" | "scope" | "snapshot" | "needsListing">>,
  ): Promise<FederatedResponse>;
  /** The listed sites of this archive whose descriptions match. */
  sites(limit: number, signal: AbortSignal): Promise<SiteMatches>;
  export(content: ExportContent, signal: AbortSignal, currentCaller?: CurrentCaller): AsyncIterable<ExportBatch>;
  /** Every hit in this archive. @param needsAllWords - whether pages that lack a word are left out, however few remain */
  ownHits(needsAllWords: boolean, signal: AbortSignal): AsyncIterable<HitBatch>;
  /** The WARC records of hits in this archive. */
  records(hits: readonly NamedCapture[], signal: AbortSignal, currentCaller?: CurrentCaller): Promise<RecordFile>;
}

/** A method that takes a name throws `AccessError` if the caller may not read that collection. */
export class Reader {
  readonly #sources: ReaderSources;
  readonly #caller: Caller;

  constructor(sources: ReaderSources, caller: Caller) {
    this.#sources = sources;
    this.#caller = caller;
  }

  /** What a path shows: a collection, or several archives. */
  view(name: string): ViewReader {
    return new ViewReader(this.#sources, this, this.#sources.access.view(this.#caller, name));
  }

  /** These collections as one. Without names: all that the caller may read. */
  collections(names: readonly string[]): ViewReader {
    if (names.length === 0) this.#sources.access.requireOpen(this.#caller);
    const all = names.length === 0 ? this.#sources.access.allReadable(this.#caller).map(({ name }) => name) : undefined;
    const collections = all ?? names.map((name) => this.#readable(name));
    const view = { name: ALL_ARCHIVES, collections, audience: undefined, ...holdersFor(this.#caller) };
    return new ViewReader(this.#sources, this, view);
  }

  /** The captures of the peers alone. */
  peers(): ViewReader {
    return new ViewReader(this.#sources, this, {
      name: ALL_ARCHIVES,
      collections: [],
      audience: audienceOf(this.#caller),
    });
  }

  /** What this archive itself holds of a collection or a trial. */
  local(name: string): ViewReader {
    return new ViewReader(this.#sources, this, localView(this.#sources.access.viewable(this.#caller, name)));
  }

  /** A named collection that the caller may not read is treated like one that does not exist, so that it stays secret. */
  search(asked: Omit<FederatedRequest, "collections" | "withoutFullText" | "audience">): Search {
    const { access, federated, services } = this.#sources;
    const self = this.#sources.nodeId?.() ?? "";
    const selects = (name: string, one: CollectionConfig) => searchNamesOf(one, self).includes(name);
    const isSelected = (one: CollectionConfig) => asked.named?.some((name) => selects(name, one)) ?? true;
    const readable = access.allReadable(this.#caller).filter(isSelected);
    const opening = access.openingFor(this.#caller).filter(isSelected);
    // An export cannot say that it is partial.
    const complete = (): FederatedRequest => {
      if (opening.length > 0) throw new AccessError("COLLECTION_OPENING", {});
      return request;
    };
    const collections = readable.map(({ name }) => name);
    const audience = audienceOf(this.#caller) ?? "public";
    const request = { ...asked, collections, withoutFullText: withoutFullText(readable), audience };
    const isSearched = ({ collection }: NamedCapture) => collections.includes(collection);
    const isOffered = (name: string) => asked.named !== undefined || !access.isUnlisted(this.#caller, name);
    return {
      ...request,
      elsewhere: asked.named?.filter((name) => ![...readable, ...opening].some((one) => selects(name, one))) ?? [],
      switchedOff: withoutFullText(readable.filter(({ mirror }) => mirror === undefined)),
      run: async (signal, change) => {
        const found = await federated.search(change === undefined ? request : { ...request, ...change }, signal);
        const collection = found.facets.collection?.filter(({ value }) => isOffered(value));
        const partlyIndexed = await services.omissions.affected(collections.filter(isOffered), signal);
        return {
          ...found,
          ...(collection && { facets: { ...found.facets, collection } }),
          ...(found.collections && {
            collections: found.collections.filter(({ local }) => !local || isOffered(local)),
          }),
          ...(found.unindexed && { unindexed: found.unindexed.filter(({ local }) => !local || isOffered(local)) }),
          ...(partlyIndexed.length > 0 && { partlyIndexed: [...partlyIndexed] }),
          ...(opening.length > 0 && asPartial(found)),
        };
      },
      sites: (limit, signal) => services.siteList.matching(collections.filter(isOffered), asked.q, limit, signal),
      export: (content, signal, caller) =>
        services.exports.ofSearch(complete(), content, this.#originals(caller), signal),
      ownHits: (needsAllWords, signal) => services.exports.hitsOf(complete(), needsAllWords, signal),
      records: (hits, signal, caller) =>
        services.captureRecords.copy(hits.filter(isSearched), this.#originals(caller), signal),
    };
  }

  export(
    collection: string,
    content: ExportContent,
    signal: AbortSignal,
    currentCaller?: CurrentCaller,
    selection: ExportSelection = {},
  ) {
    const { exports } = this.#sources.services;
    return exports.ofCollection(this.#readable(collection), selection, content, this.#originals(currentCaller), signal);
  }

  async sites(collection: string, query: SiteQuery, signal: AbortSignal): Promise<SiteListing> {
    const listing = await this.#sources.services.siteList.list(this.#readable(collection), query, signal);
    return { ...listing, sites: await this.#connected(collection, listing.sites, signal) };
  }

  async describedSites(collection: string, signal: AbortSignal) {
    const sites = await this.#sources.services.siteList.described(this.#readable(collection), signal);
    return sites && this.#connected(collection, sites, signal);
  }

  /** `continuesAt` is also given for a site that is not listed, so that its permanent link can lead on. */
  async site(collection: string, address: string, signal: AbortSignal) {
    const { site, isUpdating } = await this.#sources.services.siteList.find(
      this.#readable(collection),
      address,
      signal,
    );
    const wanted = parseSite(`http://${address}`).site ?? { host: address };
    const [relations] = await this.#relations(collection, [addressOfSite(wanted)], signal);
    return { site: site && { ...site, ...relations }, isUpdating, continuesAt: relations?.continuesAt };
  }

  async #connected(
    collection: string,
    sites: readonly ListedSite[],
    signal: AbortSignal,
  ): Promise<readonly ListedSite[]> {
    const relations = await this.#relations(collection, sites.map(addressOfSite), signal);
    return sites.map((site, at) => ({ ...site, ...relations[at] }));
  }

  #relations(collection: string, addresses: readonly string[], signal: AbortSignal) {
    const { access, services } = this.#sources;
    const isReadable = (name: string) => access.isReadable(this.#caller, name);
    return services.siteList.relations(this.#readable(collection), addresses, isReadable, signal);
  }

  /** Those of these URLs of which the collection shows a capture. */
  shownOf(collection: string, urls: readonly string[], signal: AbortSignal) {
    return this.#sources.services.captureLists.shownOf(this.#readable(collection), urls, signal);
  }

  /** Whether the view of all archives includes a Memento or CDX archive for the public. */
  get hasOtherArchives(): boolean {
    const { access, captures } = this.#sources;
    return (captures.otherArchives?.(access.view(ANONYMOUS, ALL_ARCHIVES)).length ?? 0) > 0;
  }

  #originals(currentCaller: CurrentCaller = () => this.#caller) {
    return originalSources(this.#sources.access, currentCaller);
  }

  #readable(name: string): string {
    return this.#sources.access.readable(this.#caller, name).name;
  }
}

/** What changes in the response of a search that had to leave out a collection which is about to open. */
function asPartial({ coverage, notice }: FederatedResponse): Partial<FederatedResponse> {
  const reason = "a collection is unavailable for a few seconds after a failover, so its pages are missing";
  const local =
    coverage.local.status === "ok" ? { ...coverage.local, status: "partial" as const, reason } : coverage.local;
  return {
    isOpening: true,
    totalIsLowerBound: true,
    ranking: "approximate",
    coverage: { ...coverage, local },
    notice: notice === undefined ? reason : `${reason}; ${notice}`,
  };
}

/** No value makes a view show a collection or an archive that its caller may not read. */
interface Narrowing extends Partial<Pick<View, "name" | "collections" | "peers" | "digest">> {
  readonly audience?: undefined;
  readonly otherArchives?: undefined;
}

/** The captures of one view. The services that its methods call describe the parameters. */
class ViewReader {
  readonly name: string;
  readonly collections: readonly string[];
  readonly audience: Audience | undefined;
  /** For other views of the same caller. */
  readonly reader: Reader;
  /** Whether the collections may hide more than when this was last called, or when the view was opened. */
  readonly hasNewRestriction: () => boolean;
  readonly #sources: ReaderSources;
  readonly #view: View;

  constructor(sources: ReaderSources, reader: Reader, view: View, watch?: () => boolean) {
    ({ name: this.name, collections: this.collections, audience: this.audience } = view);
    this.reader = reader;
    this.hasNewRestriction = watch ?? sources.access.watchRestrictions(view.collections);
    this.#sources = sources;
    this.#view = { outcomes: new Map(), ...view };
  }

  get mayAskOtherArchives(): boolean {
    return this.#view.otherArchives !== undefined;
  }

  get spansArchives(): boolean {
    return this.#sources.access.spansArchives(this.name);
  }

  get isPublic(): boolean {
    return this.#sources.access.isPublic(this.#view);
  }

  narrowed(change: Narrowing): ViewReader {
    const collections = change.collections?.filter((name) => this.collections.includes(name)) ?? this.collections;
    return this.#with({ ...this.#view, ...change, collections });
  }

  /** What this archive itself holds of some of the collections. */
  only(names: readonly string[], name = this.name): ViewReader {
    return this.#with({
      name,
      collections: names.filter((one) => this.collections.includes(one)),
      audience: undefined,
    });
  }

  /** For replay in a browser, which also asks the holders that policies name. */
  withAllHolders(): ViewReader {
    return this.#view.holders === undefined ? this : this.#with({ ...this.#view, holders: "of-all" });
  }

  /** For one request of a browser. */
  accepting(accept: string): ViewReader {
    return this.#with({ ...this.#view, accept });
  }

  /** For captures that are shown in place of this URL. The reader's own request, which is named first, is kept. */
  inPlaceOf(url: string | undefined): ViewReader {
    return this.#with({ ...this.#view, requestedUrl: this.#view.requestedUrl ?? url });
  }

  /** The streams of a playlist that this view cannot show for a page of that time. Consumes a playlist. */
  missingStreams(playlist: RawCapture, timestamp: string, signal: AbortSignal) {
    return missingStreams(playlist, (url) => this.nearest(timestamp, url, signal, "resource"));
  }

  /** The view that is sure to show a capture of `listAll`. */
  showing({ otherArchive }: ListedCapture): ViewReader {
    return otherArchive === undefined ? this : this.reader.view(otherArchive.view);
  }

  nearest(timestamp: string, url: string, signal: AbortSignal, use?: CaptureUse) {
    return this.#sources.captures.nearest(this.#view, timestamp, url, signal, use);
  }

  async listAll(url: string, page: ListPage, signal: AbortSignal) {
    const found = await this.#sources.mementos.listAll(this.#view, url, page, signal);
    noteOutcomes(this.#view.outcomes, found.archives);
    return found;
  }

  listLocal(url: string, page: ListPage, signal: AbortSignal) {
    return this.#sources.services.captureLists.list(this.#view, url, page, signal);
  }

  heldAt(wanted: Pick<NamedCapture, "url" | "timestamp">, signal: AbortSignal) {
    return this.#sources.services.heldCaptures.at(this.#view, wanted, signal);
  }

  softwareOf(held: HeldCapture, signal: AbortSignal) {
    return this.#sources.services.heldCaptures.softwareOf(held, signal);
  }

  localTimes(url: string, limit: number, signal: AbortSignal) {
    return this.#sources.services.captureLists.times(this.#view, url, limit, signal);
  }

  bestLocal(url: string, timestamp: string, signal: AbortSignal) {
    return this.#sources.services.captureLists.best(this.#view, url, timestamp, signal);
  }

  cdx(params: URLSearchParams, signal: AbortSignal, pathPrefix?: string) {
    return this.#sources.services.cdx.query(this.#view, params, signal, pathPrefix);
  }

  /** The same from a sort key on. */
  cdxFrom(firstKey: string, params: URLSearchParams, signal: AbortSignal) {
    return this.#sources.services.cdx.query({ ...this.#view, firstKey }, params, signal);
  }

  /** The same with the notes of crawlers, as the CDX API has them. */
  pywbCdx(params: URLSearchParams, signal: AbortSignal, pathPrefix?: string) {
    return this.#sources.services.cdx.query({ ...this.#view, withNotes: true }, params, signal, pathPrefix);
  }

  waybackCdx(params: URLSearchParams, signal: AbortSignal) {
    return this.#sources.services.cdx.wayback({ ...this.#view, withNotes: true }, params, signal);
  }

  origins(keyPrefix: string, signal: AbortSignal) {
    return this.#sources.services.origins.startingWith(this.#view, keyPrefix, signal);
  }

  text(capture: WantedText, signal: AbortSignal) {
    const { services, captures } = this.#sources;
    return services.texts.read({ captures, view: this.#view }, capture, signal);
  }

  history(listed: readonly ListedCapture[], budgetMs: number, signal: AbortSignal) {
    const { services, captures } = this.#sources;
    return services.texts.history({ captures, view: this.#view }, listed, budgetMs, signal);
  }

  changes(url: string, selection: ChangeSelection, signal: AbortSignal) {
    return this.#sources.services.watches.changes({ url, collections: this.collections }, selection, signal);
  }

  newMatches(search: Omit<WatchedSearch, "collections">, signal: AbortSignal) {
    return this.#sources.services.watches.newMatches({ ...search, collections: this.collections }, signal);
  }

  /** @param finder - one that also knows what the scripts of the page request */
  missing(page: Pick<NamedCapture, "url" | "timestamp">, signal: AbortSignal, finder?: MissingResourceService) {
    return (finder ?? this.#sources.services.missingResources).of(this.#view, page, signal);
  }

  holderOutcomes() {
    return this.#sources.captures.holderOutcomes(this.#view);
  }

  /** Whether each other archive has answered the look-ups so far. */
  outcomes(): readonly CaptureQueryOutcome[] {
    const all = new Map(this.#view.outcomes);
    noteOutcomes(all, this.holderOutcomes());
    return [...all.values()];
  }

  missingArchives(): readonly MissingArchive[] {
    const viewOf = (nodeId: string | undefined) => this.otherArchives().find(({ id }) => id === nodeId)?.view;
    return this.outcomes()
      .filter(({ hasAnswered }) => !hasAnswered)
      .map(({ nodeId, hasRefused = false }) => ({ name: this.nameOf(nodeId), view: viewOf(nodeId), hasRefused }));
  }

  /** Of a peer, or of a Memento or CDX archive. */
  nameOf(nodeId: string | undefined): string | undefined {
    if (nodeId === undefined) return undefined;
    return this.otherArchives().find(({ id }) => id === nodeId)?.name ?? this.#sources.peerName?.(nodeId);
  }

  otherArchives() {
    return this.#sources.captures.otherArchives?.(this.#view) ?? [];
  }

  #with(view: View): ViewReader {
    return new ViewReader(this.#sources, this.reader, view, this.hasNewRestriction);
  }
}

/** Only a `Reader` makes one. */
export type { ViewReader };
