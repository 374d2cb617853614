/** Writes the status of a Crawl. The ArchiveNode controller delivers its entries, and the archives run it. */
import type { Crawl, CrawlStatus } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { crawlStatus, isUndecided, withoutProgress } from "./status.ts";
import type { CrawlView } from "./view.ts";

interface Deps {
  readonly crawls: { get(key: ObjectKey): Crawl | undefined };
  /** Undefined when another operator reports on it. */
  readonly view: (crawl: Crawl) => CrawlView | undefined;
  /** @returns the requeue delay in milliseconds if the write was deferred */
  readonly writeStatus: (crawl: Crawl, status: CrawlStatus, signal: AbortSignal) => Promise<number | undefined>;
  readonly clock: Clock;
}

const PROGRESS_INTERVAL_MS = 10_000;

export function createCrawlReconciler({ crawls, view, writeStatus, clock }: Deps): Reconciler {
  /** Digests of the last status, with and without its progress. */
  const written = new Map<string, { readonly whole: string; readonly state: string; readonly atMs: number }>();
  const write = async (crawl: Crawl, status: CrawlStatus, signal: AbortSignal) => {
    const key = keyText(crawl.metadata);
    const [whole, state] = [documentDigest(status), documentDigest([crawl.metadata.uid, withoutProgress(status)])];
    const last = written.get(key);
    if (whole === last?.whole) return writeStatus(crawl, status, signal);
    const waitMs = last?.state === state ? last.atMs + PROGRESS_INTERVAL_MS - clock.monotonicMs() : 0;
    const deferredMs = waitMs > 0 ? waitMs : await writeStatus(crawl, status, signal);
    if (deferredMs === undefined) written.set(key, { whole, state, atMs: clock.monotonicMs() });
    return deferredMs;
  };
  return async (key, signal) => {
    const crawl = crawls.get(key);
    const seen = crawl && crawl.metadata.deletionTimestamp === undefined ? view(crawl) : undefined;
    if (crawl === undefined || seen === undefined || isUndecided(crawl, seen)) {
      written.delete(keyText(key));
      return DONE;
    }
    return requeueAfter(await write(crawl, crawlStatus(crawl, seen, new Date(clock.now())), signal));
  };
}
