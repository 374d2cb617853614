/** How crawls are handed sites while they run, and what they report of each. */
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { CrawlObstacle } from "../crawl-service.ts";
import type { CrawlState } from "../run/crawl-calls.ts";
import type { HeldPayload, SiteOrder, SiteProgress } from "./site-orders.ts";

export type { HeldPayload, SiteOrder, SiteProgress };

/** Only a change of `collection` starts the run again. */
export type SiteCrawlSettings = Omit<
  CrawlConfig,
  "name" | "seeds" | "seedsFile" | "encoding" | "schedule" | "timeZone" | "share" | "browser"
>;

/** A crawl without an entry in the settings. It has no record and no page: its source keeps the results. */
export interface SiteCrawl {
  /** Names its files and their origin. */
  readonly name: string;
  /** The id of its campaign, for the origin of its files. It identifies the crawl. */
  readonly campaign: string;
  /** Identifies the run. Another value discards the queue and the results. */
  readonly run: string;
  /** `suspend` pauses it. The collection may be a mirror. Time without sites does not count towards the limit. */
  readonly settings: SiteCrawlSettings;
  /**
   * The sites to work on now, all at once. List each until it is reported as `ended`. One that is omitted earlier is
   * taken away: nothing more of it is fetched. If it is listed again, it continues where it was.
   */
  readonly sites: readonly SiteOrder[];
  /** Nothing more is fetched, and the listed sites end with what they have, as at a limit. */
  readonly isClosing?: boolean;
}

export interface SiteCrawlProgress {
  readonly name: string;
  readonly campaign: string;
  readonly run: string;
  /** After `page-limit`, `byte-limit` and `time-limit` it fetches nothing until the limit is raised. */
  readonly state: CrawlState;
  /** Why it cannot run now. Its sites wait. */
  readonly obstacle?: CrawlObstacle;
  /** Of the listed sites; none if the run has not begun. */
  readonly sites: readonly SiteProgress[];
}

export interface SiteSource {
  /**
   * Called before each poll: several times a second while sites are listed, otherwise only after a change. List a crawl
   * also while it has no sites, because the folder of one that is omitted is removed.
   */
  readonly crawls: (signal: AbortSignal) => Promise<readonly SiteCrawl[]>;
  /** Called after each poll, for all crawls. It repeats results for as long as their sites are listed. */
  readonly report: (progress: readonly SiteCrawlProgress[]) => Promise<void>;
  /** Called before a site is started. A run refers to nothing else that earlier runs stored. */
  readonly heldPayloads: (crawl: SiteCrawl, order: SiteOrder, signal: AbortSignal) => Promise<readonly HeldPayload[]>;
  /** @param listener - to be called when `crawls` would return something else */
  readonly onChange: (listener: () => void) => void;
}
