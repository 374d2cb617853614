/** Journals as released versions wrote them, without causes. */
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { encodeEvents } from "./encode.ts";
import { mergeHistory, onlyRestrictions } from "./merge.ts";
import { eventsFor, marksFor, removalsFor } from "./merge-difference.ts";
import { readJournal } from "./merge-journal.ts";
import { outcomesOf } from "./merge-outcome.ts";

type Lines = readonly object[];

const day = (number: number) => `2026-12-0${number}T00:00:00Z`;
const file = (letter: string, collection = "web") => ({ collection, hash: letter.repeat(64) });
const add = (letter: string, on = 1, to = "web") => ({ ...file(letter, to), size: 1, receivedAt: day(on) });
const remove = (letter: string, on = 2, from = "web") => ({ ...file(letter, from), withdrawnAt: day(on) });
const grow = (letter: string, to: string) => [add(to), { ...remove(letter), replacedBy: file(to).hash }];
const trash = (letter: string, on = 2) => [add(letter, on, "trash.web"), remove(letter, on)];
const [EXPIRY, BACK] = [remove("a", 3, "trash.web"), add("a", 3)];
const NOTED = {
  kind: "longer-version",
  key: `web/${file("a").hash}`,
  value: file("b").hash,
  author: "",
  editedAt: day(1),
};

const read = (lines: Lines) =>
  readJournal(Readable.from([add("a"), ...lines].map((line) => `${JSON.stringify(line)}\n`)));

async function difference(ours: Lines, theirs: Lines): Promise<Lines> {
  const [own, other] = [await read(ours), await read(theirs)];
  const removals = removalsFor(own, outcomesOf(mergeHistory(own.history(), onlyRestrictions(other.history()))));
  return removals.flatMap((one) => [
    ...marksFor(one, day(9)),
    ...encodeEvents(eventsFor(one, own, day(9)), one.before),
  ]);
}

test.each<[string, Lines, Lines, string]>([
  ["a takedown erases", [], [remove("a")], ""],
  ["an upload ends the takedown that it follows, whatever its date", [remove("a", 5), BACK], [remove("a", 5)], "a"],
  ["but not another takedown", [remove("a"), BACK], [remove("a", 1)], ""],
  [
    "a takedown from a signed record erases nothing",
    [],
    [{ ...remove("a"), cause: "takedown", by: "owner" }],
    "a trash 2, review",
  ],
  ["a file goes into the trash with its date", [], trash("a"), "a trash 2"],
  ["a second deletion renews that date", trash("a"), [...trash("a"), BACK, EXPIRY, ...trash("a", 4)], "a trash 4"],
  ["an expired file is erased", trash("a"), [...trash("a"), EXPIRY], ""],
  ["unless it was restored", [...trash("a"), BACK, EXPIRY], [...trash("a"), EXPIRY], "a"],
  ["an erasure wins over that", [...trash("a"), BACK, EXPIRY], [...trash("a"), remove("a", 3), EXPIRY], ""],
  ["an unseen upload waits for a review", [remove("a", 1), BACK], [...trash("a"), EXPIRY], "a trash 2, review"],
  [
    "a mirror keeps what its holder has not agreed to erase",
    [],
    [add("a", 2, "withdrawn.web"), remove("a")],
    "a quarantine 2",
  ],
  ["a shorter file follows the longer one into the trash", [], [...grow("a", "b"), ...trash("b")], "a trash 2"],
  ["it goes if only this journal took the longer one down", [remove("b")], grow("a", "b"), ""],
  ["a file that has grown twice is hidden", [...grow("a", "b"), ...grow("b", "c")], [remove("a")], "c trash 2, review"],
  ["so is one beside the shorter file", [add("b"), NOTED], [remove("a")], "b trash 2, review"],
  ["unless it was kept on purpose", [add("b"), NOTED, remove("a", 1)], [remove("a")], "b"],
])("%s", async (_, ours, theirs, expected) => {
  const merged = [...ours, ...(await difference(ours, theirs))];
  const { copies, values } = await read(merged);
  const places = copies().map(
    (one) => one.hash.charAt(0) + (one.type === "kept" ? ` ${one.shelf} ${one.at.charAt(9)}` : ""),
  );
  const marks = values.flatMap(({ kind }) => (kind === "trash-review" ? "review" : []));
  expect([...places, ...marks].join(", ")).toBe(expected);
  expect(await difference(merged, theirs)).toEqual([]);
});
