import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { Journal } from "./journal.ts";
import { deletedEdits } from "./previous-catalog.ts";

test("a value is deleted when the last line about it in the journal says so", async () => {
  await using folder = await tempDir("journal");
  const file = join(folder.path, "journal.ndjson");
  const journal = new Journal(file);
  const token = (key: string, value: unknown) => {
    return { kind: "token", key, value, author: "Ada", editedAt: "2026-01-01T00:00:00Z" };
  };
  journal.append(token("revoked", { name: "a" }), token("kept", null), token("revoked", null), token("kept", true));
  journal.close();
  const isDeleted = deletedEdits(file);
  const keys = ["revoked", "kept", "unknown"].filter((key) => isDeleted({ kind: "token", key }));
  expect(keys).toEqual(["revoked"]);
  expect(isDeleted({ kind: "tag", key: "revoked" })).toBe(false);
});
