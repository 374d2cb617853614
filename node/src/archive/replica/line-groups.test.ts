import { expect, test } from "vitest";
import { lineGroups } from "./line-groups.ts";

const receivedAt = "2026-01-02T03:04:05Z";
const linesOf = (sizes: readonly number[]) =>
  Buffer.from(
    sizes.map((size) => `${JSON.stringify({ collection: "web", hash: "a".repeat(64), size, receivedAt })}\n`).join(""),
  );
const countsOf = (sizes: readonly number[]) =>
  [...lineGroups({ start: 0, lines: linesOf(sizes) })].map(({ count }) => count);

test("small files are grouped, large ones are not", () => {
  const large = 5 * 1024 ** 3;
  expect(countsOf(Array.from({ length: 130 }, () => 1))).toEqual([64, 64, 2]);
  expect(countsOf([large, large, 1, 1, large, 1])).toEqual([1, 1, 3, 1]);
});

test("groups contain all lines in order", () => {
  const lines = linesOf(Array.from({ length: 100 }, (_none, at) => at));
  const groups = [...lineGroups({ start: 7, lines })];
  expect(Buffer.concat(groups.map((group) => group.lines))).toEqual(lines);
  expect(groups.map(({ start }) => start)).toEqual([7, 7 + (groups[0]?.lines.length ?? 0)]);
});

test("values do not fill a group", () => {
  const edit = `${JSON.stringify({ kind: "change", key: "a", value: 1, author: "", editedAt: receivedAt })}\n`;
  const lines = Buffer.concat([Buffer.from(edit.repeat(200)), linesOf(Array.from({ length: 65 }, () => 1))]);
  expect(Array.from(lineGroups({ start: 0, lines }), ({ count }) => count)).toEqual([264, 1]);
});
