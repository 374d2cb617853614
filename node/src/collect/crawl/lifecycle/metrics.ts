/** Metrics of crawls, as of the last poll. */
import { Gauge, type Registry } from "prom-client";
import type { CrawlStatus } from "../crawl-service.ts";
import { requestLimit } from "../fetch/request-budget.ts";

export interface CrawlMetrics {
  readonly setOpenRequests: (count: number) => void;
  readonly set: (crawls: readonly CrawlStatus[]) => void;
}

export function createCrawlMetrics(registry: Registry): CrawlMetrics {
  const gauge = <L extends string>(name: string, help: string, ...labelNames: readonly L[]) =>
    new Gauge({
      name: `archivestream_crawl_${name}`,
      help,
      labelNames: ["crawl", ...labelNames],
      registers: [registry],
    });
  const running = gauge("running", "1 while the crawl runs; only declared crawls have metrics");
  const begun = gauge("begun_timestamp_seconds", "Start time of the current or last run");
  const bytes = gauge("received_bytes", "Bytes received in the current or last run");
  const urls = gauge(
    "urls",
    "URLs of the current or last run: pages fetched, excluded by robots.txt or settings, or failed",
    "outcome",
  );
  const ofNode = (name: string, help: string) =>
    new Gauge({ name: `archivestream_crawl_${name}`, help, registers: [registry] });
  const open = ofNode("open_requests", "Requests that all crawls, campaigns and listed sites have open");
  ofNode("open_requests_limit", "Budget of open requests, which a low limit of open files reduces").set(requestLimit());
  const record = ({ id: crawl, state, begunMs, pages, bytes: received, excluded, failed }: CrawlStatus): void => {
    running.set({ crawl }, state === "running" ? 1 : 0);
    if (begunMs !== undefined) begun.set({ crawl }, begunMs / 1_000);
    bytes.set({ crawl }, received);
    for (const [outcome, count] of Object.entries({ fetched: pages, excluded, failed })) {
      urls.set({ crawl, outcome }, count);
    }
  };
  return {
    setOpenRequests: (count) => open.set(count),
    set: (crawls) => {
      for (const one of [running, begun, bytes, urls]) one.reset();
      for (const crawl of crawls) record(crawl);
    },
  };
}
