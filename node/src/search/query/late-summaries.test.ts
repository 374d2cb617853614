/** Profiles and inventories for which the time ran out. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openReader } from "../index/schema.ts";
import { OwnProfile } from "../own-profile.ts";
import { Matcher } from "./matcher.ts";
import type { FullTextIndex } from "./reader-pool.ts";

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

test("the pauses between attempts double until the index changes", async () => {
  await using folder = await tempDir("late");
  const file = join(folder.path, "index.db");
  using index = openIndexInProcess(file);
  index.add([pageEntry("https://a.example/", { body: "fern" })]);
  using database = openReader(file);
  const matcher = new Matcher(database, () => 0);
  let minute = 0;
  const built: number[] = [];
  const profile: FullTextIndex["profile"] = async (scopes, known) => {
    const result = matcher.profile(scopes, known, PAST_MS);
    if (result.profile !== undefined) built.push(minute);
    return result;
  };
  const own = new OwnProfile({ profile }, () => minute * 60_000);
  for (minute = 1; minute <= 12; minute += 1) {
    if (minute === 11) index.add([pageEntry("https://b.example/", { body: "moss" })]);
    await own.of([SCOPE], new AbortController().signal);
  }
  expect(built).toEqual([1, 2, 4, 8, 11, 12]);
});
