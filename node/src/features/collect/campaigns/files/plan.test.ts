import { expect, test } from "vitest";
import type { CampaignFile } from "../progress/campaign-files.ts";
import { type Division, wantedFiles, withinAllowance } from "./plan.ts";

const MIB = 1024 ** 2;
const fileOf = (members: Partial<CampaignFile> = {}): CampaignFile => ({
  hash: "h",
  size: 1_000,
  run: 1,
  crawler: "a",
  holders: ["a"],
  ...members,
});

function wanted(self: string, live: string, file: Partial<CampaignFile> = {}, keepers = "abc") {
  const members = ["o", "a", "b", "c"];
  const division: Division = { self, owner: "o", members, live: live.split(""), keepersFor: () => keepers.split("") };
  return wantedFiles([fileOf(file)], division).map(({ sources, waitMs }) => `${sources.join("")} ${waitMs}`);
}

test("the owner fetches from the crawler, and from any other member that has the file", () => {
  expect(wanted("o", "oabc", { holders: ["c", "a"] })).toEqual(["ac 0"]);
  expect(wanted("o", "obc", { holders: ["a", "c", "stranger"] })).toEqual(["ca 0"]);
});

test("second copies are made only while the owner is away, and only of files that have none", () => {
  expect(wanted("b", "oabc")).toEqual([]);
  expect(wanted("b", "abc")).toEqual(["a 0"]);
  expect(wanted("b", "abc", { holders: ["a", "c"] })).toEqual([]);
  expect(wanted("b", "abc", { holders: ["a", "o"] })).toEqual([]);
  expect(wanted("b", "abc", { crawler: "o", holders: ["o"] })).toEqual([]);
});

test("the next keeper waits for the first, unless that is away or may not hold the collection", () => {
  expect(wanted("c", "abc")).toEqual(["a 30001"]);
  expect(wanted("c", "ac")).toEqual(["a 0"]);
  expect([wanted("c", "abc", {}, "c"), wanted("b", "abc", {}, "c")]).toEqual([["a 0"], []]);
});

test("a crawler's files beyond its allowance in a run are left out, and so are too many small ones", () => {
  const sized = (hash: string, size: number, more = {}) => fileOf({ hash, size: size * MIB, ...more });
  const files = [sized("1", 200), sized("2", 65), sized("3", 200, { run: 2 }), sized("4", 200, { crawler: "b" })];
  expect(withinAllowance(files, 100 * MIB).excess.map(({ hash }) => hash)).toEqual(["2"]);
  expect(withinAllowance(files, 101 * MIB).excess).toEqual([]);
  const tiny = Array.from({ length: 5_000 }, () => fileOf({ size: 1 }));
  expect(withinAllowance(tiny, 1).allowed).toHaveLength(4_096);
});
