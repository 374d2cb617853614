/** Metrics of thumbnails. */
import type { Registry } from "prom-client";
import { addCounter, addReading } from "../../../platform/observability/metric-kinds.ts";

/** `recorded`: scaled from a screenshot of a crawl. */
export type ThumbnailSource = "recorded" | "rendered";

export interface ThumbnailMetrics {
  readonly count: (source: ThumbnailSource, outcome: "made" | "failed") => void;
}

export function createThumbnailMetrics(
  registry: Registry,
  read: { readonly waiting: () => number; readonly storedBytes: () => number },
): ThumbnailMetrics {
  const made = addCounter(registry, {
    name: "archivestream_thumbnails_total",
    help: "Thumbnails that were made or failed, by source: recorded (a screenshot of a crawl) or rendered",
    labels: { source: [], outcome: [] },
  });
  addReading(registry, {
    name: "archivestream_thumbnails_waiting",
    help: "Pages whose thumbnail waits to be rendered",
    read: () => read.waiting(),
  });
  addReading(registry, {
    name: "archivestream_thumbnails_bytes",
    help: "Size of the stored thumbnails",
    read: () => read.storedBytes(),
  });
  return { count: (source, outcome) => made.inc({ source, outcome }) };
}
