/** The sites that a run is handed, and its progress with each. They are plain data, for the crawl thread. */
import type { SiteResult } from "../frontier/url-totals.ts";
import type { ProblemKind } from "../report/crawl-report.ts";

/** What a site may use before it rests. Its start pages are always fetched. */
export interface SiteTurn {
  /** How many turns it has had. */
  readonly number: number;
  readonly pages: number;
  readonly bytes: number;
  readonly seconds: number;
  /** The site stores its files before it rests, and its progress lists them. */
  readonly handsOver?: boolean;
}

export interface SiteOrder {
  /** As returned by `siteOf`. Seeds of other sites are ignored. */
  readonly site: string;
  /** As written, with or without a scheme. Those that the run already has are not fetched again. */
  readonly seeds: readonly string[];
  readonly browser?: boolean | undefined;
  /** When it differs from the last order for the site in this run, the URLs that failed are fetched again. */
  readonly attempt?: number | string | undefined;
  /** When it is higher than in that order, the pages that were cut short are captured again with a larger budget. */
  readonly continued?: number | undefined;
  /** Absent: the site is crawled to its end. */
  readonly turn?: SiteTurn | undefined;
}

export interface SiteProgress {
  readonly site: string;
  /** That of the order. The progress always includes all its seeds. */
  readonly attempt: SiteOrder["attempt"];
  /**
   * `resting`: its turn is over, and it waits for another order. `storing`: nothing more is fetched. Neither needs
   * capacity. `ended`: all its files are in the archive.
   */
  readonly state: "crawling" | "resting" | "storing" | "ended";
  /** While it rests, the number of the turn that is over. */
  readonly turn?: number;
  /** Present when it has ended. */
  readonly result?: SiteResult;
  /** The totals of this site in this run at this node. */
  readonly pages: number;
  readonly bytes: number;
  /** URLs that could not be fetched, and resources with a 429 or a server error. */
  readonly failed: number;
  /**
   * `incomplete`: URLs of which something was left out. `cut-short`: those that a larger budget may complete.
   * `queue-full`: those whose links did not fit into the queue.
   */
  readonly problems: Readonly<Partial<Record<ProblemKind | "incomplete" | "cut-short" | "queue-full", number>>>;
  /** Why the first failed seed failed, such as `status 403`. */
  readonly detail?: string;
  /** If the site is unreachable, why that seed got no response; see `ProblemFacts`. */
  readonly connection?: string;
  /** The files with its records and with the payloads of this run that they refer to. Empty until it ends or hands over. */
  readonly files: readonly { readonly hash: string; readonly size: number }[];
}

/** A capture whose payload is in the collection. A revisit record can refer to it once the archive has confirmed it. */
export interface HeldPayload {
  /** As in `WARC-Payload-Digest`: `sha1:` and base 32. */
  readonly digest: string;
  readonly url: string;
  /** RFC 3339, as in its `WARC-Date`. */
  readonly date: string;
}

/** An order as the crawl thread gets it. */
export interface SiteTask extends Omit<SiteOrder, "seeds"> {
  /** Identifies the order. */
  readonly key: string;
  /** Absent once the thread has reported on this order. */
  readonly seeds?: readonly string[];
  readonly payloads?: readonly HeldPayload[];
}
