/** The judge of the test with several machines finds planted faults, and accepts correct histories. */
import { describe, expect, test } from "vitest";
import {
  brokenPromises,
  countWarnings,
  type Inventory,
  type LoggedRequest,
  lostWrites,
  outageOf,
  simultaneousWrites,
  type Takeover,
} from "./client-log.ts";

/** Each character is a second. `+` is an acknowledged write, `-` a failed one, and each `.` before it prolongs its request. */
function timeline(pod: string, marks: string, more: Partial<LoggedRequest> = {}): LoggedRequest[] {
  return [...marks.matchAll(/\.*[+-]/g)].map(({ 0: mark, index }) => ({
    kind: "upload",
    archive: "duo",
    pod,
    page: `page${index}`,
    sentMs: index * 1_000,
    endedMs: (index + mark.length) * 1_000 - 500,
    failure: mark.endsWith("-") ? "503" : undefined,
    ...more,
  }));
}

describe("simultaneous writes", () => {
  test.each([
    ["a switchover", "+++---", "---+++", 0],
    ["a switchover and its reversal", "++--++", "--++--", 0],
    ["a request that waits for its pod's promotion", "+++---", "-..+++", 0],
    ["a response that a frozen pod sends late", "+....+--", "--++++++", 0],
    ["a cut-off primary that stops too late", "++++--", "--++++", 2],
    ["a thawed primary that accepts one write", "+...-+--", "--++++++", 1],
    ["a replica that accepts one write", "++++++", "--+---", 1],
  ])("%s", (_name, first, second, found) => {
    expect(simultaneousWrites([...timeline("duo-0", first), ...timeline("duo-1", second)].reverse())).toHaveLength(
      found,
    );
  });

  test.each([
    [{ kind: "takedown" }, 1],
    [{ kind: "read" }, 0],
    [{ archive: "trio" }, 0],
    [{ pod: undefined }, 0],
  ] as const)("beside a request with %o: %i", (more, found) => {
    expect(simultaneousWrites([...timeline("duo-0", "+++"), ...timeline("other", "-+-", more)])).toHaveLength(found);
  });
});

describe("lost writes", () => {
  const writes = [
    ...timeline("duo-0", "+-"),
    ...timeline("duo-1", "  +-", { kind: "takedown" }),
    ...timeline("", "    +", { pod: undefined }),
  ];
  const shows = (pod: string, ...pages: number[]): Inventory => ({
    kind: "inventory",
    archive: "duo",
    pod,
    pages: pages.map((page) => `page${page}`),
  });

  test.each([
    ["failed writes may have taken effect", [shows("duo-1", 0, 1, 3, 4)], []],
    ["the last inventory counts", [shows("duo-1"), shows("duo-1", 0, 4)], []],
    ["an upload at another pod", [shows("duo-1", 4)], ["duo-1 lacks the upload of page0 at duo-0"]],
    ["an upload through the Service", [shows("duo-1", 0)], ["duo-1 lacks the upload of page4 at the Service"]],
    ["a takedown", [shows("duo-1", 0, 2, 4)], ["duo-1 lacks the takedown of page2"]],
    ["a pod that never returned", [], ["duo-1 has not listed its pages"]],
  ])("%s", (_name, inventories, found) => {
    const log = [...writes, shows("duo-0", 0, 4), ...inventories];
    expect(lostWrites(log)).toEqual(found.map((text): unknown => expect.stringContaining(text)));
  });
});

describe("takedowns at a new primary", () => {
  const takeover = (pod: string, second: number, ...pages: number[]): Takeover => ({
    kind: "takeover",
    archive: "duo",
    pod,
    sentMs: second * 1_000,
    pages: pages.map((page) => `page${page}`),
  });
  const before = [
    takeover("duo-0", 0, 0, 1, 2),
    ...timeline("duo-0", "+-", { kind: "takedown" }),
    ...timeline("duo-0", "  +", { kind: "takedown", lacking: ["duo-1"] }),
    ...timeline("duo-1", "   +"),
  ];

  test.each([
    ["failed and warned ones may be missing", [takeover("duo-1", 4, 1, 2, 3)], []],
    ["one without a warning", [takeover("duo-1", 4, 0)], ["duo-1 took over without the takedown of page0"]],
    ["a later merge is too late", [takeover("duo-1", 4, 0), takeover("duo-1", 9)], ["takedown of page0"]],
    ["the same name in another archive", [{ ...takeover("duo-1", 4, 0), archive: "trio" }], []],
    ["a primary that listed nothing", [], ["duo-1 has not listed its pages"]],
  ])("%s", (_name, takeovers, found) => {
    expect(brokenPromises([...before, ...takeovers])).toEqual(
      found.map((text): unknown => expect.stringContaining(text)),
    );
  });

  test("warnings are counted", () => {
    expect(countWarnings(before)).toBe(1);
  });
});

test.each([
  ["++++", { failed: 0, longestGapMs: 1_000, failingMs: 0 }],
  ["+...++", { failed: 0, longestGapMs: 4_000, failingMs: 0 }],
  ["+--+-+", { failed: 3, longestGapMs: 3_000, failingMs: 3_500 }],
  ["++----", { failed: 4, longestGapMs: 4_000, failingMs: 3_500 }],
])("the outage of %s", (marks, outage) => {
  expect(outageOf(timeline("duo-0", marks))).toEqual(outage);
});
