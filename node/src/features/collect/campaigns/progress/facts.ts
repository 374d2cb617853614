/** What the members of a campaign have reported, as the merged view reads it. Times are epoch milliseconds. */
import type { SiteResult } from "../../../../collect/crawl/frontier/url-totals.ts";

/** How a member's work on a site ended. */
export interface SiteOutcome {
  /** In the ledger of its run. */
  readonly id: number;
  readonly site: string;
  /** Node id. */
  readonly crawler: string;
  /** Of the definition whose seeds and requests it covers. */
  readonly version: number;
  readonly result: SiteResult;
  readonly pages: number;
  readonly bytes: number;
  readonly failed: number;
  readonly problems: Readonly<Record<string, number>>;
  readonly detail?: string | undefined;
  readonly files: readonly { readonly hash: string; readonly size: number }[];
  readonly endedMs: number;
  /** It stands for one that the owner has rejected. */
  readonly isRejected?: true;
}

export interface Claim {
  readonly site: string;
  /** Node id. */
  readonly crawler: string;
  readonly atMs: number;
  readonly pages: number;
  readonly bytes: number;
}

export interface Member {
  readonly nodeId: string;
  /** `invited`: it has reported nothing. `silent`: its lease has expired. */
  readonly state: "invited" | "active" | "suspended" | "limit" | "hindered" | "silent" | "left";
  /** It seems to have stopped, but keeps its sites until its lease expires. */
  readonly isSilent?: boolean;
  readonly capacity: number;
  readonly browser: boolean;
  /** The last version of the definition that it has approved. */
  readonly approved: number;
  /** Those in the current run. */
  readonly claims: readonly Claim[];
  readonly heardMs?: number | undefined;
}

export const isLive = ({ state }: Member): boolean => state !== "invited" && state !== "silent" && state !== "left";
export const takesWork = ({ state, capacity }: Member): boolean => state === "active" && capacity > 0;

export const claimsPages = ({ result, pages }: Pick<SiteOutcome, "result" | "pages">): boolean =>
  result === "stored" || pages > 0;

/** It claims pages, and names no file that has them. */
export const lacksFiles = ({ result, pages, files }: Pick<SiteOutcome, "result" | "pages" | "files">): boolean =>
  files.length === 0 && claimsPages({ result, pages });
