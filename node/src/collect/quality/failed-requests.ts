/** Collects the requests of a replayed page that the archive could not answer. */
import type { FailedRequest } from "../../archive/services/missing-resources.ts";
import { crawlableUrl } from "../crawl/scope/scope.ts";

export interface Lookup {
  readonly method: string;
  readonly url: string;
  /** As recorded; absent: there is no capture. */
  readonly status?: number | undefined;
}

/** Pages are untrusted. */
export const MAX_FAILED_REQUESTS = 500;
/** These have the response of `GET`, which can be fetched without changing anything on the site. */
const READS: ReadonlySet<string> = new Set(["GET", "HEAD"]);
const MAX_METHOD_CHARS = 16;

export class FailedRequests {
  readonly #failed = new Map<string, FailedRequest>();

  get all(): readonly FailedRequest[] {
    return [...this.#failed.values()];
  }

  readonly observe = ({ method, url: asked, status }: Lookup): void => {
    const url = crawlableUrl(asked);
    if (url === undefined || !isFailure(status) || this.#failed.size >= MAX_FAILED_REQUESTS) return;
    // Browsers ask for the icon by themselves, and preflights are answered without a capture.
    if (method === "OPTIONS" || new URL(url).pathname === "/favicon.ico") return;
    const request = READS.has(method) ? { url } : { url, method: method.slice(0, MAX_METHOD_CHARS) };
    this.#failed.set(`${request.method} ${url}`, request);
  };
}

/** A recorded 401 or 404 is what the script got on the live site too. */
function isFailure(status: number | undefined): boolean {
  return status === undefined || status === 429 || status >= 500;
}
