/** The requests and the status of crawls, as pages and commands use them. */

import type { CrawlProxy } from "../../contract/outgoing-proxy.ts";
import type { CrawlConfig } from "../../contract/settings/crawls.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import type { RunSummary } from "./lifecycle/run-summary.ts";
import type { CrawlReport } from "./report/crawl-report.ts";
import type { CrawlProgress, CrawlState } from "./run/crawl-calls.ts";

export interface ProxyRequest {
  /** May contain the user name and the password. */
  readonly url: string;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  /** Folder with the files `username` and `password`. Only for users with access to the machine. */
  readonly credentials?: string | undefined;
}

/** Only the crawls of users have a user name and the id of a saved password. */
export interface ProxySetting extends CrawlProxy {
  readonly username?: string;
  readonly passwordSecret?: string;
}

export interface CrawlRequest {
  /** Start URL. Without a scheme, HTTPS is tried and then HTTP. */
  readonly seed: string;
  readonly moreSeeds?: readonly string[] | undefined;
  /** For the origins of the seeds, whose URLs must not contain them. An edit keeps those that it does not replace. */
  readonly credentials?: CrawlConfig["credentials"] | undefined;
  /** Which links are followed; defaults to `Page` (none). */
  readonly scope?: CrawlConfig["scope"] | undefined;
  readonly depth?: number | undefined;
  /** Regular expressions of RE2. */
  readonly exclude?: readonly string[] | undefined;
  /** Cron with five fields, UTC. Absent: it runs once, now. */
  readonly schedule?: string | undefined;
  /** Defaults to the node's first collection. */
  readonly collection?: string | undefined;
  /** Open pages in Chromium. */
  readonly browser?: boolean | undefined;
  /** Try the controls of pages in the browser. Defaults to true. */
  readonly interact?: boolean | undefined;
  /** Name of a saved session. */
  readonly session?: string | undefined;
  /** Networks that the seeds may be in. Absent: any that the node can reach, for users with access to its machine. */
  readonly networks?: CrawlConfig["networks"] | undefined;
  /** Replaces the proxy of the node. */
  readonly proxy?: ProxyRequest | undefined;
  readonly limits?: Partial<CrawlConfig["limits"]> | undefined;
  readonly hostLimits?: CrawlConfig["hostLimits"] | undefined;
  /** These two default to what a browser does for a single page, and to the defaults of entries otherwise. */
  readonly delayMs?: number | undefined;
  readonly perHost?: number | undefined;
}

/** The definition of a crawl. */
export interface CrawlSettings extends CrawlConfig {
  readonly proxy?: ProxySetting;
  /** For the crawls of users: id of the saved credentials of the seeds. */
  readonly credentialsSecret?: string;
}

/** Applies to the crawls of all owners. */
export type CrawlCommand = "pause" | "resume" | "stop" | "repeat";
/** Reopens the last run for URLs that yielded no page. It also applies to the crawls of all owners. */
export type RetryCommand = "retry" | "retry-in-browser";

export type CrawlChange =
  | { readonly action: CrawlCommand | RetryCommand | "delete" }
  /** Replaces the definition. */
  | { readonly action: "edit"; readonly request: CrawlRequest }
  /** `undefined` removes the schedule. */
  | { readonly action: "schedule"; readonly schedule: string | undefined }
  /** Replaces all patterns. */
  | { readonly action: "exclude"; readonly patterns: readonly string[] };

/** Why a crawl cannot run now. It starts or continues as soon as that changes. */
export interface CrawlObstacle {
  readonly kind: "collection" | "session" | "seeds" | "pattern" | "proxy" | "credentials" | "browser";
  /** The missing collection, session or seed file, the proxy without a password, or what is wrong with a pattern. */
  readonly subject: string;
}

/** A crawl with the figures of its current or last run. */
export interface CrawlStatus
  extends Pick<CrawlProgress, "pages" | "bytes" | "excluded" | "failed" | "trouble" | "seeds" | "sitesLeft"> {
  readonly id: string;
  /** Only the owner can change the definition. */
  readonly owner: SettingOwner;
  readonly obstacle?: CrawlObstacle;
  /** The first seed. */
  readonly seed: string;
  readonly collection: string;
  readonly settings: CrawlSettings;
  /** Otherwise `settings` have just changed, and all other members still describe the previous ones. */
  readonly isCurrent: boolean;
  /** Counts its runs. */
  readonly round: number;
  /** The last run that has ended, also while the next one runs. */
  readonly lastRun?: RunSummary;
  readonly state: CrawlState;
  /** No run is in progress or requested, and all that was fetched can be read in the archive. */
  readonly isOver: boolean;
  /** The run and the schedule are suspended. A run still has the state `running` while it finishes its file. */
  readonly isPaused: boolean;
  /** Epoch milliseconds; absent until the run has begun, and ended. */
  readonly begunMs?: number;
  readonly endedMs?: number;
  /** When the schedule starts the next run, epoch milliseconds. */
  readonly nextMs?: number;
  /** Timestamp of the first seed's capture, as used in replay URLs; absent until then, or if it failed. */
  readonly timestamp?: string;
  /** Absent until the crawl has started. */
  readonly report?: CrawlReport;
}
