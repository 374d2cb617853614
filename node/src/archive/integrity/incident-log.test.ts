import { expect, test } from "vitest";
import type { NewEdit } from "../edits/edits.ts";
import { StorageError } from "../storage/errors.ts";
import { DamagedFiles } from "./damaged-files.ts";
import { type Incident, IncidentLog } from "./incident-log.ts";

test("the loss of a volume is counted, and does not fill the journal", async () => {
  const damaged = new DamagedFiles(
    "unused",
    () => 0,
    () => {},
  );
  const written: NewEdit[] = [];
  const log = new IncidentLog({
    damaged,
    holdings: {
      filesOf: async (hashes) => hashes.map((hash) => ({ collection: "news", hash, size: 1, filename: "a" })),
    },
    edits: { write: async (...edits) => void written.push(...edits), list: async () => [] },
    failed: () => expect.unreachable(),
  });
  const error = new StorageError("BLOB_MISSING", { hash: "" });
  for (let file = 0; file < 2_500; file += 1) damaged.note(String(file), { error, version: undefined });
  await log.stop();
  const incidents = written.flatMap(({ kind, value }) => (kind === "change" ? [] : (value as Incident)));
  expect(incidents).toHaveLength(1_001);
  expect(incidents.at(-1)).toMatchObject({ event: "missing", others: 1_499 });
});
