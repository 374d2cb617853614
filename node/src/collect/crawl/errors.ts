/** Errors of starting a crawl or fetching a page. Codes are log-stable: add, never rename. */

import { errorKind } from "../../contract/coded-error.ts";
import { noCollection } from "../../contract/message-phrases.ts";

export const CrawlError = errorKind("CrawlError", {
  /** The site is overloaded, or its robots.txt cannot be fetched, so it is unknown what may be crawled. */
  SITE_BUSY: ({ url, status }: { url: string; status: number; retryAfterMs: number }) =>
    `${url} responded with status ${status}; it will be retried`,
  /** The missing part could forbid anything. */
  ROBOTS_TRUNCATED: ({ url }: { url: string }) =>
    `${url} was truncated, so it is unknown what may be crawled; it will be retried`,
  /** The seed is not a web URL. */
  SEED_UNUSABLE: ({ seed }: { seed: string }) => `"${seed}" cannot be crawled: specify an http or https URL`,
  COLLECTION_UNKNOWN: ({ collection }: { collection: string }) =>
    `this archive has ${noCollection(collection)}, or it is a read-only mirror`,
  LOGIN_WOULD_PUBLISH: ({ collection }: { collection: string }) =>
    `the collection "${collection}" is not private, so its readers would see what the login shows: choose a private collection, or confirm with --publish (in the form: "Publish what the login shows")`,
  /** `place`: the configured location. */
  BROWSER_MISSING: ({ place }: { place: string | undefined }) =>
    place === undefined
      ? "no Chromium was found: install the package chromium, or set ARCHIVE_NODE_CHROMIUM to its path; in Kubernetes, set spec.browser"
      : `ARCHIVE_NODE_CHROMIUM is set to ${place}, which is not executable`,
  BROWSER_FAILED: ({ reason }: { reason: string }) => `the browser failed: ${reason}`,
  /** Too many fetches of missing resources are running. */
  FETCHES_BUSY: ({ running }: { running: number }) =>
    `the missing resources of ${running} pages are being fetched: try again in a moment`,
  /** A setting of a crawl that a user entered is invalid, or exceeds a limit. */
  SETTING_INVALID: ({ reason }: { reason: string }) => reason,
  /** The crawl is not in a state that allows this change. */
  CHANGE_REFUSED: ({ reason }: { reason: string }) => reason,
  PREVIEWS_BUSY: ({ running }: { running: number }) => `${running} previews are in progress: try again in a moment`,
  /** The supplied login cannot be parsed. */
  SESSION_UNREADABLE: ({ reason }: { reason: string }) =>
    `the session cannot be read: ${reason}; provide a cookies.txt, cookies as JSON, or a Cookie header with its site`,
  SESSION_UNKNOWN: ({ name }: { name: string }) => `there is no saved session "${name}"; see archive-node session list`,
  /** The session name is invalid. */
  SESSION_MISNAMED: ({ name }: { name: string }) =>
    `"${name}" is not a valid session name: use up to 63 lower-case letters, digits and "-"`,
  /** The site does not accept the saved session. */
  SESSION_UNUSABLE: ({ name, reason }: { name: string; reason: string }) =>
    `the saved session "${name}" cannot be used: ${reason}; save it again`,
});
export type CrawlError = typeof CrawlError.prototype;

/** @throws {CrawlError} `CHANGE_REFUSED` */
export function checkDeletable({ isOver }: { readonly isOver: boolean }): void {
  if (!isOver) throw new CrawlError("CHANGE_REFUSED", { reason: "stop the crawl before you delete it" });
}
