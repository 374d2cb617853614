/** Metrics of HTTP requests: response time by route pattern, never by URL, failures by code, and page views. */
import { Counter, Histogram, type Registry } from "prom-client";
import { addCounter } from "../platform/observability/metric-kinds.ts";
import { FAILURE_CODES, type ProblemCode } from "./responses/problem.ts";

export interface CompletedRequest {
  readonly listener: string;
  readonly method: string;
  /** The route's pattern. */
  readonly route: string;
  readonly status: number;
  readonly seconds: number;
}

export interface HttpMetrics {
  observe(request: CompletedRequest): void;
  failed(code: ProblemCode): void;
  /** @param isPublic - asked again for each scrape: the metrics port needs no login, so it names only public collections */
  pageViewed(collection: string, isPublic: () => boolean): void;
}

export const NO_HTTP_METRICS: HttpMetrics = { observe: () => {}, failed: () => {}, pageViewed: () => {} };

const MAX_NAMED = 1_000;
/** No collection can have this name. */
const OTHERS = "(others)";

function createPageViews(registry: Registry): HttpMetrics["pageViewed"] {
  const named = new Map<string, () => boolean>();
  const views = new Counter({
    name: "archivestream_page_views_total",
    help: `Archived pages replayed from each of up to ${MAX_NAMED} public collections; ${OTHERS} has the rest, and views of several collections. Frames count only on a replay host`,
    labelNames: ["collection"],
    registers: [registry],
    collect() {
      for (const [collection, isPublic] of named) {
        if (isPublic()) continue;
        named.delete(collection);
        this.remove({ collection });
      }
    },
  });
  views.inc({ collection: OTHERS }, 0);
  return (collection, isPublic) => {
    const isNamed = isPublic() && (named.has(collection) || named.size < MAX_NAMED);
    if (isNamed) named.set(collection, isPublic);
    views.inc({ collection: isNamed ? collection : OTHERS });
  };
}

export function createHttpMetrics(registry: Registry): HttpMetrics {
  const duration = new Histogram({
    name: "archivestream_http_request_duration_seconds",
    help: "Time from the request header to the end of the response",
    labelNames: ["listener", "method", "route", "status"],
    buckets: [0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30],
    registers: [registry],
  });
  // The status cannot tell: an archived page keeps the status that its site sent.
  const failures = addCounter(registry, {
    name: "archivestream_http_failures_total",
    help: "Requests that the archive failed to serve, by error code; archived error pages and failures of peers do not count",
    labels: { code: FAILURE_CODES },
  });
  return {
    pageViewed: createPageViews(registry),
    failed: (code) => failures.inc({ code }),
    observe: ({ listener, method, route, status, seconds }) => {
      duration.observe({ listener, method, route, status: `${Math.floor(status / 100)}xx` }, seconds);
    },
  };
}
