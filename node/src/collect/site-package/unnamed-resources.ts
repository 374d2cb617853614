/**
 * Finds the resources that no capture or list names, such as those whose address a script computes. The candidates are the
 * visible captures near a document of the package. One is taken if a document of the package made the request, in the visit
 * of one of its pages. Without a `Referer`, it may belong to any page, so only what all visitors get alike is taken. What
 * may belong to the package and is not taken is counted.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { classOf, isHtml, isNote } from "../../archive/captures/record-class.ts";
import { surt } from "../../archive/captures/surt.ts";
import { isVisible } from "../../archive/catalog/access.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { recordKey } from "../../replay/originals.ts";
import type { NearbyCapture, NearbyPage, Stretch } from "./nearby-captures.ts";
import { type Requester, requesterOf } from "./requester.ts";
import { isWeb, type Search } from "./site-scope.ts";

interface Sources {
  readonly near: (hash: string, documents: readonly NearbyPage[]) => AsyncIterable<Stretch>;
  readonly isNearHidden: (capture: StoredCapture, ofHost?: string) => Promise<boolean>;
  readonly requesterOf: (capture: StoredCapture) => Promise<Requester>;
  /** Reads the media type, which the index lacks for a revisit. */
  readonly typeOf: (capture: StoredCapture) => Promise<string>;
}

interface Found {
  readonly capture: StoredCapture;
  /** `frame`: it may be a page. */
  readonly kind: "resource" | "frame";
}

interface Row extends NearbyCapture {
  readonly request: Requester;
  /** Whether the `Referer` is only an origin, of which something hidden was captured at about this time. */
  readonly isOfHiddenOrigin: boolean;
}

interface Candidate extends Row {
  /** Of those that the `Referer` may name: the last document before the capture, or else the first after it. */
  readonly document: StoredCapture | undefined;
  /** The page that was opened last, in whose visit it was captured. */
  readonly page: StoredCapture | undefined;
  /** False if its place tells nothing: a hidden page is near, or the start of its visit is out of sight. */
  readonly isPlaced: boolean;
  /** Whether the `Referer` may name a hidden document too. */
  readonly mayBeOfHidden: boolean;
}

const MAX_REQUESTERS = 20_000;
/** More than a package has addresses, so that some remain to be counted. */
const MAX_DOUBTFUL = 250_000;
const UNKNOWN = requesterOf();
const SHARED_TYPE = /(?:java|ecma|j)script|^text\/css$|font/i;
const SHARED_NAME = /^[^?]*\.(?:m?js|css|woff2?|[ot]tf|eot)(?:$|\?)/i;
/** Crawlers request these for themselves. */
const OF_CRAWLER = /^[^/]*\/\/[^/]*\/(?:robots\.txt|sitemap[^/]*\.xml|favicon\.ico)$/i;
const HOME_PAGE = /^[^/]*\/\/[^/?]*\/?$/;

export class UnnamedResources {
  readonly #search: Search;
  readonly #sources: Sources;
  /** The records of the package, their keys, and the keys of those that are no redirects. */
  readonly #records = new Set<string>();
  readonly #keys = new Set<string>();
  readonly #referers = new Set<string>();
  readonly #hosts = new Set<string>();
  /** As in keys. Whatever these have besides the selected captures is of another owner or period. */
  readonly #siteHosts = new Set<string>();
  /** Those of the documents. */
  readonly #origins = new Set<string>();
  readonly #documents = new Set<string>();
  /** By file, the documents whose surroundings are still to be searched. */
  readonly #pending = new Map<string, NearbyPage[]>();
  /** A file is searched again when a frame is found in it. */
  readonly #requesters = new Map<string, Requester>();
  readonly #doubtful = new Set<string>();

  constructor(search: Search, sources: Sources) {
    this.#search = search;
    this.#sources = sources;
  }

  /** How many addresses the documents may need, and the package lacks. */
  get unassigned(): number {
    return this.#doubtful.difference(this.#keys).size;
  }

  /** Call it for each capture of the package. @param document - set if it is one */
  note(capture: StoredCapture, document?: { readonly mayLoadMore: boolean }): void {
    this.#records.add(recordKey(capture));
    this.#keys.add(capture.urlkey);
    if (this.#search.site.has(capture.url)) this.#siteHosts.add(keyHostOf(capture));
    if (capture.redirect === undefined) this.#referers.add(capture.urlkey);
    if (document === undefined || this.#documents.has(recordKey(capture))) return;
    this.noteHost(capture.url);
    this.#origins.add(originOf(capture.url));
    this.#documents.add(recordKey(capture));
    this.#pending.getOrInsert(capture.hash, []).push({ capture, ...document });
  }

  /** Call it for each address that a document uses, also if it was not captured. */
  noteHost(url: string): void {
    this.#hosts.add(hostOf(url));
  }

  /** Whether the request names a host or an origin that the package does not use. */
  isOfOtherSite({ referer, origin }: Requester): boolean {
    if (origin !== undefined && !this.#origins.has(origin)) return true;
    return referer !== undefined && !this.#hosts.has(hostOf(referer)) && !this.#search.site.has(referer);
  }

  /** What is noted meanwhile leads to further results. */
  async *find(): AsyncGenerator<Found, void> {
    for (const [hash, documents] of this.#pending) {
      this.#pending.delete(hash);
      for await (const { captures, isFileStart } of this.#sources.near(hash, documents)) {
        // The visit of a hidden page may continue from another file.
        const isStart =
          isFileStart && captures[0] !== undefined && !(await this.#sources.isNearHidden(captures[0].capture));
        yield* this.#takeFrom(this.#candidates(hash, await this.#withRequests(captures), isStart));
      }
    }
  }

  async *#takeFrom(candidates: readonly Candidate[]): AsyncGenerator<Found, void> {
    const open = new Set(candidates);
    for (let before = -1; before !== open.size;) {
      before = open.size;
      await nextTurn(undefined, { signal: this.#search.signal });
      for (const candidate of open) {
        const kind = await this.#kindOf(candidate);
        if (kind === undefined) continue;
        open.delete(candidate);
        yield { capture: candidate.capture, kind };
      }
    }
    // A result may have turned out to be a page, and have been left out.
    for (const candidate of candidates) {
      const { urlkey } = candidate.capture;
      if (this.#keys.has(urlkey) || this.#doubtful.size >= MAX_DOUBTFUL) continue;
      if (await this.#isInDoubt(candidate)) this.#doubtful.add(urlkey);
    }
  }

  async #withRequests(captures: readonly NearbyCapture[]): Promise<readonly Row[]> {
    const rows: Row[] = [];
    for (const one of captures.filter(({ capture }) => isWeb(capture.url))) {
      const request = await this.#requesterOf(one);
      const isOfHiddenOrigin = request.isOrigin && (await this.#sources.isNearHidden(one.capture, request.referer));
      rows.push({ ...one, request, isOfHiddenOrigin });
    }
    return rows;
  }

  #candidates(hash: string, rows: readonly Row[], isFileStart: boolean): readonly Candidate[] {
    const documents = new Set(rows.filter((row) => this.#mayBeDocument(row)));
    const namesOf = ({ capture }: Row) => [originOf(capture.url), capture.urlkey];
    const hidden = new Set([...documents].filter(({ capture }) => !this.#isVisible(capture)).flatMap(namesOf));
    // Some tools write resources before their page.
    const latest = new Map([...documents].reverse().flatMap((row) => namesOf(row).map((name) => [name, row.capture])));
    let page = isFileStart ? [...documents].find((row) => this.#beginsVisit(row))?.capture : undefined;
    const candidateOf = (row: Row): Candidate => {
      const { referer, isOrigin } = row.request;
      const name = referer === undefined ? "" : (isOrigin ? originOf : surt)(referer);
      const isPlaced = hidden.size === 0 && row.capture.hash === hash && (isFileStart || page !== undefined);
      return {
        ...row,
        document: latest.get(name),
        page,
        isPlaced,
        mayBeOfHidden: row.isOfHiddenOrigin || hidden.has(name),
      };
    };
    const candidates: Candidate[] = [];
    for (const row of rows) {
      if (this.#isCandidate(row)) candidates.push(candidateOf(row));
      if (!documents.has(row)) continue;
      for (const name of namesOf(row)) latest.set(name, row.capture);
      if (this.#beginsVisit(row)) page = row.capture;
    }
    return candidates;
  }

  #isCandidate({ capture, request }: Row): boolean {
    const isRequested = /^(?:response|revisit)$/.test(capture.type) && !request.isNavigation;
    return isRequested && !this.#records.has(recordKey(capture)) && this.#isVisible(capture);
  }

  #mayBeDocument({ capture, request }: Row): boolean {
    if (capture.redirect !== undefined || isNote(capture) || OF_CRAWLER.test(capture.url)) return false;
    if (isHtml(capture.mime) || request.isNavigation || this.#documents.has(recordKey(capture))) return true;
    // Only its original tells the type of a revisit.
    if (capture.type !== "revisit" || this.#records.has(recordKey(capture))) return false;
    return request.acceptsPage || request.referer === undefined || !(request.isEmbedded || this.#isVisible(capture));
  }

  /** Whether a document may have been opened as a page of its own. */
  #beginsVisit({ capture, request }: Row): boolean {
    const isFrame = this.#documents.has(recordKey(capture)) && !this.#search.site.has(capture.url);
    return request.isNavigation || !(request.isEmbedded || isFrame);
  }

  #isVisible(capture: StoredCapture): boolean {
    return isVisible(this.#search.scope, capture);
  }

  async #requesterOf({ capture, mayHaveRequest }: NearbyCapture): Promise<Requester> {
    if (!mayHaveRequest) return UNKNOWN;
    const requester = this.#requesters.get(recordKey(capture)) ?? (await this.#sources.requesterOf(capture));
    if (this.#requesters.size > MAX_REQUESTERS) this.#requesters.clear();
    this.#requesters.set(recordKey(capture), requester);
    return requester;
  }

  /** @returns `undefined` unless it belongs to the package, as far as that is known yet */
  async #kindOf(candidate: Candidate): Promise<Found["kind"] | undefined> {
    const { capture, request, mayBeLoaded } = candidate;
    const { referer, isEmbedded, isFromInsidePage } = request;
    if (referer === undefined) return mayBeLoaded && (await this.#isShared(candidate)) ? "resource" : undefined;
    if (!this.#isOfPackage(candidate)) return undefined;
    if (isEmbedded) return "frame";
    // A crawler may have followed a link, also to a redirect.
    const found = classOf(capture);
    return found === "resource" || (found === "error" && isFromInsidePage) ? "resource" : undefined;
  }

  /** Whether the `Referer` fits something in the package. It may fit other documents as well. */
  #mayBeOfPackage(request: Requester): boolean {
    const { referer = "", isOrigin } = request;
    if (this.isOfOtherSite(request)) return false;
    if (!isOrigin) return this.#referers.has(surt(referer));
    return this.#origins.has(originOf(referer)) || this.#search.site.has(referer);
  }

  /** A page of the site speaks for itself. Other sites use the same frames and scripts, so for those the visit decides. */
  #isOfPackage({ request, document, page, isPlaced, mayBeOfHidden }: Candidate): boolean {
    const isHeld = (one: StoredCapture | undefined) => one === undefined || this.#documents.has(recordKey(one));
    if (mayBeOfHidden || !this.#mayBeOfPackage(request) || !isHeld(document)) return false;
    if (document === undefined && request.isOrigin) return this.#search.site.has(request.referer ?? "") && isPlaced;
    return (document !== undefined && this.#search.site.has(document.url)) || (isPlaced && isHeld(page));
  }

  /** Whether it is a script, a style sheet or a font that anybody gets from another host that the documents use. */
  async #isShared({ capture, request, isPlaced }: Candidate): Promise<boolean> {
    if (!isPlaced || !request.isAnonymous || classOf(capture) === "error") return false;
    if (!this.#hosts.has(hostOf(capture.url)) || this.#siteHosts.has(keyHostOf(capture))) return false;
    const type = await this.#typeOf(capture);
    return SHARED_TYPE.test(type) || (SHARED_NAME.test(capture.url) && !isHtml(type));
  }

  async #isInDoubt({ capture, request, document, mayBeLoaded }: Candidate): Promise<boolean> {
    const isFailure = classOf(capture) === "error" && capture.redirect === undefined;
    if (!mayBeLoaded || isFailure || OF_CRAWLER.test(capture.url)) return false;
    // Crawls begin at home pages, and the period selects the site's own pages.
    if (request.referer === undefined)
      return !HOME_PAGE.test(capture.url) && !(isHtml(capture.mime) && this.#search.site.has(capture.url));
    // Several tabs write into one file, so the document before it need not be the one that made the request.
    if (!this.#mayBeOfPackage(request) || (document !== undefined && !this.#isVisible(document))) return false;
    // Otherwise a crawler followed a link. Without `Sec-Fetch-Dest`, a browser's request for a frame looks like one too.
    return request.isFromInsidePage || classOf({ ...capture, mime: await this.#typeOf(capture) }) === "resource";
  }

  async #typeOf(capture: StoredCapture): Promise<string> {
    return capture.type === "revisit" ? this.#sources.typeOf(capture) : capture.mime;
  }
}

const originOf = (url: string): string => URL.parse(url)?.origin ?? "";
const keyHostOf = ({ urlkey }: StoredCapture): string => urlkey.slice(0, urlkey.indexOf(")"));
const hostOf = (url: string): string => URL.parse(url)?.host ?? "";
