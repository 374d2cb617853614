/** Answers a request of a browser that is not sent to its site. */
import type { ServerResponse } from "node:http";
import type { SiteRequest } from "../safety/read-requests.ts";
import { isNavigation } from "../safety/request-rule.ts";

/** A browser that gets this status for a navigation stays on its page. */
const NO_CONTENT = 204;
/**
 * What replay will answer to a request that was not sent. The page then goes on as it will there, whereas a failed
 * connection stops many scripts.
 */
const NOT_FOUND = 404;

export function holdBack(request: SiteRequest, response: ServerResponse): void {
  response.writeHead(isNavigation(request) ? NO_CONTENT : NOT_FOUND, { "cache-control": "no-store" }).end();
}
