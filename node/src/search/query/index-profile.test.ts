/** The summary for peers covers everything that they may see, and nothing else. */

import { expect, test } from "vitest";
import { hiddenKeys } from "../../../../test/testkit/search/hidden-keys.ts";
import { type IndexInProcess, openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { mayHold } from "../../protocol/host-filter.ts";
import { readProfile } from "../../protocol/profile.ts";
import { ANALYZER } from "../text/analyzer.ts";
import type { CollectionScope } from "./index-query.ts";

const profileOf = async (index: IndexInProcess, ...collections: string[]) => {
  const { text } = await index.leaf.profile(collections, new AbortController().signal);
  const profile = readProfile(JSON.parse(text), ANALYZER);
  if (profile?.terms === undefined || profile.hosts === undefined) throw new Error("an index sums up its words");
  return { ...profile, terms: profile.terms, hosts: profile.hosts };
};

const WORDS = ["sharedword", "openword", "lateword", "hiddenword", "privateword"];
const RULES: Readonly<Record<string, CollectionScope>> = {
  web: { name: "web", cutoff: 20_210_101_000_000, hidden: hiddenKeys("example,hidden)") },
  private: { name: "private", cutoff: undefined },
};

test("collections, embargoes and exclusions that hide a page also hide its words", async () => {
  await using dir = await tempDir("profile");
  using index = openIndexInProcess(`${dir.path}/index.db`, (name) => RULES[name] ?? { name, cutoff: undefined });
  index.add([
    pageEntry("https://open.example/", { body: "sharedword openword", timestamp: "20190101000000" }),
    pageEntry("https://late.example/", { body: "sharedword lateword", timestamp: "20220101000000" }),
    pageEntry("https://hidden.example/", { body: "sharedword hiddenword", timestamp: "20180101000000" }),
  ]);
  index.add(
    [pageEntry("https://private.example/", { body: "sharedword privateword", timestamp: "20170101000000" })],
    "private",
  );
  const { documents, years, terms, hosts } = await profileOf(index, "web");
  expect([documents, [...(years ?? [])]]).toEqual([1, [2019]]);
  expect(WORDS.filter((word) => terms.has(word))).toEqual(["sharedword", "openword"]);
  expect(["open", "late", "hidden", "private"].filter((name) => mayHold(hosts, `${name}.example`))).toEqual(["open"]);
  const all = await profileOf(index, "web", "private");
  expect([all.documents, all.terms.has("privateword"), all.terms.has("hiddenword")]).toEqual([2, true, false]);
});

test("years in which a page was only captured under embargo are omitted", async () => {
  await using dir = await tempDir("profile");
  using index = openIndexInProcess(`${dir.path}/index.db`, (name) => ({
    name,
    cutoff: 20_210_101_000_000,
  }));
  const captures = ["20170101000000", "20180101000000", "20220101000000"].map((timestamp) =>
    pageEntry("https://open.example/", { body: "the same text", timestamp }),
  );
  index.add(captures);
  expect([...((await profileOf(index, "web")).years ?? [])]).toEqual([2017, 2018]);
});
