/** Collects the requests of a replayed page that the archive could not answer, and decides which may be sent to the site. */
import type { FailedRequest } from "../../../archive/services/missing-resources.ts";
import { crawlableUrl } from "../../../collect/crawl/scope/scope.ts";
import { CAUSES, type Cause, RequestRule } from "../../../collect/safety/request-rule.ts";
import type { Substitution } from "../../../model/replay/substitution.ts";

export interface Lookup extends Pick<Substitution, "insteadOf"> {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, unknown>>;
  /** As recorded; absent: there is no capture. */
  readonly status?: number | undefined;
}

export interface ObservedRequest extends FailedRequest {
  /** Its cause, or `unsafe` if a crawl would not have sent it. Earlier versions did not record this. */
  readonly verdict?: Cause | "unsafe";
}

/** The proxy of the browser sets it on each request, so a page cannot. */
export const CAUSE_HEADER = "archive-cause";
/** Likewise: the id of the step that is running, or nothing. */
export const STEP_HEADER = "archive-step";
/** Pages are untrusted. */
export const MAX_FAILED_REQUESTS = 500;
/** These have the response of `GET`, which can be fetched without changing anything on the site. */
const READS: ReadonlySet<string> = new Set(["GET", "HEAD"]);
const MAX_METHOD_CHARS = 16;

export class FailedRequests {
  /** The ids of the steps that caused one. */
  readonly steps = new Set<string>();
  readonly #failed = new Map<string, ObservedRequest>();
  readonly #rule = new RequestRule();

  get all(): readonly ObservedRequest[] {
    return [...this.#failed.values()];
  }

  readonly observe = (lookup: Lookup): void => {
    const { method, url: asked } = lookup;
    const url = crawlableUrl(asked);
    if (url === undefined) return;
    // The rule also learns from the requests that were answered.
    const verdict = this.#verdictOn({ ...lookup, url });
    if (!isFailure(lookup)) return;
    // Browsers ask for the icon by themselves, and preflights are answered without a capture.
    if (method === "OPTIONS" || new URL(url).pathname === "/favicon.ico") return;
    this.steps.add(String(lookup.headers[STEP_HEADER]));
    if (this.#failed.size >= MAX_FAILED_REQUESTS) return;
    const request = READS.has(method) ? { url, verdict } : { url, method: method.slice(0, MAX_METHOD_CHARS) };
    const key = `${request.method} ${url}`;
    if ((this.#failed.get(key)?.verdict ?? "unsafe") === "unsafe") this.#failed.set(key, request);
  };

  #verdictOn({ method, url, headers: received }: Lookup): Cause | "unsafe" {
    const headers = Object.fromEntries(Object.entries(received).map(([name, value]) => [name, String(value)]));
    const cause = CAUSES.find((known) => known === headers[CAUSE_HEADER]) ?? "unknown-control";
    const request = { method: READS.has(method) ? "GET" : method, url, headers, body: undefined };
    return this.#rule.admit(request, cause) === undefined ? "unsafe" : cause;
  }
}

/**
 * A request without a verdict is treated as that of an unknown control.
 *
 * @param triesControls - false if the page's crawl leaves controls alone
 */
export function mayRepeat({ url, verdict }: ObservedRequest, triesControls: boolean): boolean {
  if (verdict === "page" || verdict === "prompt") return true;
  if (verdict === "unsafe" || !triesControls) return false;
  if (verdict !== undefined) return true;
  return new RequestRule().admit({ method: "GET", url, headers: {}, body: undefined }, "unknown-control") !== undefined;
}

/** A recorded 401 or 404 is what the script got on the live site too. */
function isFailure({ status, insteadOf }: Lookup): boolean {
  return insteadOf?.reason === "unreadable" || status === undefined || status === 429 || status >= 500;
}
