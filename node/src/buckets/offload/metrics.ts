/** Metrics of the bucket that holds the archive's files. */
import { Gauge, type Registry } from "prom-client";
import { addCounter } from "../../platform/observability/metric-kinds.ts";

export interface OffloadMetrics {
  readonly sent: (bytes: number) => void;
  readonly freed: (bytes: number) => void;
  readonly checked: (isUp: boolean) => void;
}

export function createOffloadMetrics(registry: Registry): OffloadMetrics {
  const registers = [registry];
  const sent = addCounter(registry, {
    name: "archivestream_object_store_sent_bytes_total",
    help: "Bytes of archived files that were sent to the bucket of the object store",
  });
  const freed = addCounter(registry, {
    name: "archivestream_object_store_freed_bytes_total",
    help: "Bytes of archived files that were removed from the volume because the bucket of the object store has them",
  });
  const up = new Gauge({
    name: "archivestream_object_store_up",
    help: "1 if the bucket of the object store could be used at the last check, else 0",
    registers,
  });
  return {
    sent: (bytes) => sent.inc(bytes),
    freed: (bytes) => freed.inc(bytes),
    checked: (isUp) => up.set(isUp ? 1 : 0),
  };
}
