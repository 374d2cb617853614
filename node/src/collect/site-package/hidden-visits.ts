/** Tells whether something hidden was captured at about the time of a capture. It may be in any file, also in an erased one. */
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { keysBeginning } from "../../archive/catalog/key-ranges.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { epochSecondsOf, timestampOf } from "../../model/captures/timestamp.ts";
import type { Search } from "./site-scope.ts";

/** Times are rounded to this, and then widened by it, so that few queries are needed. Browsers leave a page sooner. */
const SLOT_SECONDS = 300;

const greater = (a: string, b: string): string => (a > b ? a : b);
const lesser = (a: string, b: string): string => (a < b ? a : b);

/** @returns a test. Its `url` limits the hidden captures to those of the same host */
export function hiddenVisits(
  index: Pick<CaptureIndex, "read">,
  { scope, signal }: Search,
): (capture: StoredCapture, url?: string) => Promise<boolean> {
  const hidden = (scope.hidings ?? []).flatMap((hiding) => hiding.ranges());
  const answers = new Map<string, Promise<boolean>>();
  const ask = async (slot: number, prefix: string): Promise<boolean> => {
    const { keyFrom, keyTo } = keysBeginning(prefix);
    const timeAt = (step: number) => timestampOf(new Date((slot + step) * SLOT_SECONDS * 1_000));
    const [timeFrom, timeTo] = [timeAt(-1), timeAt(2)];
    const ranges = hidden
      .map((range) => ({
        keyFrom: greater(range.keyFrom, keyFrom),
        keyTo: lesser(range.keyTo, keyTo),
        timeFrom: greater(range.timeFrom, timeFrom),
        timeTo: lesser(range.timeTo, timeTo),
      }))
      .filter((range) => range.keyFrom < range.keyTo && range.timeFrom <= range.timeTo);
    if (ranges.length === 0) return false;
    return (await index.read("filesEverWith", { collection: scope.name, ranges }, signal)).length > 0;
  };
  return ({ timestamp }, url) => {
    const slot = Math.floor(epochSecondsOf(timestamp) / SLOT_SECONDS);
    const prefix = url === undefined ? "" : `${surt(url).split(")", 1).join()})`;
    return answers.getOrInsertComputed(`${slot} ${prefix}`, () => ask(slot, prefix));
  };
}
