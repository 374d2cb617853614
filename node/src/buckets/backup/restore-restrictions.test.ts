import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { WithdrawalService } from "../../archive/archive.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import { applyRestrictions, type RestoreTarget, restoreWithdrawals } from "./restore-restrictions.ts";

const TIME = "2026-12-01T00:00:00Z";
const [SHORT, LONG] = ["a".repeat(64), "b".repeat(64)];
const added = (hash: string) => ({ collection: "web", hash, size: 1, receivedAt: TIME });
const takenDown = (hash: string) => ({ collection: "web", hash, withdrawnAt: TIME });
const REPLACED = { ...takenDown(SHORT), replacedBy: LONG };
const textOf = (lines: readonly object[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join("");

test.each<[string, readonly object[], readonly object[], readonly object[]]>([
  ["stays without the longer one", [], [REPLACED], []],
  ["goes if the longer one is there", [added(LONG)], [REPLACED], [REPLACED]],
  ["goes with the longer one", [], [REPLACED, takenDown(LONG)], [REPLACED, takenDown(LONG)]],
  ["is taken down in the same second", [added(LONG), REPLACED], [REPLACED, takenDown(SHORT)], [takenDown(SHORT)]],
])("after a rollback of the volume, a replaced file %s", async (_, kept, restrictions, expected) => {
  await using folder = await tempDir("restrictions");
  const journal = join(folder.path, "journal.ndjson");
  await writeFile(journal, textOf([added(SHORT), ...kept]));
  const withdraw = vi.fn<WithdrawalService["withdraw"]>();
  const services = {
    collections: { totals: async () => new Map() },
    collectionList: { all: () => [] },
    edits: { get: async () => undefined },
    withdrawals: { withdraw },
  } as unknown as RestoreTarget["services"];
  expect(await applyRestrictions({ journal, services }, textOf(restrictions))).toEqual(expected);
  const isTakedown = restrictions.length > 1;
  for (const call of withdraw.mock.calls) expect(call[3]?.withVersions).toBe(isTakedown ? "returned" : undefined);
});

test("a restore reports a takedown whose captures the running archive has in a longer file", async () => {
  await using folder = await tempDir("restrictions");
  const journal = join(folder.path, "journal.ndjson");
  await writeFile(journal, textOf([added(SHORT), added(LONG), REPLACED]));
  const withdrawals = {
    withdraw: async () => ({}),
    checkLongest: () => Promise.reject(new IngestError("REPLACED", { collection: "web", hash: SHORT, longer: LONG })),
  };
  const target = { journal, services: { withdrawals } } as unknown as RestoreTarget;
  const kept = await restoreWithdrawals(target, [takenDown(SHORT)], new AbortController().signal);
  expect(kept).toEqual([takenDown(SHORT)]);
});
