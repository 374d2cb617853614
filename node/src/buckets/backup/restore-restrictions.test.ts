import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { WithdrawalService } from "../../archive/archive.ts";
import { mergeHistory } from "../../archive/history/merge.ts";
import { removalsFor } from "../../archive/history/merge-difference.ts";
import { readJournal } from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { applyRestrictions } from "./lost-restrictions.ts";
import { type RestoreTarget, restoreWithdrawals } from "./restore-restrictions.ts";

const TIME = "2026-12-01T00:00:00Z";
const [SHORT, LONG] = ["a".repeat(64), "b".repeat(64)];
const added = (hash: string) => ({ collection: "web", hash, size: 1, receivedAt: TIME });
const takenDown = (hash: string) => ({ collection: "web", hash, withdrawnAt: TIME });
const REPLACED = { ...takenDown(SHORT), replacedBy: LONG };
const textOf = (lines: readonly object[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join("");

const LATE = { ...added(SHORT), receivedAt: "2026-12-11T00:00:00Z" };
const erased = (hash: string) => `${hash} takedown erased returned`;

test.each<[string, readonly object[], readonly object[], readonly string[]]>([
  ["replaced file stays without the longer one", [], [REPLACED], []],
  ["replaced file goes if the longer one is there", [added(LONG)], [REPLACED], [`${SHORT} replaced erased alone`]],
  [
    "replaced file goes with the longer one",
    [],
    [REPLACED, takenDown(LONG)],
    [erased(LONG), `${SHORT} quarantined trash returned`],
  ],
  [
    "replaced file is taken down in the same second",
    [added(LONG), REPLACED],
    [REPLACED, takenDown(SHORT)],
    [erased(SHORT)],
  ],
  [
    "file that is dated after its takedown is hidden and kept",
    [LATE],
    [takenDown(SHORT)],
    [`${SHORT} quarantined trash returned`],
  ],
  [
    "file that was hidden that way is not erased at the next start",
    [LATE, { ...LATE, collection: "trash.web" }, { ...takenDown(SHORT), cause: "quarantined" }],
    [takenDown(SHORT)],
    [],
  ],
  [
    "file that follows its takedown in the journal stays",
    [takenDown(SHORT), added(SHORT)],
    [takenDown(SHORT), takenDown(LONG)],
    [erased(LONG)],
  ],
])("after a rollback of the volume, a %s", async (_, kept, restrictions, expected) => {
  await using folder = await tempDir("restrictions");
  const journal = join(folder.path, "journal.ndjson");
  await writeFile(journal, textOf([added(SHORT), ...kept]));
  const withdraw = vi.fn<WithdrawalService["withdraw"]>();
  const services = {
    collections: { totals: async () => new Map() },
    collectionList: { all: () => [] },
    edits: { write: async () => undefined },
    history: { state: async () => ({ isShown: true, hasBytes: true, mayCopyElsewhere: true }) },
    withdrawals: { withdraw },
  } as unknown as RestoreTarget["services"];
  await applyRestrictions({ journal, services }, textOf(restrictions));
  const calls = withdraw.mock.calls.map(
    ([, hash, , { cause, keepIn = "erased", withVersions = "alone" }]) => `${hash} ${cause} ${keepIn} ${withVersions}`,
  );
  expect(calls).toEqual(expected);
});

test.each([
  ["has in a longer file", [added(LONG), REPLACED]],
  ["shows from its peers", [{ ...takenDown(SHORT), cause: "freed" }]],
])("a restore reports a takedown whose captures the running archive %s", async (_, later) => {
  const read = (...lines: readonly object[]) => readJournal(Readable.from([textOf(lines)]));
  const [live, backup] = [await read(added(SHORT), ...later), await read(takenDown(SHORT))];
  const removals = removalsFor(live, outcomesOf(mergeHistory(live.history(), backup.history())));
  const target = { services: { withdrawals: { withdraw: async () => ({}) } } } as unknown as RestoreTarget;
  expect(await restoreWithdrawals(target, live, removals, new AbortController().signal)).toMatchObject([
    { hash: SHORT },
  ]);
});
