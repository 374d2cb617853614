/** What the seeds of a run allow it: which links it follows, which hosts may be private, and which get its headers. */
import { PackedSet } from "../../../platform/limits/packed-set.ts";
import { configuredSites } from "../../../platform/outgoing/web-client.ts";
import { crawlHeaders, crawlHeadersWithCredentials, type HeadersFor } from "../fetch/request-headers.ts";
import type { Frontier } from "../frontier/frontier.ts";
import type { SiteSeed } from "../frontier/ordered-sites.ts";
import { seedListOf } from "../frontier/seed-list.ts";
import type { Target } from "../frontier/targets.ts";
import { type LinkScope, Scope, scopeOfSite, siteOf } from "../scope/scope.ts";
import type { CrawlTask } from "./crawl-calls.ts";

interface SeedRules {
  readonly scope: LinkScope;
  /** `host:port`. */
  readonly named: Pick<PackedSet, "has">;
  /** Seeds, with `https`, that are also tried with `http`. */
  readonly withoutScheme: ReadonlySet<string>;
  readonly headersFor: HeadersFor;
}

/** In a campaign each site has its own, so that its results do not depend on which other sites this node has. */
export class RunSeeds {
  readonly #config: CrawlTask;
  /** In a campaign, these have no seeds. */
  readonly #ofRun: SeedRules;
  readonly #ofSites = new Map<string, SeedRules>();

  constructor(config: CrawlTask, frontier: Frontier) {
    this.#config = config;
    const { urls, withoutScheme, credentials } = seedListOf(config);
    const rules = this.#rules(urls, withoutScheme, config.campaign === undefined ? frontier.seeds : []);
    const headersFor = crawlHeadersWithCredentials(rules.headersFor, { ...credentials, ...config.credentials });
    this.#ofRun = { ...rules, headersFor };
  }

  setSite(site: string, seeds: readonly SiteSeed[]): void {
    const urls = (wanted: readonly SiteSeed[]) => wanted.map(({ url }) => url);
    if (this.#config.campaign === undefined) {
      for (const { url } of seeds) this.#ofRun.scope.add(url);
      return;
    }
    const withoutScheme = new Set(urls(seeds.filter(({ hasScheme }) => !hasScheme)));
    this.#ofSites.set(site, this.#rules(urls(seeds.filter(({ isOrdered }) => isOrdered)), withoutScheme, urls(seeds)));
  }

  keepSites(sites: ReadonlySet<string>): void {
    for (const site of this.#ofSites.keys()) if (!sites.has(site)) this.#ofSites.delete(site);
  }

  hasSite(site: string): boolean {
    return this.#ofSites.has(site);
  }

  of({ site = "" }: Pick<Target, "site">): Pick<SeedRules, "scope" | "withoutScheme"> {
    return this.#ofSites.get(site) ?? this.#ofRun;
  }

  /** @param hostAndPort - with an IPv6 address without brackets */
  readonly isNamed = (hostAndPort: string): boolean =>
    this.#ofRun.named.has(hostAndPort) || [...this.#ofSites.values()].some(({ named }) => named.has(hostAndPort));

  readonly headersFor: HeadersFor = (url, browserHeaders) => {
    const ofSite = this.#ofSites.size === 0 ? undefined : this.#ofSites.get(siteOf(url));
    return (ofSite ?? this.#ofRun).headersFor(url, browserHeaders);
  };

  #rules(seeds: readonly string[], withoutScheme: ReadonlySet<string>, inScope: readonly string[]): SeedRules {
    const named = new PackedSet();
    for (const seed of seeds) for (const site of configuredSites(new URL(seed))) named.add(site);
    return {
      scope: this.#config.site ? scopeOfSite(this.#config.site) : new Scope(this.#config.scope, inScope),
      named,
      withoutScheme,
      headersFor: crawlHeaders(this.#config, seeds),
    };
  }
}
