/** Metrics of thumbnails. */
import { Counter, Gauge, type Registry } from "prom-client";

/** `recorded`: scaled from a screenshot of a crawl. */
export type ThumbnailSource = "recorded" | "rendered";

export interface ThumbnailMetrics {
  readonly count: (source: ThumbnailSource, outcome: "made" | "failed") => void;
}

export function createThumbnailMetrics(
  registry: Registry,
  read: { readonly waiting: () => number; readonly storedBytes: () => number },
): ThumbnailMetrics {
  const registers = [registry];
  const made = new Counter({
    name: "archivestream_thumbnails_total",
    help: "Thumbnails that were made or failed, by source: recorded (a screenshot of a crawl) or rendered",
    labelNames: ["source", "outcome"],
    registers,
  });
  new Gauge({
    name: "archivestream_thumbnails_waiting",
    help: "Pages whose thumbnail waits to be rendered",
    registers,
    collect() {
      this.set(read.waiting());
    },
  });
  new Gauge({
    name: "archivestream_thumbnails_bytes",
    help: "Size of the stored thumbnails",
    registers,
    collect() {
      this.set(read.storedBytes());
    },
  });
  return { count: (source, outcome) => made.inc({ source, outcome }) };
}
