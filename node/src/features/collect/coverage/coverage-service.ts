/** The requests and results of coverage checks, which find out which archives hold the sites of a list. */

import type { CheckScope, SiteFilter } from "./limits.ts";
import type { CheckStatus, SitePage, SiteResult } from "./schemas.ts";

/** Who gets the list besides this archive. */
export interface Recipients {
  readonly scope: CheckScope;
  /** Ids of archives that speak Memento or CDX. No scope includes them. */
  readonly archives?: readonly string[] | undefined;
}

export interface SiteQuery {
  /** 14 digits. Earlier captures do not make a site `held`. */
  readonly since?: string | undefined;
  readonly show?: SiteFilter | undefined;
  /** A part of the address, in any case. */
  readonly text?: string | undefined;
}

export interface CheckResults {
  readonly status: (since?: string) => CheckStatus;
  /** In the order of the list. */
  readonly page: (query: SiteQuery, offset: number, limit: number) => SitePage;
  /** All that match, in batches. */
  readonly all: (query: SiteQuery) => Iterable<readonly SiteResult[]>;
}
