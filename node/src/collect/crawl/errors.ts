/** Errors of starting a crawl or fetching a page. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface CrawlErrorDetails {
  /** The site is overloaded, or its robots.txt cannot be fetched, so it is unknown what may be crawled. */
  readonly SITE_BUSY: { readonly url: string; readonly status: number; readonly retryAfterMs: number };
  /** The missing part could forbid anything. */
  readonly ROBOTS_TRUNCATED: { readonly url: string };
  /** The seed is not a web URL. */
  readonly SEED_UNUSABLE: { readonly seed: string };
  readonly COLLECTION_UNKNOWN: { readonly collection: string };
  /** `place`: the configured location. */
  readonly BROWSER_MISSING: { readonly place: string | undefined };
  readonly BROWSER_FAILED: { readonly reason: string };
  /** Too many fetches of missing resources are running. */
  readonly FETCHES_BUSY: { readonly running: number };
  /** A setting of a crawl that a user entered is invalid, or exceeds a limit. */
  readonly SETTING_INVALID: { readonly reason: string };
  /** The crawl is not in a state that allows this change. */
  readonly CHANGE_REFUSED: { readonly reason: string };
  readonly PREVIEWS_BUSY: { readonly running: number };
  /** The supplied login cannot be parsed. */
  readonly SESSION_UNREADABLE: { readonly reason: string };
  readonly SESSION_UNKNOWN: { readonly name: string };
  /** The session name is invalid. */
  readonly SESSION_MISNAMED: { readonly name: string };
  /** The site does not accept the saved session. */
  readonly SESSION_UNUSABLE: { readonly name: string; readonly reason: string };
}
export type CrawlErrorCode = keyof CrawlErrorDetails;

const MESSAGES: { readonly [C in CrawlErrorCode]: (details: CrawlErrorDetails[C]) => string } = {
  SITE_BUSY: ({ url, status }) => `${url} responded with status ${status}; it will be retried`,
  ROBOTS_TRUNCATED: ({ url }) => `${url} was truncated, so it is unknown what may be crawled; it will be retried`,
  SEED_UNUSABLE: ({ seed }) => `"${seed}" cannot be crawled: specify an http or https URL`,
  COLLECTION_UNKNOWN: ({ collection }) => `this archive has no collection "${collection}", or it is a read-only mirror`,
  BROWSER_MISSING: ({ place }) =>
    place === undefined
      ? "no Chromium was found: install the package chromium, or set ARCHIVE_NODE_CHROMIUM to its path; in Kubernetes, set spec.browser"
      : `ARCHIVE_NODE_CHROMIUM is set to ${place}, which is not executable`,
  BROWSER_FAILED: ({ reason }) => `the browser failed: ${reason}`,
  FETCHES_BUSY: ({ running }) => `the missing resources of ${running} pages are being fetched: try again in a moment`,
  SETTING_INVALID: ({ reason }) => reason,
  CHANGE_REFUSED: ({ reason }) => reason,
  PREVIEWS_BUSY: ({ running }) => `${running} previews are in progress: try again in a moment`,
  SESSION_UNREADABLE: ({ reason }) =>
    `the session cannot be read: ${reason}; provide a cookies.txt, cookies as JSON, or a Cookie header with its site`,
  SESSION_UNKNOWN: ({ name }) => `there is no saved session "${name}"; see archive-node session list`,
  SESSION_MISNAMED: ({ name }) =>
    `"${name}" is not a valid session name: use up to 63 lower-case letters, digits and "-"`,
  SESSION_UNUSABLE: ({ name, reason }) => `the saved session "${name}" cannot be used: ${reason}; save it again`,
};

export const CrawlError = errorKind<CrawlErrorDetails>("CrawlError", MESSAGES);
export type CrawlError<C extends CrawlErrorCode = CrawlErrorCode> = CodedErrorOf<CrawlErrorDetails, C>;
