/** Profiles and inventories for which the time ran out. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openReader } from "../index/schema.ts";
import { Matcher } from "./matcher.ts";

const SCOPE = { name: "web", cutoff: undefined };
const [PAST_MS, FUTURE_MS] = [-1, 1];

test("they are built again although the index has not changed", async () => {
  await using folder = await tempDir("late");
  const file = join(folder.path, "index.db");
  using index = openIndexInProcess(file);
  index.add(Array.from({ length: 4_100 }, (_none, page) => pageEntry(`https://a.example/${page}`, { body: "fern" })));
  using database = openReader(file);
  const matcher = new Matcher(database, () => 0);

  const lateInventory = matcher.inventory(SCOPE, "", PAST_MS);
  expect(lateInventory.inventory).toEqual({ name: "web", documents: 0 });
  const { epoch, inventory } = matcher.inventory(SCOPE, lateInventory.epoch, FUTURE_MS);
  expect(inventory?.parts).toHaveLength(1);
  expect(matcher.inventory(SCOPE, epoch, FUTURE_MS).inventory).toBeUndefined();

  const lateProfile = matcher.profile([SCOPE], undefined, PAST_MS);
  expect(lateProfile.profile).not.toHaveProperty("terms");
  expect(matcher.profile([SCOPE], lateProfile.epoch, FUTURE_MS).profile).toHaveProperty("terms");
});
