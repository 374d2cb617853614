/** Summaries of what collections hold of the sites of a list. */

export interface PageCapture {
  readonly urlkey: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** Hash of the archive file that holds it. */
  readonly file: string;
}

export interface SiteSummary {
  /** Distinct URLs. */
  readonly pages: number;
  /** The latest capture of any of these pages, 14 digits; absent without pages. */
  readonly newest?: string;
  /** Counting stopped early: there may be more pages, and newer ones. */
  readonly more?: boolean;
  /** Only on request. The other members then describe exactly these captures. */
  readonly captures?: readonly PageCapture[];
}

export interface SiteSummaryRequest {
  /** They are read as one, each under its own rules. */
  readonly collections: readonly string[];
  readonly keys: readonly string[];
  readonly withCaptures: boolean;
}
