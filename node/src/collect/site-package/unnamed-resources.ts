/**
 * Finds the resources that no capture or list names, such as those whose address a script computes. The candidates are the
 * visible captures near a document of the package in its file. The `Referer` of a candidate decides. Without one, it may
 * belong to any page, so only scripts, styles and fonts from hosts that the documents use are taken, and the rest is counted.
 */
import { classOf, isHtml } from "../../archive/captures/record-class.ts";
import { surt } from "../../archive/captures/surt.ts";
import { isVisible } from "../../archive/catalog/access.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { recordKey } from "../../replay/originals.ts";
import type { NearbyCapture } from "./nearby-captures.ts";
import { type Requester, requesterOf } from "./requester.ts";
import { isWeb, type Search } from "./site-scope.ts";

interface Sources {
  readonly near: (hash: string, documents: readonly StoredCapture[]) => Promise<readonly NearbyCapture[]>;
  readonly requesterOf: (capture: StoredCapture) => Promise<Requester>;
  /** Reads the media type, which the index lacks for a revisit. */
  readonly typeOf: (capture: StoredCapture) => Promise<string>;
}

interface Found {
  readonly capture: StoredCapture;
  /** `frame`: it may be a page. */
  readonly kind: "resource" | "frame";
}

interface Candidate extends Requester {
  readonly capture: StoredCapture;
  /** Whether it is near a document that has code, and no list of what that loaded. */
  readonly mayBeLoaded: boolean;
  /** Of the origin of the `Referer`: the last document before the capture, or else the first after it. */
  readonly document: StoredCapture | undefined;
}

const MAX_REQUESTERS = 100_000;
const SHARED_TYPE = /(?:java|ecma|j)script|^text\/css$|font/i;
const SHARED_NAME = /^[^?]*\.(?:m?js|css|woff2?|[ot]tf|eot)(?:$|\?)/i;
/** Crawlers request these for themselves. */
const OF_CRAWLER = /^[^/]*\/\/[^/]*\/(?:robots\.txt|sitemap[^/]*\.xml|favicon\.ico)$/i;

export class UnnamedResources {
  readonly #search: Search;
  readonly #sources: Sources;
  /** The records of the package, their keys, and the keys of those that are no redirects. */
  readonly #records = new Set<string>();
  readonly #keys = new Set<string>();
  readonly #referers = new Set<string>();
  readonly #hosts = new Set<string>();
  /** Those of the documents. */
  readonly #origins = new Set<string>();
  /** By record: whether the document has code, and no list tells what that loaded. */
  readonly #documents = new Map<string, boolean>();
  /** By file, the documents whose surroundings are still to be searched. */
  readonly #pending = new Map<string, StoredCapture[]>();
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
    if (capture.redirect === undefined) this.#referers.add(capture.urlkey);
    if (document === undefined || this.#documents.has(recordKey(capture))) return;
    this.noteHost(capture.url);
    this.#origins.add(originOf(capture.url));
    this.#documents.set(recordKey(capture), document.mayLoadMore);
    this.#pending.getOrInsert(capture.hash, []).push(capture);
  }

  /** Call it for each address that a document uses, also if it was not captured. */
  noteHost(url: string): void {
    this.#hosts.add(hostOf(url));
  }

  /** What is noted meanwhile leads to further results. */
  async *find(): AsyncGenerator<Found, void> {
    for (const [hash, documents] of this.#pending) {
      this.#pending.delete(hash);
      const open = new Set(await this.#candidates(hash, documents));
      for (let before = -1; before !== open.size;) {
        before = open.size;
        yield* this.#takeFrom(open);
      }
      for (const candidate of open) if (await this.#isInDoubt(candidate)) this.#doubtful.add(candidate.capture.urlkey);
    }
  }

  async *#takeFrom(open: Set<Candidate>): AsyncGenerator<Found, void> {
    for (const candidate of open) {
      const kind = await this.#kindOf(candidate);
      if (kind === undefined) continue;
      open.delete(candidate);
      yield { capture: candidate.capture, kind };
    }
  }

  async #candidates(hash: string, documents: readonly StoredCapture[]): Promise<readonly Candidate[]> {
    const near = await this.#sources.near(hash, documents);
    const withCode = documents.filter((one) => this.#documents.get(recordKey(one)));
    const nearCode = withCode.length === documents.length ? near : await this.#sources.near(hash, withCode);
    const mayBeLoaded = new Set(nearCode.map(({ capture }) => recordKey(capture)));
    const isDocument = (one: StoredCapture) =>
      one.redirect === undefined && (isHtml(one.mime) || this.#documents.has(recordKey(one)));
    const all = near.map(({ capture }) => capture).filter(isDocument);
    const latest = new Map(all.toReversed().map((one) => [originOf(one.url), one]));
    const candidates: Candidate[] = [];
    for (const one of near) {
      const { capture } = one;
      const requester = this.#isCandidate(capture) ? await this.#requesterOf(one) : undefined;
      if (requester?.isNavigation === false) {
        const document = latest.get(originOf(requester.referer ?? ""));
        candidates.push({ ...requester, capture, document, mayBeLoaded: mayBeLoaded.has(recordKey(capture)) });
      }
      if (isDocument(capture)) latest.set(originOf(capture.url), capture);
    }
    return candidates;
  }

  #isCandidate(capture: StoredCapture): boolean {
    const isFetched = /^(?:response|revisit)$/.test(capture.type) && isWeb(capture.url);
    return isFetched && !this.#records.has(recordKey(capture)) && isVisible(this.#search.scope, capture);
  }

  async #requesterOf({ capture, mayHaveRequest }: NearbyCapture): Promise<Requester> {
    if (!mayHaveRequest) return requesterOf();
    const requester = this.#requesters.get(recordKey(capture)) ?? (await this.#sources.requesterOf(capture));
    if (this.#requesters.size > MAX_REQUESTERS) this.#requesters.clear();
    this.#requesters.set(recordKey(capture), requester);
    return requester;
  }

  /** @returns `undefined` unless it belongs to the package, as far as that is known yet */
  async #kindOf(candidate: Candidate): Promise<Found["kind"] | undefined> {
    const { capture, referer, isEmbedded, isFromInsidePage, mayBeLoaded } = candidate;
    if (referer === undefined) return mayBeLoaded && (await this.#isShared(capture)) ? "resource" : undefined;
    if (!this.#isOfPackage(candidate)) return undefined;
    if (isEmbedded) return "frame";
    // A crawler may have followed a link, also to a redirect.
    const found = classOf(capture);
    return found === "resource" || (found === "error" && isFromInsidePage) ? "resource" : undefined;
  }

  /** Other sites embed the same players, so the origin of a frame is not enough. */
  #isOfPackage({ referer = "", isOrigin, document }: Candidate): boolean {
    if (!isOrigin) return this.#referers.has(surt(referer));
    return this.#search.site.has(referer) || (document !== undefined && this.#documents.has(recordKey(document)));
  }

  /** Whether it is a script, a style sheet or a font from a host that the documents use. */
  async #isShared(capture: StoredCapture): Promise<boolean> {
    if (classOf(capture) === "error" || !this.#hosts.has(hostOf(capture.url))) return false;
    const type = await this.#typeOf(capture);
    return SHARED_TYPE.test(type) || (SHARED_NAME.test(capture.url) && !isHtml(type));
  }

  async #isInDoubt(candidate: Candidate): Promise<boolean> {
    const { capture, referer, isOrigin, document, isEmbedded, mayBeLoaded } = candidate;
    if (!mayBeLoaded || classOf(capture) === "error" || OF_CRAWLER.test(capture.url)) return false;
    // Without `Sec-Fetch-Dest`, a browser's request for a frame looks like that for a link.
    if (candidate.isFromInsidePage && this.#isOfPackage(candidate)) return true;
    if (!isEmbedded && classOf({ ...capture, mime: await this.#typeOf(capture) }) === "page") return false;
    if (referer === undefined) return true;
    // Several tabs write into one file, so the document before it need not be the one that made the request.
    const isHidden = document !== undefined && !isVisible(this.#search.scope, document);
    return isOrigin && !isHidden && this.#origins.has(originOf(referer));
  }

  async #typeOf(capture: StoredCapture): Promise<string> {
    return capture.type === "revisit" ? this.#sources.typeOf(capture) : capture.mime;
  }
}

const originOf = (url: string): string => URL.parse(url)?.origin ?? "";
const hostOf = (url: string): string => URL.parse(url)?.host ?? "";
