import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { IntakeService } from "../../../archive/archive.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { ComparisonStore } from "./comparison-store.ts";
import { Comparisons, type ComparisonsParts } from "./comparisons.ts";

const PAGE = { collection: "default", url: "https://a.example/", timestamp: "20260102030405" };
const RESULT = { ...PAGE, mode: "Rewriting", missing: 2, comparedAt: "2026-01-02T03:05:00Z" } as const;

/** A new file has arrived after the page was checked in a browser, and the catalog cannot be read. */
async function recounting(dataDir: string) {
  await new ComparisonStore(dataFiles(dataDir).comparisons).add(RESULT);
  const comparisons = new Comparisons({
    config: { dataDir },
    services: {
      fileCaptures: { of: () => [] },
      captureLists: { best: () => Promise.reject(new Error("the catalog is busy")) },
    },
    openReplay: async () => new AsyncDisposableStack(),
    browsers: { setWaiting: vi.fn() },
    isCrawling: async () => false,
    logger: { warn: vi.fn() },
  } as unknown as ComparisonsParts);
  const intake = comparisons.watching({ take: async () => ({ hash: "" }) } as unknown as IntakeService);
  await intake.take(undefined as never, { collection: "default" } as never);
  await expect.poll(() => comparisons.isWaiting(PAGE)).toBe(true);
  return comparisons;
}

test("a recount that fails leaves the result as it was", async () => {
  await using folder = await tempDir("comparisons");
  const comparisons = await recounting(folder.path);
  await expect.poll(() => comparisons.isWaiting(PAGE), { timeout: 15_000 }).toBe(false);
  await comparisons.stop();
  expect(await comparisons.of(PAGE)).toEqual(RESULT);
}, 20_000);

test("a recount tries all controls of a page that was opened in a browser", async () => {
  await using folder = await tempDir("comparisons");
  await (await recounting(folder.path)).stop();
  const waiting = await new ComparisonStore(dataFiles(folder.path).comparisons).takeWaiting();
  expect(waiting).toEqual([{ ...PAGE, isThorough: true, isRecount: true }]);
});
