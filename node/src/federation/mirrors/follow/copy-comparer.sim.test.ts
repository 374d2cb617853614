import { expect, test, vi } from "vitest";
import { world } from "../../../../../test/testkit/simulation/world.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { UnlistedFile } from "../../../archive/ingest/listing-hooks.ts";
import { type ComparerParts, CopyComparer } from "./copy-comparer.ts";

const ORIGINAL = { collection: "news", hash: "original", records: 3 };
const COPY = { collection: "news", hash: "copy", records: 2, receivedAt: "2027-01-02T00:00:00.000Z" };

/** A holder in whose mirror every arriving file resembles the original. */
async function startHolder(files: object) {
  let arrive = async (_file: UnlistedFile): Promise<void> => {};
  const services = {
    comparedFiles: {
      onArrival: (listener: typeof arrive) => (arrive = listener),
      similarTo: async () => [ORIGINAL.hash],
      copyOf: async () => undefined,
      mismatchesOf: async () => [],
      filesAfter: async () => [],
      ...files,
    },
    history: { keptFiles: () => [] },
    holdings: { lastSequence: async () => 0, nextChange: () => new Promise(() => {}) },
    mirrorStates: { all: new Map([["news", {}]]) },
    pageFiles: { held: async () => ORIGINAL },
    withdrawnPages: { hiddenIn: () => ({}), of: () => [], withHiddenCaptures: async () => new Set([ORIGINAL.hash]) },
  };
  const [logger, folder] = [{ warn: vi.fn() }, await tempDir("comparer")];
  const comparer = new CopyComparer({ services, logger, dataDir: folder.path } as unknown as ComparerParts);
  await comparer.start(new AbortController().signal);
  return {
    logger,
    arrive: () => arrive(COPY as UnlistedFile),
    [Symbol.asyncDispose]: async () => {
      await comparer.stop();
      await folder[Symbol.asyncDispose]();
    },
  };
}

test("files wait for slow comparisons at most ten seconds a minute", async () => {
  let started = 0;
  await using holder = await startHolder({ compare: () => new Promise(() => started++) });
  const startMs = Date.now();
  for (let file = 0; file < 50; file++) await holder.arrive();
  expect(Date.now() - startMs).toBeLessThan(11_000);
  expect(started).toBe(1);
  expect(holder.logger.warn.mock.calls).toEqual([[{ file: "news/copy" }, expect.stringContaining("listed twice")]]);
  await world.pass("1m");
  await holder.arrive();
  expect(started).toBe(2);
});

test("a copy that arrives again, because it was not stored the first time, is compared again", async () => {
  const saved: unknown[] = [];
  await using holder = await startHolder({
    copyOf: async () => ({ hash: COPY.hash, receivedAt: "2027-01-01T00:00:00.000Z", lostRecords: 0 }),
    compare: async () => ({ lostRecords: 0 }),
    save: async (_original: unknown, copy: unknown) => saved.push(copy),
  });
  await holder.arrive();
  expect(saved).toEqual([{ hash: COPY.hash, receivedAt: COPY.receivedAt, lostRecords: 0 }]);
});
