/** Calls and results of the crawl thread. They are plain data, because they are sent between threads. */

import type { Site } from "../../../contract/collections/site-address.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { RetryKind } from "../../../model/crawls/crawl-requests.ts";
import type { FileOrigin } from "../../../model/files/file-origin.ts";
import type { BrowserPod } from "../../../platform/config/env.ts";
import type { SharedCrawl } from "../../../protocol/shared-crawl.ts";
import type { SavedCookie, SessionState } from "../../sessions/session-state.ts";
import type { SiteFindings } from "../frontier/site-findings.ts";
import type { SkippedPage } from "../frontier/skipped-pages.ts";
import type { CrawlReport } from "../report/crawl-report.ts";
import type { SiteProgress, SiteTask } from "../sites/site-orders.ts";

/**
 * `waiting`: its first run is not due yet. `elsewhere`: it is shared, and what is left belongs to peers. `finished`:
 * nothing is left to fetch, and everything is in the archive. `unreachable`: it ended without a page, or with errors
 * only. `stopped`: a user stopped it. `paused`: a user suspended it, and it keeps its queue. The others name the limit
 * that ended it.
 */
export type CrawlState =
  | "waiting"
  | "elsewhere"
  | "running"
  | "paused"
  | "finished"
  | "page-limit"
  | "byte-limit"
  | "time-limit"
  | "unreachable"
  | "stopped";

const UNFINISHED: ReadonlySet<CrawlState> = new Set(["waiting", "elsewhere", "running", "paused"]);

/** A run that ended in one of these states continues when sites are added. */
export const EXTENDABLE: ReadonlySet<CrawlState> = new Set(["elsewhere", "finished", "unreachable"]);

export const hasEnded = (state: CrawlState): boolean => !UNFINISHED.has(state);

export interface CrawlProgress {
  readonly name: string;
  /** That of the task. */
  readonly round?: number;
  /** The number of the last retry that the run has begun. */
  readonly retries?: number;
  readonly state: CrawlState;
  /** Start of the last run, epoch milliseconds. */
  readonly begunMs: number;
  /** When that run ended, epoch milliseconds; absent until then. */
  readonly endedMs?: number;
  /** How many seed URLs the run has; absent in runs that earlier versions stored. */
  readonly seeds?: number;
  /** Pages fetched, excluding their resources. */
  readonly pages: number;
  /** Bytes received. */
  readonly bytes: number;
  /** URLs that robots.txt excludes. */
  readonly excluded: number;
  readonly failed: number;
  /** Page problems and crawler traps. */
  readonly report: CrawlReport;
  /** When the first seed was fetched, RFC 3339; absent while it was not. */
  readonly seedDate?: string;
  /** The first seed with the scheme that worked; absent while it was not fetched. */
  readonly seedUrl?: string;
  /** Why the browser last failed to render a page; absent if it never did. */
  readonly trouble?: string;
  /** This node's part of a shared crawl; absent for others. */
  readonly sites?: Omit<SharedCrawl, "round">;
  /** Sites of a shared crawl that no node has stored yet; absent if there are none. */
  readonly sitesLeft?: number;
  /** Present if the task has a `site`. */
  readonly findings?: SiteFindings;
}

export interface Retry {
  /** Counts the retries of a run. */
  readonly number: number;
  readonly kind: RetryKind;
}

export interface CrawlTask extends Omit<CrawlConfig, "campaign"> {
  /** Present for the run of a campaign, which fetches only the sites in `orders`. */
  readonly campaign?: { readonly id: string; readonly name: string; readonly run: string };
  /** Present for the run of a site's record. The site replaces `scope`, so no redirect widens the crawl. */
  readonly site?: Site;
  /** The id of the trial that gets the files of this run, instead of `collection`. */
  readonly trialId?: string | undefined;
  /** Groups of junk are fetched last, instead of being skipped. */
  readonly withTraps?: boolean;
  /** In a shared crawl, the sites to start now. In a campaign, all that it works on. */
  readonly orders?: readonly SiteTask[];
  /** The last one that was requested for this run. */
  readonly retry?: Retry | undefined;
  /** Of the content of `seedsFile`. */
  readonly seedsDigest?: string | undefined;
  /** An idle shared run takes no sites for now, for example because it has no browser. */
  readonly mustWait?: boolean;
  /** Once the run of a campaign is paused, its sites end with what they have. */
  readonly isClosing?: boolean;
  /** A user requested a stop. */
  readonly isStopped?: boolean;
  readonly isPaused?: boolean;
  /** Number of the run. A new number starts the crawl again. */
  readonly round?: number;
  /** The run stores everything again, instead of referring to files of earlier runs. */
  readonly isFull?: boolean;
  /** The withdrawn pages that must not be fetched. */
  readonly withdrawn?: readonly SkippedPage[];
  /** Patterns that were just added to `exclude`. Matching URLs are removed from the queue. */
  readonly newExclusions?: readonly string[];
  /** The password that a user entered for `proxy`. */
  readonly proxyPassword?: string | undefined;
  /** Where its browser runs, if the operator has started pods for that. */
  readonly browserPod?: BrowserPod | undefined;
  /** The saved session named by `session`. */
  readonly login?: SessionState | undefined;
}

/** Kept separate from crawl reports because it is secret. */
export interface RenewedLogin {
  /** Name of the saved session. */
  readonly name: string;
  /** Start of the crawl that used it, epoch milliseconds. */
  readonly begunMs: number;
  readonly cookies: readonly SavedCookie[];
}

export interface CrawlPollResult {
  /** Of all runs together. */
  readonly openRequests: number;
  readonly renewed: readonly RenewedLogin[];
  readonly crawls: readonly CrawlProgress[];
  readonly campaigns: readonly CampaignRunProgress[];
  readonly files: readonly FinishedCrawlFile[];
}

export interface CampaignRunProgress extends Pick<CrawlProgress, "name" | "state" | "begunMs"> {
  /** Of the orders that it has accepted. */
  readonly sites: readonly SiteProgress[];
}

/** It is not in the archive yet. */
export interface FinishedCrawlFile {
  /** Name of the task. */
  readonly crawl: string;
  readonly collection: string;
  readonly origin: FileOrigin;
  readonly path: string;
}

/** A crawl that has a folder, but no definition. Its files are added to the archive. */
export interface RetiredCrawl {
  readonly name: string;
  /** Otherwise its folder is removed. */
  readonly isRetained: boolean;
}

export interface PageBody {
  readonly url: string;
  readonly contentType: string;
  /** Without a content encoding. */
  readonly body: Uint8Array;
}

// A type, not an interface: it must fit the index signature of the calls.
export type CrawlCalls = {
  /** Starts, continues or halts the given crawls, and reports on them. All others are paused. */
  readonly poll: (work: {
    readonly crawls: readonly CrawlTask[];
    readonly retired?: readonly RetiredCrawl[];
  }) => Promise<CrawlPollResult>;
  /** The progress of the run with this definition, if the volume has one. Nothing is started. */
  readonly storedRun: (task: CrawlTask) => Promise<CrawlProgress | undefined>;
  /** See `bodySketch`. */
  readonly sketch: (page: PageBody) => Promise<string>;
};
