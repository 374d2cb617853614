/** The requests and results of coverage checks, which find out which archives hold the sites of a list. */
import type { ArchiveState, CheckScope, SiteFilter, SiteState } from "../../contract/coverage.ts";
import type { OtherProtocol } from "../../contract/settings/other-archives.ts";
import type { Skipped } from "../../platform/url-lists/url-list.ts";

export interface CheckedArchive {
  readonly nodeId: string;
  readonly name: string;
  readonly trust: "self" | "trusted" | "untrusted";
  /** Of an archive that does not speak ASFP. `nodeId` is then the id of its entry. */
  readonly protocol?: OtherProtocol;
  readonly state: ArchiveState;
  /** Sites for which it has answered, and those of them that it holds. */
  readonly answered: number;
  readonly held: number;
  /** In English: why it failed. */
  readonly problem?: string;
}

export interface CheckStatus {
  readonly id: string;
  /** `outdated`: this archive now shows the caller less than when the check began, so it has no results any more. */
  readonly state: "running" | "finished" | "outdated";
  /** RFC 3339. */
  readonly startedAt: string;
  readonly scope: CheckScope;
  readonly sites: number;
  readonly skipped: number;
  readonly skippedExamples: readonly Skipped[];
  /** This archive first. */
  readonly archives: readonly CheckedArchive[];
  /** Known peers that are outside the scope, or are not used for searches. They make no site `unknown`. */
  readonly otherPeers: number;
  readonly totals: Readonly<Record<SiteState, number>>;
}

/** Who gets the list besides this archive. */
export interface Recipients {
  readonly scope: CheckScope;
  /** Ids of archives that speak Memento or CDX. No scope includes them. */
  readonly archives?: readonly string[] | undefined;
}

export interface Holding {
  readonly nodeId: string;
  readonly name: string;
  readonly pages: number;
  /** 14 digits. */
  readonly newest: string;
  /** There may be more pages, and newer ones. */
  readonly isAtLeast: boolean;
}

export interface SiteResult {
  readonly site: string;
  readonly state: SiteState;
  /** The most recent first. */
  readonly holdings: readonly Holding[];
  /** How many archives have not given a complete answer. */
  readonly incomplete: number;
}

export interface SiteQuery {
  /** 14 digits. Earlier captures do not make a site `held`. */
  readonly since?: string | undefined;
  readonly show?: SiteFilter | undefined;
  /** A part of the address, in any case. */
  readonly text?: string | undefined;
}

export interface SitePage {
  readonly sites: readonly SiteResult[];
  /** How many sites match the query. */
  readonly matching: number;
}

export interface CheckResults {
  readonly status: (since?: string) => CheckStatus;
  /** In the order of the list. */
  readonly page: (query: SiteQuery, offset: number, limit: number) => SitePage;
  /** All that match, in batches. */
  readonly all: (query: SiteQuery) => Iterable<readonly SiteResult[]>;
}
