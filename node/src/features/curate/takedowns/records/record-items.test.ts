import { expect, test } from "vitest";
import type { ErasureStatus } from "../../../../model/takedowns/page-erasure.ts";
import type { TakedownItem, TakedownRecord } from "../../../../model/takedowns/takedown-record.ts";
import { recordText } from "./record-items.ts";

const at = "2027-01-04T09:00:00Z";
const hashOf = (number: number) => String(number).padStart(64, "a");
const FILES = Array.from({ length: 20 }, (_, run) => ({ hash: hashOf(run), copy: hashOf(100 + run), records: 2 }));

function itemOf(subject: string, state: TakedownItem["state"], status?: Partial<ErasureStatus>): TakedownItem {
  const named = { collection: "town", id: "0123456789abcdef", reason: "order", author: "Kim" };
  const request = { ...named, address: subject, requestedAt: at, skipsHolders: false, isStalled: false };
  const erasure = status && { ...request, state: "waiting" as const, files: FILES, obstacles: [], ...status };
  return { ...named, subject, state, at, stillIn: [], erasure };
}

function sectionsOf(items: readonly TakedownItem[], holder: TakedownRecord["holders"][number]["state"]) {
  const holders = [{ collection: "town", nodeId: "m", name: "Museum", state: holder }];
  const backups = { state: "kept", names: ["b1"] } as const;
  return recordText({ checkedAt: at, items, holders, backups, remains: ["journal"] })
    .split("\n\n")
    .slice(1);
}

test("the record begins with a summary and the waits, and ends with each file once", () => {
  const obstacles = [{ kind: "holder", subject: "Museum" } as const];
  const sections = sectionsOf(
    [itemOf("/ann", "hidden", { obstacles }), itemOf("/cv", "hidden", { obstacles })],
    "unknown",
  );
  expect(sections[0]).toMatch(/^Summary\n.*\/ann and 1 more address.*20 files.*Erased here: 0\./s);
  expect(sections[1]?.split("\n  ")).toEqual([
    "What it waits for",
    "Museum has not copied the new files yet.",
    "Museum has not confirmed the takedown.",
    expect.stringContaining("backups"),
  ]);
  expect(sections.map((section) => section.match(/[0-9a-f]{64}/g)?.length ?? 0)).toEqual([0, 0, 0, 0, 0, 0, 0, 40]);
});

test("a lifted takedown calls no holder unknown", () => {
  const text = sectionsOf([itemOf("/ann", "lifted", { state: "ended" })], "unknown").join();
  expect(text).toContain("Holders: Takedown lifted");
  expect(text).toContain("only with its consent");
  expect(text).not.toContain("last reports");
  expect(text).not.toContain("Unknown");
});

test.each([
  ["erased", { state: "complete" }, "hidden", /Museum has not reported.*backups/s],
  ["hidden", { state: "working" }, "hidden", /still searching/],
  ["hidden", { obstacles: FILES.map(({ hash }) => ({ kind: "index", hash }) as const) }, "hidden", /19 more files/],
  ["hidden", undefined, "hidden", /\n {2}Nothing/],
  ["lifted", { state: "ended" }, "unknown", /\n {2}Nothing. The takedown was lifted/],
] as const)("the waits of a page that is %s (%#)", (state, status, holder, expected) => {
  expect(sectionsOf([itemOf("/ann", state, status)], holder)[1]).toMatch(expected);
});

test.each([
  ["hidden", [], /yet to be deleted/],
  ["hidden", ["press"], /\n {2}Nothing/],
  ["erased", [], /^(?!.*yet to be deleted)/s],
] as const)("the waits of a file that is %s, and held by %j", (state, stillIn, expected) => {
  const item = { ...itemOf("crawl.warc.gz", state), id: hashOf(0), stillIn: [...stillIn] };
  expect(sectionsOf([item], "hidden")[1]).toMatch(expected);
});
