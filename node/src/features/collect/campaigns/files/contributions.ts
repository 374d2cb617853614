/** Where the files of campaigns go, as the crawls of campaigns and their progress use it. Names are the local ones. */
import type { HeldPayload } from "../../../../collect/crawl/sites/site-source.ts";

/** The local collection of a campaign. With a `problem`, this archive must start no site. */
export type Destination =
  | { readonly collection: string; readonly problem?: undefined }
  | { readonly collection: string | undefined; readonly problem: string };

export interface Contributions {
  /** A mirror accepts only files whose origin names the campaign. */
  readonly destinationOf: (campaign: string) => Destination;
  /** Whether this archive is a participant that learns which pages the owner has withdrawn, and which of them crawls skip. */
  readonly getsWithdrawals: (campaign: string) => boolean;
  /** Those of the files that this archive has stored for the campaign. */
  readonly held: (campaign: string, hashes: readonly string[], signal: AbortSignal) => Promise<ReadonlySet<string>>;
  /** Whether this archive has all the files, and none of them has a capture of the site. Hidden captures count. */
  readonly lackSite: (
    campaign: string,
    hashes: readonly string[],
    site: string,
    signal: AbortSignal,
  ) => Promise<boolean>;
  /**
   * Call it before a site is crawled. It fetches the site's files of earlier runs, if that is possible, and returns the
   * payloads of those that are here then. It rejects only if the signal aborts.
   */
  readonly earlierPayloads: (campaign: string, site: string, signal: AbortSignal) => Promise<readonly HeldPayload[]>;
  /** The listener is called when a destination may have changed, or a file was fetched. @returns unsubscribes */
  readonly onChange: (listener: () => void) => () => void;
}
