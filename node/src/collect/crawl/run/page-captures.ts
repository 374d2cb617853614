import { fieldOf } from "../../../model/captures/header-field.ts";
import { routeOf, withoutRoute } from "../../../model/captures/page-route.ts";
import { statusDetail } from "../../../model/crawls/status-detail.ts";
import type { BrowserSettings } from "../../../model/replay/browser-settings.ts";
import { BrowserContexts } from "../../browser/browser-context.ts";
import { crawlBrowserSettings } from "../../browser/crawl-browser-settings.ts";
import { PageBrowser, type RenderedPage } from "../../browser/page-browser.ts";
import { stepsFor } from "../../browser/page-steps.ts";
import { MAX_TABS, type PoolsInUse, TabPool } from "../../browser/tab-pool.ts";
import { type ControlCounts, TriedControls } from "../../browser/tried-controls.ts";
import { SessionWatch } from "../../sessions/session-watch.ts";
import type { ShownText } from "../../site-care/page-parts.ts";
import { bodySketch } from "../../site-care/page-sketch.ts";
import { CrawlError } from "../errors.ts";
import { type FetchedPage, payloadKey } from "../fetch/fetched-page.ts";
import type { HostThrottle } from "../fetch/host-throttle.ts";
import type { FetcherParts, PageFetcher } from "../fetch/page-fetcher.ts";
import { refererFor } from "../fetch/referrer.ts";
import { browserAgentOf } from "../fetch/request-headers.ts";
import { type TriedPage, withSecondTry } from "../fetch/second-try.ts";
import type { Frontier } from "../frontier/frontier.ts";
import type { Problem } from "../frontier/problem-facts.ts";
import {
  type FetchResult,
  isStartPage,
  MAX_REPEATS,
  type QueuedTarget,
  type Redirected,
  type Settled,
  type Target,
} from "../frontier/targets.ts";
import { exceedsLimit, isLargeDownload, isPageAfterAll } from "../links/downloads.ts";
import {
  decodedBody,
  type FollowRules,
  NO_PAGES,
  type PageAnalysis,
  type Redirect,
  redirection,
  withRenderedLinks,
} from "../links/page-links.ts";
import type { PageReader } from "../links/page-reader.ts";
import { isHtmlType } from "../links/references.ts";
import { sitemapsOf } from "../links/sitemaps.ts";
import { type Omission, unread } from "../report/omissions.ts";
import { skippedForms } from "../report/page-forms.ts";
import { renderedIdentity } from "../report/page-identity.ts";
import { isLogin, isLoginUrl } from "../report/page-problems.ts";
import { renderedContents } from "../report/passages.ts";
import type { SiteRules } from "../robots/robots.ts";
import { seedsAfter } from "../scope/moved-site.ts";
import type { LinkScope } from "../scope/scope.ts";
import { renderedRecords } from "../warc/records.ts";
import { gapsIn } from "./browser-gaps.ts";
import type { CrawlTask } from "./crawl-calls.ts";
import { partsOf } from "./fetched-parts.ts";
import type { HostRotation } from "./host-rotation.ts";
import { LoadedReferences } from "./loaded-references.ts";
import { isOutOfTime } from "./run-limits.ts";
import type { RunRecords } from "./run-records.ts";
import { busy, isBusy, isLastAttempt, missingList } from "./site-failures.ts";

/** Ends a request whose body is not wanted now. */
class Unwanted extends Error {
  readonly verdict: "download" | "ordinary" | "too-large";

  constructor(verdict: Unwanted["verdict"]) {
    super(verdict);
    this.verdict = verdict;
  }
}

const TOO_LARGE = [...unread("truncated", true), ...unread("too-large", true)];

export interface PageCapturesParts {
  readonly folder: string;
  readonly nowMs: () => number;
  readonly reader: PageReader;
  readonly pools: PoolsInUse;
  readonly frontier: Pick<
    Frontier,
    "controls" | "order" | "budgetOf" | "run" | "keepSketch" | "keepPageParts" | "takeReturnedHosts"
  >;
  readonly fetcher: PageFetcher;
  readonly records: RunRecords;
  readonly rules: SiteRules;
  readonly turns: HostThrottle;
  readonly scopeOf: (target: Target) => LinkScope;
  /** Hosts with queued URLs. Those of new links are added. */
  readonly hosts: Pick<HostRotation, "add">;
  readonly headersFor: FetcherParts["headersFor"];
  readonly isExcluded: (url: string) => boolean;
  /** Those of the excluded URLs that were taken down. */
  readonly isSkipped: (url: string) => boolean;
}

interface CrawlTab {
  readonly browser: PageBrowser;
  readonly references: LoadedReferences;
  /** What the tab has received since its last page, and the files that are needed to read that. */
  readonly uncounted: { bytes: number; readonly files: Set<string> };
  readonly close: () => Promise<void>;
}

export class PageCaptures {
  /** Why the browser last failed to render a page. */
  browserError: string | undefined;
  readonly #config: CrawlTask;
  readonly #parts: PageCapturesParts;
  /** The browser starts with its first page. */
  readonly #contexts = new BrowserContexts();
  readonly #tabs: TabPool<CrawlTab>;
  readonly #settings: Required<BrowserSettings>;
  /** `undefined`: this crawl uses no saved session. */
  readonly #session: SessionWatch | undefined;
  readonly #tried: TriedControls;
  readonly #scopes = new WeakMap<Target, LinkScope>();
  readonly #arrived = new WeakSet<Target>();
  /** Hosts whose sitemaps were already tried. */
  readonly #sitemapHosts = new Set<string>();

  constructor(config: CrawlTask, parts: PageCapturesParts) {
    this.#config = config;
    this.#parts = parts;
    this.#session = config.login === undefined ? undefined : new SessionWatch();
    this.#settings = crawlBrowserSettings(config.headers);
    this.#tried = new TriedControls(parts.frontier.controls.all);
    // Sites renew the tokens of a login in the storage of one tab, and may reject the copies in others.
    const maxTabs = config.login === undefined ? MAX_TABS : 1;
    this.#tabs = new TabPool({ create: () => this.#newTab(), pools: parts.pools, pod: config.browserPod, maxTabs });
  }

  #newTab(): CrawlTab {
    const [config, parts] = [this.#config, this.#parts];
    const references = new LoadedReferences(parts.reader);
    const uncounted = { bytes: 0, files: new Set<string>() };
    const { begun } = references;
    const budget = () => parts.fetcher.budget(config.limits.bytes);
    const record = async (fetched: FetchedPage) => {
      uncounted.bytes += fetched.body.size;
      for (const file of await parts.records.record(fetched, this.#settings)) uncounted.files.add(file);
      await references.read(fetched);
    };
    const { clientFor, cookies } = parts.fetcher;
    const isExcluded = (url: string) => {
      // The queue refuses it too, and thereby adds it to the report.
      if (parts.isSkipped(url)) references.add(url);
      return parts.isExcluded(url);
    };
    const requests = { clientFor, headersFor: parts.headersFor, isExcluded, cookies };
    const { folder, nowMs } = parts;
    const pauseHost = (host: string, pauseMs: number) => parts.turns.pause(host, pauseMs);
    const { steps, interact, readOnlyPosts, login, browserPod: pod } = config;
    const browser = new PageBrowser({
      ...requests,
      folder,
      nowMs,
      budget,
      begun,
      record,
      pauseHost,
      politeness: {
        rules: parts.rules,
        delayMs: config.delayMs,
        claim: (host, delayMs) => parts.turns.claim(host, delayMs),
        hasTime: () => parts.frontier.run !== undefined && !isOutOfTime(parts.frontier.run, config.limits, nowMs()),
      },
      steps,
      interact,
      readOnlyPosts,
      tried: this.#tried,
      // Each site of a campaign reports the files that it needs, and the cache would hide some of them.
      hasCache: config.campaign === undefined,
      settings: this.#settings,
      login,
      pod,
      contexts: this.#contexts,
    });
    return { browser, references, uncounted, close: () => browser.close() };
  }

  /** Whether the crawl has a saved session that the sites still accept. */
  get isLoggedIn(): boolean {
    return this.#session?.isOver === false;
  }

  async close(): Promise<void> {
    await this.#tabs.close();
  }

  /** @throws if the site does not respond or is busy; file system errors */
  async capture(target: QueuedTarget, signal: AbortSignal): Promise<void> {
    // Its site may be taken away during the request.
    this.#scopes.set(target, this.#parts.scopeOf(target));
    await using page = await this.#fetch(target, signal);
    if (page === undefined) return;
    this.#arrived.add(target);
    if (isBusy(page) && !isLastAttempt(target)) throw busy(page);
    const [{ reader }, following] = [this.#parts, this.#following(target)];
    const found = await reader.pdfs.addTo(
      await reader.read(page, target, following),
      { page, target, following },
      signal,
    );
    if (found.isMissing) {
      this.#parts.records.settle(target, "absent", { bytes: page.body.size, omissions: missingList(target) });
      return;
    }
    await this.#sketchStartPage(page, target, found);
    const isInterstitial = this.#isInterstitial(page, target, found);
    const settings = this.isInBrowser(target) ? this.#settings : undefined;
    const files = isInterstitial ? [] : await this.#parts.records.record(page, settings);
    const [recordedIn] = files;
    this.#parts.records.addSiteFiles(target, files);
    const rendered = await this.#render(page, target, found, signal);
    await this.#keepPageParts(page, target, rendered);
    this.#recordResult(page, target, rendered, recordedIn);
    await this.#parts.records.finishFileIfDue();
  }

  /** Whether the site has answered the request for a target. */
  hasArrived(target: Target): boolean {
    return this.#arrived.has(target);
  }

  /** @returns `undefined` if it belongs to another part of the queue, or would only be truncated once more */
  async #fetch(target: QueuedTarget, signal: AbortSignal): Promise<TriedPage | undefined> {
    const { fetcher, frontier, rules, hosts, records } = this.#parts;
    const { limits, delayMs } = this.#config;
    const isPage = target.level === 0 && target.origin !== "sitemap";
    const userAgent = this.isInBrowser(target) ? browserAgentOf(this.#config) : undefined;
    const isDeferred = frontier.order.isDeferred(target);
    const checkHead = (head: Pick<FetchedPage, "status" | "headers">, receivedBytes: number) => {
      if (exceedsLimit(head, limits.bytes) && frontier.budgetOf(target) > 1) throw new Unwanted("too-large");
      if (isDeferred && isPageAfterAll(target, head)) throw new Unwanted("ordinary");
      if (!isDeferred && isLargeDownload(target, head, receivedBytes, limits.bytes)) throw new Unwanted("download");
    };
    const cause = { referer: refererFor(target.url, target.source), isPage, userAgent, checkHead };
    const get = () => fetcher.get(withoutRoute(target.url), limits.bytes, signal, cause);
    try {
      return await withSecondTry(get, Math.max(delayMs, rules.known(target.url)?.delayMs ?? 0), signal);
    } catch (error) {
      if (!(error instanceof Unwanted)) throw error;
      if (error.verdict === "too-large") records.settle(target, "fetched", { status: 200, omissions: TOO_LARGE });
      else frontier.order.requeueAs(target, error.verdict);
      hosts.add(new URL(target.url).host);
      return undefined;
    }
  }

  /** The source is sketched also in a browser, so that switching the browser on does not look like a takeover. */
  async #sketchStartPage(page: FetchedPage, target: Target, found: PageAnalysis): Promise<void> {
    const isStart = isStartPage(target) && found.redirect === undefined;
    if (this.#config.site === undefined || !isStart || page.status >= 300) return;
    const contentType = fieldOf(page.headers, "content-type") ?? "";
    this.#parts.frontier.keepSketch(bodySketch({ url: page.url, contentType, body: await decodedBody(page) }));
  }

  /** Notes what the pages, frames and documents of a site contain, so that its run can be compared with earlier ones. */
  async #keepPageParts(page: FetchedPage, target: QueuedTarget, found: Rendered): Promise<void> {
    const { site } = this.#config;
    const next = found.redirect?.target?.url;
    if (site !== undefined && target.level === 0 && next !== undefined && isLoginUrl(next))
      this.#parts.frontier.keepPageParts(target, { digest: "", leadsToLogin: true });
    if (site === undefined || page.status !== 200 || found.redirect !== undefined) return;
    const isOwn = isStartPage(target) || (target.origin !== "sitemap" && this.#following(target).isInScope(target.url));
    const parts = isOwn ? await partsOf(page, target, found, site) : undefined;
    if (parts !== undefined) this.#parts.frontier.keepPageParts(target, parts);
  }

  isInBrowser({ isInBrowser }: Target): boolean {
    return isInBrowser === true || (this.#config.browser === true && this.#config.campaign === undefined);
  }

  #needsBrowser(page: FetchedPage, target: Target, found: PageAnalysis): boolean {
    const hasMenu = this.#config.interact !== false && found.forms?.some(({ isMenu }) => isMenu) === true;
    return found.needsBrowser || hasMenu || this.#hasSteps(page, target, found);
  }

  /** Steps also apply to a page without scripts, such as a plain form. */
  #hasSteps(page: FetchedPage, { url, level }: Target, { redirect }: PageAnalysis): boolean {
    const isPage = level === 0 && redirect === undefined && isHtmlType(fieldOf(page.headers, "content-type") ?? "");
    return isPage && page.status === 200 && stepsFor(url, this.#config.steps).length > 0;
  }

  #following(target: Target): FollowRules {
    if (target.origin === "linked") return NO_PAGES;
    const { scope, depth = Number.POSITIVE_INFINITY, linkedPages } = this.#config;
    return {
      isInScope: (url) => this.#scopes.get(target)?.includes(url) === true,
      maxDepth: scope === "Page" ? 0 : depth,
      linkedPages,
    };
  }

  /** Whether the crawl would fetch a link of a page. */
  #mayFollow(from: Target, url: string): boolean {
    const { isInScope, maxDepth } = this.#following(from);
    const { isExcluded, rules } = this.#parts;
    return from.depth < maxDepth && isInScope(url) && !isExcluded(url) && rules.known(url)?.allows(url) === true;
  }

  /**
   * Whether a page only sets a cookie and reloads itself without an HTTP redirect. It is requested again with the
   * cookie and is not archived: on replay it would reload forever and hide the real page.
   */
  #isInterstitial(page: FetchedPage, { repeats }: QueuedTarget, { redirect }: PageAnalysis): boolean {
    if (redirect?.target?.url !== page.url || redirection(page) !== undefined || repeats >= MAX_REPEATS) return false;
    const jar = this.#parts.fetcher.cookies;
    for (const cookie of redirect.cookies) jar.set(page.url, cookie);
    return jar.header(page.url) !== page.cookies;
  }

  /** Records a page's links. @param recordedIn - name of its file; `undefined`: the page itself is not archived */
  #recordResult(page: FetchedPage, target: QueuedTarget, found: Rendered, recordedIn: string | undefined): void {
    const { result, redirect, problem, fingerprint, identity, repeatingLink } = found;
    const seeds = this.#seedsAfter(page.url, found.seed);
    const sitemaps = this.#sitemaps(target, found);
    const links = [...found.links, ...sitemaps];
    const payload = { digest: payloadKey(page), date: page.date.toISOString() };
    const detail = statusDetail(page.status);
    const reported = typeof problem === "string" ? { kind: problem, detail } : problem;
    this.#parts.records.settle(target, result, {
      status: page.status,
      links,
      seeds,
      redirect: redirect === undefined ? undefined : this.#redirected(page, redirect, routeOf(target.url)),
      problem: this.#hasExpired(page, target, found) ? { kind: "session-expired", detail } : reported,
      fingerprint,
      identity,
      marks: found.marks,
      contents: found.contents,
      repeatingLink,
      bytes: page.body.size + found.bytes,
      loaded: found.loaded,
      payload: page.isCut || recordedIn === undefined ? undefined : payload,
      recordedIn,
      tooDeep: found.tooDeep,
      steps: found.steps,
      omissions: [...found.omissions, ...this.#omissions(page, sitemaps), ...this.#skippedForms(found)],
    });
    // Only now, since a page that is interrupted loses the links that its controls revealed.
    if (found.tried !== undefined) this.#parts.frontier.controls.add(found.tried);
    // A new page returns links to the queue that were taken for a trap.
    if (identity !== undefined) this.#parts.hosts.add(new URL(page.url).host);
    for (const host of this.#parts.frontier.takeReturnedHosts()) this.#parts.hosts.add(host);
    for (const seed of seeds) this.#scopes.get(target)?.add(seed);
    for (const { url } of redirect?.target === undefined ? links : [...links, redirect.target]) {
      this.#parts.hosts.add(new URL(url).host);
    }
  }

  /** @param sitemaps - those that are queued with this page */
  #omissions(page: FetchedPage, sitemaps: readonly Target[]): readonly Omission[] {
    const [{ url, isCut, body }, { bytes }] = [page, this.#config.limits];
    const isTooLarge = isCut && (exceedsLimit(page, bytes) || body.size >= bytes);
    const ofRobots = sitemaps.length === 0 ? undefined : this.#parts.rules.known(url)?.omissions;
    return [...(ofRobots ?? []), ...(isTooLarge ? TOO_LARGE : unread("truncated", isCut))];
  }

  #skippedForms({ forms = [], wasExplored = false }: Rendered): readonly Omission[] {
    return skippedForms(forms, wasExplored, (text) => this.#parts.records.secrets?.hideInText(text) ?? text);
  }

  /** Whether the site no longer accepts the saved session. */
  #hasExpired(page: FetchedPage, target: QueuedTarget, { problem }: Rendered): boolean {
    if (target.origin === "linked") return false;
    const to = redirection(page);
    // A seed may redirect through the login page and back.
    const isSentToLogin = target.depth > 0 && to !== undefined && isLoginUrl(to);
    return this.#session?.hasExpired(target, problem === "login" || isSentToLogin) ?? false;
  }

  /** Unless its site has moved, one page of another site is captured, and its links are not followed. */
  #seedsAfter(from: string, to: string | undefined): readonly string[] {
    return to === undefined ? [] : seedsAfter({ from, to, robots: this.#parts.rules.known(from)?.finalUrl });
  }

  /** Candidate sitemap URLs of a site, once its first page is fetched. */
  #sitemaps(target: QueuedTarget, { links, redirect }: Pick<PageAnalysis, "links" | "redirect">): readonly Target[] {
    const { url, depth, level, origin } = target;
    const { host } = new URL(url);
    const { isInScope, maxDepth } = this.#following(target);
    const isPage = level === 0 && redirect === undefined && origin !== "sitemap";
    if (!isPage || depth >= maxDepth || this.#sitemapHosts.has(host) || !isInScope(url)) return [];
    this.#sitemapHosts.add(host);
    const named = this.#parts.rules.known(url)?.sitemaps;
    const pages = links.filter((link) => link.level === 0).length;
    return sitemapsOf({ page: url, links: pages, named, isInScope }).map((sitemap) => ({
      url: sitemap,
      depth,
      level: 0,
      hops: 0,
      origin: "sitemap",
      isListed: named?.includes(sitemap),
    }));
  }

  /**
   * Opens a page in the crawl's browser, which finds and records more resources. @returns all links, and what else was
   * received
   */
  async #render(page: FetchedPage, target: QueuedTarget, found: PageAnalysis, signal: AbortSignal): Promise<Rendered> {
    const plain: Rendered = { ...found, result: "fetched", bytes: 0, loaded: [] };
    if (!this.isInBrowser(target) || !this.#needsBrowser(page, target, found)) return plain;
    await using taken = this.#tabs.take(new URL(page.url).host);
    const { browser, references, uncounted } = taken.tab;
    using _open = references.during({ target, source: found.source });
    const route = routeOf(target.url);
    const budget = this.#parts.frontier.budgetOf(target);
    const options = { route, budget, mayFollow: (url: string) => this.#mayFollow(target, url) };
    const rendered = await browser.open(page, signal, options).catch((error: unknown) => {
      if (!(error instanceof CrawlError)) throw error;
      this.browserError = `${page.url}: ${error.message}`;
      return error.message;
    });
    const tried = this.#tried.takeChanges();
    const { links, omissions } = references.take();
    const all = { ...found, links: [...found.links, ...links], omissions: [...found.omissions, ...omissions] };
    const bytes = uncounted.bytes;
    uncounted.bytes = 0;
    const { records } = this.#parts;
    records.addSiteFiles(target, uncounted.files);
    uncounted.files.clear();
    // The page is already captured as without a browser. A retry in the browser would fail again.
    if (typeof rendered === "string") {
      return { ...plain, ...all, result: "failed", problem: { kind: "not-shown", detail: rendered }, bytes };
    }
    const hide = (shown: string) => records.secrets?.hideInText(shown) ?? shown;
    const text = hide(rendered.text);
    records.addSiteFiles(target, await records.write(renderedRecords(`${page.url}${route}`, { ...rendered, text })));
    const { problem } = found;
    const linked = { ...plain, ...withRenderedLinks(all, rendered, target, this.#following(target)) };
    const gaps = gapsIn(rendered.loaded, { ...target, source: found.source });
    return {
      ...linked,
      links: [...linked.links, ...gaps.links],
      omissions: [...linked.omissions, ...gaps.omissions, ...rendered.gaps.namedOmissions(hide)],
      bytes,
      tried,
      loaded: rendered.loaded.flatMap(({ url, status, mime, payload, isVariant }) =>
        payload === undefined
          ? []
          : { url, status, payload, isComplete: status === 200 && !isHtmlType(mime) && isVariant !== true },
      ),
      problem: page.status < 400 ? problemAfterRendering(page.url, rendered, problem) : problem,
      steps: rendered.steps,
      shown: rendered,
      wasExplored: this.#config.interact !== false,
      // Scripts produce different content for each page.
      fingerprint: undefined,
      contents: renderedContents(found.contents, rendered.text, payloadsOf(rendered)),
      identity:
        found.identity && renderedIdentity(page.url, found.identity, { ...rendered, payloads: payloadsOf(rendered) }),
    };
  }

  #redirected(page: FetchedPage, { target: next, cookies }: Redirect, route: string): Redirected {
    // As in a browser, the fragment survives a redirect.
    const target = next && { ...next, url: `${next.url}${route}` };
    const jar = this.#parts.fetcher.cookies;
    for (const cookie of cookies) jar.set(page.url, cookie);
    return { target, sentCookies: page.cookies, nextCookies: target === undefined ? "" : jar.header(target.url) };
  }
}

/** A page's links, after rendering if the crawl has a browser. */
interface Rendered extends Omit<PageAnalysis, "problem"> {
  readonly result: FetchResult;
  readonly problem: PageAnalysis["problem"] | Problem;
  /** Bytes that the browser received. */
  readonly bytes: number;
  readonly loaded: Settled["loaded"];
  readonly steps?: Settled["steps"];
  readonly tried?: ControlCounts;
  readonly shown?: ShownText;
  /** The browser has tried its controls. */
  readonly wasExplored?: boolean;
}

const payloadsOf = ({ loaded }: RenderedPage): readonly string[] =>
  loaded.flatMap(({ status, mime, payload }) => (payload && status === 200 && !isHtmlType(mime) ? payload.digest : []));

/** The problem that remains after the page's scripts have run. */
function problemAfterRendering(
  url: string,
  { title, text, hasPasswordField }: RenderedPage,
  before: PageAnalysis["problem"],
) {
  const signs = { title, text, prose: text, passwordFields: 1, passwordFieldsAround: 0, fields: 1 };
  if (hasPasswordField && isLogin(url, signs)) return "login";
  return before === "needs-scripts" || before === "empty" || before === "login" ? undefined : before;
}
