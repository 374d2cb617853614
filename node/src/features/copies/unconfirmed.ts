/** An archive that lacks files or the identity key of its backups counts only what it still knows, which proves nothing. */
import type { CopySummary } from "../../contract/copy-map.ts";
import type { CopyMapService } from "../../federation/copy-map/copy-map-service.ts";
import { levelOf } from "./map-items.ts";

/** For reports only. Too few copies are still reported. */
export function doubtingAfterLoss(copyMap: CopyMapService, isUnconfirmed: () => boolean): CopyMapService {
  const doubted = (summary: CopySummary): CopySummary =>
    levelOf(summary) === "attention" ? summary : { ...summary, state: "Unknown", isUnconfirmed: true };
  return {
    ...copyMap,
    summaries: () => (isUnconfirmed() ? copyMap.summaries().map(doubted) : copyMap.summaries()),
    map: async (collection, signal) => {
      const map = await copyMap.map(collection, signal);
      return map && isUnconfirmed() ? { ...map, summary: doubted(map.summary) } : map;
    },
  };
}
