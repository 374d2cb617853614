/** What `first-markup.ts` declares around the scripts of a rewritten page. */

interface RewrittenPage {
  readonly collection: string;
  readonly timestamp: string;
  readonly url: string;
  readonly pathPrefix: string;
  readonly isOutermost: boolean;
  /** As recorded in `Set-Cookie`. */
  readonly cookies?: readonly string[];
  /** The members that `archivedOwner` replaces. */
  readonly members: readonly string[];
  readonly browser?: CapturingBrowser;
  readonly databasePath: string;
  readonly flash: { readonly path: string; readonly hasPlugin: boolean };
  /** The time of the capture that this one stands in for. */
  readonly askedAt?: string;
  readonly texts: Readonly<Record<string, NoticeTexts>>;
  /** Only pages on the hosts of sites learn which one the reader has selected. */
  readonly language?: undefined;
  readonly notice?: PageNotice;
  /** Set in workers and frames that a script has created. */
  readonly archiveOrigin?: string;
  readonly clockShiftMs?: number;
}

declare const page: RewrittenPage;
/** The function that contains all these scripts. */
declare function runInPage(settings: RewrittenPage): void;
