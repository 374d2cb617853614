/**
 * Finds the captures that the selected ones need. A resource is needed if a capture names it, if a browser listed it as
 * loaded by a page, or if its recorded request names a page, a frame or one of their resources as `Referer`. Its address is
 * looked up as replay does, at the time of the page. A page is needed only if it is shown inside another one, so that links
 * lead to no other site. A document is a selected page, or a frame within one.
 */
import type { CaptureServices } from "../../archive/archive.ts";
import { isDocument } from "../../archive/captures/document-formats.ts";
import { isHtml } from "../../archive/captures/record-class.ts";
import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, isVisible, requestedKeysOf } from "../../archive/catalog/access.ts";
import { withoutNotes } from "../../archive/catalog/notes.ts";
import type { CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { SiteListService } from "../../archive/services/site-list.ts";
import { localView } from "../../archive/services/view.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { isTruncated } from "../../model/captures/truncation.ts";
import { joinCaptures, openScope } from "../../replay/cdx-queries/joined-captures.ts";
import { ReplayError } from "../../replay/errors.ts";
import { urlsToTry } from "../../replay/lookup/url-lookup.ts";
import { alternativesTo, bestCapture, nearest, secondsBetween } from "../../replay/nearest.ts";
import { recordKey } from "../../replay/originals.ts";
import { openCapture } from "../../replay/raw-capture.ts";
import { unlessDamaged } from "../../replay/record-copy.ts";
import { recordedRequest } from "../../replay/variants/recorded-request.ts";
import type { PackageParts } from "../../replay/wacz/wacz-export.ts";
import type { LinkSource } from "../crawl/frontier/targets.ts";
import { hiddenVisits } from "./hidden-visits.ts";
import { loadedResources, type NamedResources, namedResources } from "./named-resources.ts";
import { NearbyCaptures } from "./nearby-captures.ts";
import { rememberingKeys } from "./remembered-keys.ts";
import { type Requester, requesterOf } from "./requester.ts";
import { isWeb, type Search } from "./site-scope.ts";
import { UnnamedResources } from "./unnamed-resources.ts";

export interface SiteParts extends Omit<PackageParts, "stored" | "open" | "titles"> {
  readonly replay: Pick<CaptureServices, "cdx" | "captures">;
  readonly siteList: Pick<SiteListService, "recorded">;
}

interface Content extends NamedResources {
  readonly mime: string;
  readonly status: number;
  readonly isTruncated: boolean;
}

interface Reference {
  readonly url: string;
  /** `frame`: it may be a page. `loaded`: it may be one if its request came from inside a page. */
  readonly kind: "resource" | "frame" | "loaded";
  readonly source?: LinkSource | undefined;
  /** Set if the capture is known. */
  readonly capture?: StoredCapture;
}

/** Captures of one URL within this time belong to one visit: they are ranges of a file, or answers to other headers. */
const VISIT_SECONDS = 60;
/** A list is written when the browser leaves the page. One of another time may lack what this version loads. */
const LIST_SECONDS = 3_600;
/** The references of a resource are followed once for all pages of ten minutes, which share these digits. */
const PERIOD_DIGITS = 11;
const MAX_REMEMBERED_URLS = 200_000;
const MAX_REDIRECTS = 20;

export class NeededCaptures {
  /** The titles of the selected pages that were captured with status 200, by record. */
  readonly pages = new Map<string, string>();
  /** The records that may name further resources. */
  readonly partlyRead = new Set<string>();
  /** Captures with the addresses under which pages ask for them, where only the spelling differs. */
  readonly spellings = new Map<string, { readonly capture: StoredCapture; readonly url: string }>();
  readonly unnamed: UnnamedResources;
  readonly #parts: SiteParts;
  readonly #search: Search;
  readonly #captures: CaptureReader;
  /** The period for which the references of a record were last followed. */
  readonly #followed = new Map<string, string>();
  readonly #contents = new Map<string, Content | undefined>();
  #rememberedUrls = 0;

  constructor(parts: SiteParts, search: Search) {
    this.#parts = parts;
    this.#search = search;
    this.#captures = rememberingKeys(withoutNotes(parts.index));
    const nearby = new NearbyCaptures(parts.index, search.scope.name, search.signal);
    this.unnamed = new UnnamedResources(search, {
      near: (hash, pages) => nearby.around(hash, pages),
      isNearHidden: hiddenVisits(parts.index, search),
      requesterOf: (capture) => this.#requesterOf(capture),
      typeOf: async (capture) => (await this.#contentOf(capture, undefined))?.mime ?? "",
    });
  }

  /** The selected captures, and those that they need. Some are repeated. @param selected - oldest first */
  async *of(selected: readonly StoredCapture[]): AsyncGenerator<StoredCapture, void> {
    for (const capture of selected) {
      yield capture;
      yield* this.#neededBy(capture);
    }
    for await (const found of this.unnamed.find())
      yield* this.#follow([{ ...found, url: found.capture.url }], found.capture.timestamp, false);
  }

  async *#neededBy(capture: StoredCapture): AsyncGenerator<StoredCapture, void> {
    // A redirect is followed only on the way to a resource.
    const isRedirect = capture.redirect !== undefined;
    const content = isRedirect ? undefined : await this.#contentOf(capture, undefined);
    const isPage = content !== undefined && isHtml(content.mime);
    if (isPage && content.status === 200) this.pages.set(recordKey(capture), content.title ?? "");
    const { loaded, isListed } = isPage || isRedirect ? await this.#loadedBy(capture) : { loaded: [], isListed: false };
    this.unnamed.note(capture, isPage ? { mayLoadMore: content.hasCode === true && !isListed } : undefined);
    // A browser had it in its cache, so replay shows another capture.
    const cached = content?.status === 304 ? [{ url: capture.url, kind: "frame" } as const] : [];
    yield* this.#follow([...referencesIn(content), ...loaded, ...cached], capture.timestamp, isListed);
  }

  /** @param isListed - whether a browser listed all that the page and its frames loaded */
  async *#follow(first: readonly Reference[], at: string, isListed: boolean): AsyncGenerator<StoredCapture, void> {
    // The loop also visits the entries that are added, and each only once.
    const references = new Map<string, Reference>();
    const add = (more: readonly Reference[]) => {
      for (const one of more) references.set(`${one.kind} ${one.url}`, one);
    };
    add(first);
    for (const reference of references.values()) {
      this.#search.signal.throwIfAborted();
      this.unnamed.noteHost(reference.url);
      for (const capture of reference.capture ? [reference.capture] : await this.#shownFor(reference, at)) {
        if (!(await this.#isEmbedded(capture, reference))) continue;
        yield capture;
        add(await this.#referencesFrom(capture, reference, at, isListed));
      }
    }
  }

  /** False for a page that the reference only leads to. */
  async #isEmbedded(capture: StoredCapture, { kind, source }: Reference): Promise<boolean> {
    if (capture.redirect !== undefined) return true;
    const content = await this.#contentOf(capture, source);
    const { mime, status = 200 } = content ?? capture;
    const isPage = status < 300 && content?.isMistyped !== true && (isHtml(mime) || isDocument(mime));
    if (!isPage || kind !== "loaded") return !isPage || kind === "frame";
    // A list also has the pages that the browser prefetched or went to.
    return (await this.#requesterOf(capture)).isFromInsidePage;
  }

  async #referencesFrom(
    capture: StoredCapture,
    { kind, source }: Reference,
    at: string,
    isListed: boolean,
  ): Promise<readonly Reference[]> {
    this.unnamed.note(capture);
    const target = targetOf(capture);
    // A site can redirect to any address, also to that of a screenshot or of a crawler's log.
    if (target !== undefined) return isWeb(target) ? [{ url: target, kind, source }] : [];
    this.#followed.set(recordKey(capture), at.slice(0, PERIOD_DIGITS));
    const content = await this.#contentOf(capture, source);
    // Browsers do not render the error page of an image or a script.
    if (content === undefined || (content.status >= 400 && kind !== "frame")) return [];
    if (isHtml(content.mime)) this.unnamed.note(capture, { mayLoadMore: content.hasCode === true && !isListed });
    return [...referencesIn(content), ...(content.forward === undefined ? [] : [{ url: content.forward, kind }])];
  }

  /** The captures from which replay chooses for this address. */
  async #shownFor(reference: Reference, timestamp: string): Promise<readonly StoredCapture[]> {
    const { replay } = this.#parts;
    const { signal } = this.#search;
    const wanted = { url: reference.url, timestamp, use: reference.kind === "frame" ? "page" : "resource" } as const;
    const view = { ...localView(this.#search.scope.name), requestedUrl: wanted.url };
    const lookUp = {
      cdx: replay.cdx.query.bind(replay.cdx, view),
      nearest: replay.captures.nearest.bind(replay.captures, view),
    };
    for await (const url of urlsToTry(lookUp, wanted, signal)) {
      const scope =
        url === wanted.url ? this.#search.scope : { ...this.#search.scope, requestedKeys: requestedKeysOf(wanted.url) };
      const best = await bestCapture(this.#captures, scope, { ...wanted, url }, signal);
      if (best === undefined || best.type === "conversion") continue;
      const isSettled = this.#followed.get(recordKey(best)) === timestamp.slice(0, PERIOD_DIGITS);
      const [first = best, ...others] = isSettled ? [] : await this.#ownOf(best, scope);
      this.#noteSpelling(first, wanted.url);
      if (isSettled) return [];
      return [first, ...others, ...(await this.#substitutes(first, scope, reference, timestamp))];
    }
    return [];
  }

  #noteSpelling(capture: StoredCapture, url: string): void {
    if (capture.url !== url && capture.urlkey === surt(url))
      this.spellings.set(`${recordKey(capture)} ${url}`, { capture, url });
  }

  /** The captures of the same visit, without those that other sites requested, unless there are only such. */
  async #ownOf(best: StoredCapture, scope: AccessScope): Promise<readonly StoredCapture[]> {
    const captures = [best, ...(await this.#ofSameVisit(best, scope))];
    if (captures.length === 1) return captures;
    const own: StoredCapture[] = [];
    for (const one of captures) if (!this.unnamed.isOfOtherSite(await this.#requesterOf(one))) own.push(one);
    return own.length > 0 ? own : captures;
  }

  async #ofSameVisit(best: StoredCapture, scope: AccessScope): Promise<readonly StoredCapture[]> {
    const found: StoredCapture[] = [];
    for (const descending of [false, true]) {
      const times = descending
        ? { timeFrom: undefined, timeTo: best.timestamp }
        : { timeFrom: best.timestamp, timeTo: undefined };
      const range = { keyFrom: best.urlkey, keyTo: undefined, descending, ...times };
      for await (const batch of this.#captures.scan(scope.name, range, this.#search.signal)) {
        const near = batch.filter((other) => secondsBetween(other, best) <= VISIT_SECONDS);
        found.push(...near.filter((other) => other.url === best.url && other.digest !== best.digest));
        if (near.length < batch.length) break;
      }
    }
    return found.filter((other) => other.type !== "conversion" && isVisible(scope, other));
  }

  /** What replay shows in place of a capture that is unreadable or truncated. */
  async #substitutes(best: StoredCapture, scope: AccessScope, { source }: Reference, at: string) {
    const { signal } = this.#search;
    const isWhole = async (one: StoredCapture) => (await this.#contentOf(one, source))?.isTruncated === false;
    if (best.redirect !== undefined || (await isWhole(best))) return [];
    const wanted = { url: best.url, timestamp: at, use: "resource", truncated: best } as const;
    for await (const other of alternativesTo(this.#captures, scope, wanted, signal))
      if (await isWhole(other)) return [other];
    return [];
  }

  /** What browsers loaded for a page, in the visit that is nearest to this capture. Each route of a page has a list. */
  async #loadedBy(page: StoredCapture): Promise<{ loaded: readonly Reference[]; isListed: boolean }> {
    const { scope, signal } = this.#search;
    const wanted = { urlkey: surt(`urn:pageinfo:${page.url}`), at: page.timestamp };
    const references: Reference[] = [];
    const routes = new Set<string>();
    let isListed = false;
    for (;;) {
      const list = await nearest(this.#captures, scope, { ...wanted, fits: ({ url }) => !routes.has(url) }, signal);
      if (list === undefined) return { loaded: references, isListed };
      routes.add(list.url);
      if (!(await this.#staysInSite(page.url, list.timestamp))) continue;
      isListed ||= secondsBetween(list, page) <= LIST_SECONDS;
      for (const url of await this.#listed(list, page))
        if (surt(url) !== page.urlkey) references.push({ url, kind: "loaded" });
    }
  }

  /** The list itself is not in the package, so what it lacks is counted for its page. */
  async #listed(list: StoredCapture, page: StoredCapture): Promise<readonly string[]> {
    const content = await this.#contentOf(list, undefined);
    if (content === undefined || content.isCut) this.partlyRead.add(recordKey(page));
    return content?.urls ?? [];
  }

  /** Crawlers file the list under the address that they opened, also if that led to another site or to a hidden page. */
  async #staysInSite(start: string, timestamp: string): Promise<boolean> {
    const { scope, site, signal } = this.#search;
    let url = start;
    for (let hop = 0; hop < MAX_REDIRECTS && site.has(url); hop++) {
      const capture = await bestCapture(this.#captures, scope, { url, timestamp }, signal);
      if (capture === undefined) return false;
      const next = targetOf(capture) ?? (await this.#contentOf(capture, undefined))?.forward;
      if (next === undefined || surt(next) === capture.urlkey) return true;
      url = next;
    }
    return false;
  }

  async #requesterOf({ hash, place }: StoredCapture): Promise<Requester> {
    const read = async () => {
      await using file = await this.#parts.integrity.open(hash);
      return await recordedRequest(file, place, this.#search.signal);
    };
    return requesterOf(await unlessDamaged(read()));
  }

  /** @returns `undefined` if it cannot be read */
  async #contentOf(capture: StoredCapture, source: LinkSource | undefined): Promise<Content | undefined> {
    // What a script names depends on the page that loads it.
    const name = `${recordKey(capture)} ${/script|revisit|mpegurl|xsl/i.test(capture.mime) ? originOf(source) : ""}`;
    if (this.#contents.has(name)) return this.#contents.get(name);
    const content = await unlessDamaged(this.#read(capture, source)).catch((error: unknown) => {
      if (error instanceof ReplayError) return undefined;
      throw error;
    });
    if (content === undefined || content.isCut) this.partlyRead.add(recordKey(capture));
    if (this.#rememberedUrls > MAX_REMEMBERED_URLS) {
      this.#contents.clear();
      this.#rememberedUrls = 0;
    }
    this.#rememberedUrls += 4 + (content?.urls.length ?? 0);
    this.#contents.set(name, content);
    return content;
  }

  async #read(capture: StoredCapture, source: LinkSource | undefined): Promise<Content> {
    const { index, integrity, scopeOf } = this.#parts;
    const { readable, signal } = this.#search;
    const scopes = capture.type === "revisit" ? readable.flatMap((name) => scopeOf(name) ?? []) : [];
    const deps = { captures: joinCaptures(index, scopes), open: integrity.open };
    await using opened = await openCapture(deps, openScope(""), capture, signal);
    const named = await (capture.url.startsWith("urn:") ? loadedResources(opened) : namedResources(opened, source));
    const mime = fieldOf(opened.headers, "content-type")?.split(";")[0]?.trim().toLowerCase() ?? "";
    // A page without a type is recognised by its content.
    const isMarkup = named.frames !== undefined;
    return { ...named, mime: isMarkup ? "text/html" : mime, status: opened.status, isTruncated: isTruncated(opened) };
  }
}

const originOf = (source: LinkSource | undefined): string => URL.parse(source?.base ?? "")?.origin ?? "";

const targetOf = ({ redirect, url }: StoredCapture): string | undefined =>
  redirect === undefined ? undefined : URL.parse(redirect, url)?.href;

function referencesIn({ urls, frames, source }: NamedResources = { urls: [] }): readonly Reference[] {
  return urls.map((url) => ({ url, kind: frames?.has(url) ? "frame" : "resource", source }));
}
