import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { parsedLines } from "./journal-state.ts";

const time = "2026-12-01T00:00:00Z";
const edit = { key: "é", value: 1, author: "", editedAt: time };
const LINES = [
  { kind: "peer", ...edit },
  { kind: "peer-block", ...edit },
  { ...edit, kind: "change" },
  { collection: "web", hash: "a".repeat(64), size: 7, origin: { kind: "upload" }, receivedAt: time },
  { ...edit, kind: "peer" },
  { kind: "a.(", ...edit },
].map((line) => `${JSON.stringify(line)}\n`);
const endOf = (line: number): number => Buffer.byteLength(LINES.slice(0, line + 1).join(""));

test.each([
  [[], [3]],
  [["peer"], [0, 3, 4]],
  [
    ["peer-block", "change"],
    [1, 2, 3],
  ],
  [["a.("], [3, 5]],
])("the kinds %j select the lines %j, in any order of members and however they arrive", async (kinds, selected) => {
  const journal = Buffer.from(`${LINES.join("")}damaged\n`);
  for (const chunks of [[journal], Array.from(journal, (byte) => Buffer.of(byte))]) {
    const lines = await Readable.from(parsedLines(Readable.from(chunks), new Set(kinds))).toArray();
    expect(lines).toMatchObject(selected.map((line) => ({ end: endOf(line) })));
  }
});
