/** Creates the service that feeds and watches read. */
import { surt } from "../../../archive/captures/surt.ts";
import type { CaptureIndex } from "../../../archive/catalog/capture-index.ts";
import type { WatchService } from "../../../archive/services/watch-service.ts";
import type { SettingsView } from "../../../archive/settings/settings.ts";
import { epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { describeMatches, matchedPages, newMatches, oldPageTest } from "./new-matches.ts";
import { PageChangeReader } from "./page-changes.ts";
import type { WatchParts } from "./parts.ts";

interface Given extends Omit<WatchParts, "availableAt" | "hasCopies" | "monotonicMs"> {
  readonly index: CaptureIndex;
  readonly settings: Pick<SettingsView, "get">;
}

export function createWatchService(given: Given): WatchService {
  const availableAt: WatchParts["availableAt"] = async ({ collection, hash, timestamp }, signal) => {
    const [file] = await given.index.read("fileAges", { collection, hashes: [hash] }, signal);
    const { embargoSeconds = 0 } = given.settings.get("collections", collection)?.value ?? {};
    const receivedMs = Date.parse(file?.heldSince ?? "") || 0;
    const releasedMs = (epochSecondsOf(timestamp) + embargoSeconds) * 1_000;
    // The time of a capture is only a claim, and may be in the future.
    const ms = releasedMs <= Date.now() ? Math.max(receivedMs, releasedMs) : receivedMs;
    return `${new Date(ms).toISOString().slice(0, 19)}Z`;
  };
  const hasCopies: WatchParts["hasCopies"] = async (collection, hashes, signal) =>
    (await given.index.read("fileAges", { collection, hashes }, signal)).some(({ isCopy }) => isCopy);
  const parts = { ...given, availableAt, hasCopies, monotonicMs: () => performance.now() };
  const pages = new PageChangeReader(parts);
  return {
    urlkeyOf: surt,
    captures: (...page) => pages.captures(...page),
    changes: (...page) => pages.changes(...page),
    matches: (...search) => matchedPages(parts, ...search),
    oldPageTest: (...search) => oldPageTest(parts, ...search),
    storeUpgradeTime: (signal) => given.upgradeTime.store(signal),
    describe: (...search) => describeMatches(parts, ...search),
    newMatches: (...search) => newMatches(parts, ...search),
  };
}
