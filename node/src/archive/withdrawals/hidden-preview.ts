/** Previews what a withdrawal or an exclusion would hide. */

import type { HiddenPreview } from "../../model/takedowns/page-withdrawal.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { StoredCapture } from "../catalog/stored-capture.ts";
import { trackingPositions, type VariantsInput } from "../catalog/tracked-keys.ts";
import type { HiddenCaptures, Hiding } from "./hidden-captures.ts";

export interface Loss extends HiddenPreview {
  /** Other captures that would lose their content, because they refer to one of these. */
  readonly revisits: number;
  readonly areRevisitsCut: boolean;
}

export type Gain = Pick<HiddenPreview, "captures" | "isCut">;

/** Counting this many takes a few tenths of a second. */
const MAX_COUNTED = 50_000;
const MAX_SHOWN = 20;

export interface HiddenRanges {
  readonly collection: string;
  readonly ranges: readonly HiddenCaptures[];
  /** What is hidden already. */
  readonly before: readonly Hiding[];
}

type Catalog = Pick<CaptureIndex, "scan" | "read">;

/** The captures with tracking parameters that are hidden with these ranges. Plain prefixes need no call of the catalog. */
export async function variantsOf(
  catalog: Pick<Catalog, "read">,
  input: VariantsInput,
  signal: AbortSignal,
): Promise<readonly HiddenCaptures[]> {
  return trackingPositions(input.ranges).size > 0 ? catalog.read("storedVariants", input, signal) : [];
}

export function previewHidden(captures: Catalog, hidden: HiddenRanges, signal: AbortSignal): Promise<HiddenPreview> {
  return summaryOf(shownCaptures(captures, hidden, signal));
}

export async function summaryOf(hidden: AsyncIterable<StoredCapture>): Promise<HiddenPreview> {
  const addresses = new Set<string>();
  const times = { first: "", last: "" };
  let count = 0;
  for await (const { url, timestamp } of hidden) {
    count += 1;
    if (addresses.size < MAX_SHOWN) addresses.add(url);
    if (times.first === "" || timestamp < times.first) times.first = timestamp;
    if (timestamp > times.last) times.last = timestamp;
    if (count >= MAX_COUNTED) break;
  }
  return {
    captures: count,
    isCut: count >= MAX_COUNTED,
    addresses: [...addresses],
    first: count === 0 ? undefined : times.first,
    last: count === 0 ? undefined : times.last,
  };
}

/** Whether the ranges have a capture that is not hidden already. */
export async function showsAny(captures: Catalog, hidden: HiddenRanges, signal: AbortSignal): Promise<boolean> {
  const shown = shownCaptures(captures, hidden, signal);
  const { done } = await shown.next();
  await shown.return();
  return done !== true;
}

export async function* shownCaptures(
  captures: Catalog,
  { collection, ranges, before }: HiddenRanges,
  signal: AbortSignal,
): AsyncGenerator<StoredCapture, void> {
  for (const range of [...ranges, ...(await variantsOf(captures, { collection, ranges }, signal))]) {
    for await (const batch of captures.scan(collection, { ...range, descending: false }, signal)) {
      yield* batch.filter(({ urlkey, timestamp }) => !before.some((hiding) => hiding.hides(urlkey, timestamp)));
    }
  }
}
