import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { Edit } from "../../archive/catalog/journal.ts";
import { laterRecords } from "./mirror-records.ts";

const NEWS = `${"a".repeat(64)}/news`;

function editOn(day: number, key: string, value: unknown, kind = "collection-record"): Edit {
  return { kind, key, value, collection: "", author: "", editedAt: `2030-01-0${day}T00:00:00.000Z` };
}

/** As the store writes a version: its block, its chunk, its index, and the removal of the former chunk. */
const version = (day: number, record = NEWS): readonly Edit[] => [
  editOn(day, `${record}/block${day}`, { day }, "collection-record-part"),
  editOn(day, `${record}/chunk${day}`, `text ${day}`),
  editOn(day, record, { rest: [`chunk${day}`] }),
  editOn(day, `${record}/chunk${day - 1}`, null),
];

const history =
  (...versions: readonly (readonly Edit[])[]) =>
  () =>
    Readable.from(versions.flat().map((edit) => `${JSON.stringify(edit)}\n`));

test("the latest record comes with the blocks in between, and replaces the former one only when it is complete", async () => {
  const others = [history(version(1), version(2), version(3)), history(version(1), version(2))];
  const changes = await laterRecords(history(version(1)), others);
  expect(changes.map(({ key, value }) => `${value === null ? "-" : "+"}${key.slice(NEWS.length)}`)).toEqual([
    "+/block2",
    "+/block3",
    "+/chunk3",
    "+",
    "-/chunk1",
  ]);
});

test.each([
  ["an earlier record", history(version(1), version(2)), history(version(1))],
  ["a record that was replaced after the clock was set back", history(version(3), version(2)), history(version(3))],
  ["the record of a mirror that the journal lacks", history(version(1, `${NEWS}-2`)), history(version(2))],
  ["the record of a removed mirror", history(version(1), [editOn(2, NEWS, null)]), history(version(3))],
  ["the removal of a record", history(version(1)), history(version(1), [editOn(2, NEWS, null)])],
  ["a record of the archive's own collection", history(version(1, "self/news")), history(version(2, "self/news"))],
])("%s is not taken", async (_, own, other) => {
  expect(await laterRecords(own, [other])).toEqual([]);
});
