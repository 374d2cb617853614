/** Metrics of the sizes of collections. The metrics port needs no login, so they name only public collections. */
import { Gauge, type Registry } from "prom-client";
import type { CollectionSize } from "./collection-sizes.ts";

const MAX_NAMED = 100;
/** No collection can have this name. */
const OTHERS = "(others)";

interface Sample extends Pick<CollectionSize, "name" | "isPublic"> {
  readonly value: number | undefined;
}

/** Replaces the values of a gauge. The first public collections are named, and all others are combined. */
export function setByCollection(
  gauge: Gauge<"collection">,
  samples: readonly Sample[],
  combine: (one: number, other: number) => number,
  maxNamed = Number.POSITIVE_INFINITY,
): void {
  const values = new Map<string, number>();
  for (const { name, isPublic, value } of samples) {
    if (value === undefined) continue;
    const label = isPublic && values.size - Number(values.has(OTHERS)) < maxNamed ? name : OTHERS;
    const before = values.get(label);
    values.set(label, before === undefined ? value : combine(before, value));
  }
  gauge.reset();
  for (const [collection, value] of values) gauge.set({ collection }, value);
}

export function createCollectionMetrics(registry: Registry, sizes: () => Promise<readonly CollectionSize[]>): void {
  const gauge = (
    name: string,
    help: string,
    read: (size: CollectionSize) => number | undefined,
    combine: (one: number, other: number) => number,
  ) =>
    new Gauge({
      name: `archivestream_node_collection_${name}`,
      help,
      labelNames: ["collection"],
      registers: [registry],
      async collect() {
        const samples = (await sizes()).map((size) => ({ ...size, value: read(size) }));
        samples.sort((one, other) => (other.value ?? 0) - (one.value ?? 0));
        setByCollection(this, samples, combine, MAX_NAMED);
      },
    });
  gauge(
    "bytes",
    `Bytes of the files of each of the ${MAX_NAMED} largest public collections; ${OTHERS} is the sum of the rest`,
    ({ bytes }) => bytes,
    (one, other) => one + other,
  );
  gauge(
    "quota_used_ratio",
    `Used share of the quota of each of the ${MAX_NAMED} fullest public collections; ${OTHERS} is the highest of the rest`,
    ({ quotaUsed }) => quotaUsed,
    Math.max,
  );
}
