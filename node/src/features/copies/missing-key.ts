/** An archive that lacks its identity key may lack files and holders too, so its counts prove nothing. */
import type { CopySummary } from "../../contract/copy-map.ts";
import type { CopyMapService } from "../../federation/copy-map/copy-map-service.ts";
import { levelOf } from "./map-items.ts";

/** For reports only. Too few copies are still reported. */
export function doubtingWithoutKey(copyMap: CopyMapService, isKeyMissing: () => boolean): CopyMapService {
  const doubted = (summary: CopySummary): CopySummary =>
    levelOf(summary) === "attention" ? summary : { ...summary, state: "Unknown", isKeyMissing: true };
  return {
    ...copyMap,
    summaries: () => (isKeyMissing() ? copyMap.summaries().map(doubted) : copyMap.summaries()),
    map: async (collection, signal) => {
      const map = await copyMap.map(collection, signal);
      return map && isKeyMissing() ? { ...map, summary: doubted(map.summary) } : map;
    },
  };
}
