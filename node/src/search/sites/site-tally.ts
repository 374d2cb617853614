/** Sums up the captures of one site, in the order of the catalog. Its memory does not grow with their number. Pure. */
import { type AccessScope, isVisible } from "../../archive/catalog/access.ts";
import type { SiteDetails, SitePage } from "../../archive/services/site-list.ts";
import { LOGIN_URL } from "../../model/captures/login-pages.ts";
import { timestampText } from "../../model/captures/timestamp.ts";

/** A successful capture of a GET request: a page, or a revisit of anything. */
export interface TalliedCapture {
  readonly id: number;
  readonly urlkey: string;
  readonly url: string;
  readonly time: number;
  readonly digest: string;
  readonly kind: "html" | "pdf" | "revisit";
}

export interface TalliedPage {
  readonly latest: TalliedCapture;
  readonly captures: number;
  readonly versions: readonly SitePage[];
  /** Lower for pages that are nearer to the root. */
  readonly rank: number;
}

export interface Period {
  first: number | null;
  last: number | null;
}

const MAIN_PAGES = 12;
const VERSIONS = 12;
/** Frames that other sites embed. */
const NOT_A_PAGE =
  /\)\/ns\.html(?:$|\?)|\)(?:\/[^?]*)?\/(?:embed(?:ded)?|i?frame|recaptcha|pagead|safeframe|cdn-cgi)(?:$|[/?.])|\)\/(?:v[\d.]+\/)?(?:plugins|widgets)\/[^?]*\?/;
/** Such as `/index.html` or `/index.de.html`. It stands for its folder. */
const START_PAGE = /\/(?:index|default|home)(?:\.[\w-]+){1,2}$/;

export class SiteTally {
  readonly shown: Period = { first: null, last: null };
  readonly hidden: Period = { first: null, last: null };
  readonly embargoed: Period = { first: null, last: null };
  pages = 0;
  captures = 0;
  /** The best first; HTML only, but see `useDocument`. */
  mainPages: readonly TalliedPage[] = [];
  readonly #scope: AccessScope;
  readonly #years = new Map<number, number>();
  #page: PageTally | undefined;
  /** The best PDF file. */
  #document: TalliedPage | undefined;

  constructor(scope: AccessScope) {
    this.#scope = scope;
  }

  get years(): SiteDetails["years"] {
    return Array.from(this.#years, ([year, captures]) => ({ year, captures })).sort((a, b) => a.year - b.year);
  }

  add(capture: TalliedCapture): void {
    const { urlkey, time, kind } = capture;
    if (urlkey !== this.#page?.latest.urlkey) this.finish();
    // A revisit does not record the type of its content. It counts after a visible capture that does.
    if (this.#page === undefined && (kind === "revisit" || NOT_A_PAGE.test(urlkey))) return;
    if (!this.#isShown(urlkey, time)) return;
    this.#page ??= new PageTally(capture);
    this.#page.add(capture);
    extend(this.shown, time);
    this.captures += 1;
    const year = Math.floor(time / 1e10);
    this.#years.set(year, (this.#years.get(year) ?? 0) + 1);
  }

  /** Call it after the last capture. */
  finish(): void {
    const page = this.#page;
    if (page === undefined) return;
    this.#page = undefined;
    this.pages += 1;
    const { latest, captures } = page;
    const rank = rankOf(latest.urlkey, captures);
    if (latest.kind === "pdf" && rank < (this.#document?.rank ?? Number.POSITIVE_INFINITY))
      this.#document = { latest, captures, rank, versions: page.versions() };
    const worst = this.mainPages[MAIN_PAGES - 1]?.rank ?? Number.POSITIVE_INFINITY;
    if (latest.kind !== "html" || rank >= worst) return;
    const pages = [...this.mainPages, { latest, captures, rank, versions: page.versions() }];
    this.mainPages = pages.sort((a, b) => a.rank - b.rank).slice(0, MAIN_PAGES);
  }

  /** Lets a PDF file stand for a site without HTML pages. Call it after `finish`. */
  useDocument(): void {
    if (this.mainPages.length === 0 && this.#document !== undefined) this.mainPages = [this.#document];
  }

  /** Makes this the first of the main pages. Call it after `finish`. */
  putFirst(page: TalliedPage): void {
    const others = this.mainPages.filter(({ latest }) => latest.urlkey !== page.latest.urlkey);
    this.mainPages = [page, ...others].slice(0, MAIN_PAGES);
  }

  #isShown(urlkey: string, time: number): boolean {
    const timestamp = timestampText(time);
    if (isVisible(this.#scope, { urlkey, timestamp })) return true;
    const { cutoff } = this.#scope;
    extend(cutoff !== undefined && timestamp > cutoff ? this.embargoed : this.hidden, time);
    return false;
  }
}

class PageTally {
  latest: TalliedCapture;
  captures = 0;
  /** Every `#step`th change. */
  #changes: TalliedCapture[] = [];
  #step = 1;
  #count = 0;
  #lastChange: TalliedCapture | undefined;
  /** The latest versions, to which a revisit can return. */
  #recent: readonly TalliedCapture[] = [];

  constructor(first: TalliedCapture) {
    this.latest = first;
  }

  add(capture: TalliedCapture): void {
    this.captures += 1;
    if (capture.kind === "revisit") {
      if (capture.digest !== "-" && capture.digest !== this.latest.digest)
        this.latest = this.#recent.findLast(({ digest }) => digest === capture.digest) ?? this.latest;
      return;
    }
    this.latest = capture;
    if (capture.digest !== "-" && capture.digest === this.#lastChange?.digest) return;
    this.#lastChange = capture;
    this.#recent = [...this.#recent.slice(-VERSIONS), capture];
    if (this.#count % this.#step === 0) this.#changes.push(capture);
    this.#count += 1;
    if (this.#changes.length < 8 * VERSIONS) return;
    this.#changes = this.#changes.filter((_change, at) => at % 2 === 0);
    this.#step *= 2;
  }

  /** With the first and the last one. */
  versions(): readonly SitePage[] {
    const all = [...new Set([...this.#changes, this.#lastChange ?? this.latest])];
    const step = Math.max(1, (all.length - 1) / (VERSIONS - 1));
    return Array.from({ length: VERSIONS }, (_none, at) => all[Math.round(at * step)] ?? [])
      .flat()
      .map(pageOf);
  }
}

export const pageOf = ({ url, time }: TalliedCapture): SitePage => ({ url, timestamp: timestampText(time) });

export const isRoot = (urlkey: string): boolean => /^[^)]*\)\/?$/.test(urlkey.replace(START_PAGE, ""));

/** Whether the key is that of a site's root, or of a start page such as `index.html` there. */
export const isStartOf = (root: string, urlkey: string): boolean =>
  [root, `${root}/`].includes(urlkey.replace(START_PAGE, "/"));

export const isLoginKey = (urlkey: string): boolean => LOGIN_URL.test(urlkey.replace(/\?.*/s, ""));

/** By depth, with a query counting as two levels and logins last; then the most captures; then the shortest. */
function rankOf(urlkey: string, captures: number): number {
  const [path = "", query] = urlkey.split("?", 2);
  const depth = isRoot(urlkey) ? 0 : path.replace(START_PAGE, "").split("/").length + (query === undefined ? 0 : 2);
  return (
    (isLoginKey(urlkey) ? 1e13 : 0) + depth * 1e9 - Math.min(captures, 99_999) * 1e4 + Math.min(urlkey.length, 9_999)
  );
}

function extend(period: Period, time: number): void {
  period.first = Math.min(period.first ?? time, time);
  period.last = Math.max(period.last ?? time, time);
}
