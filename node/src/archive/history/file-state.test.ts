import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseLine } from "../catalog/journal.ts";
import { eventDecoder } from "./decode.ts";
import { encodeEvents } from "./encode.ts";
import { type Cause, type Decider, type FileEvent, fileState, type Shelf, type Withdrawn } from "./file-state.ts";
import { decodeDecider, encodeDecider } from "./page-decider.ts";
import { CAUSES } from "./withdrawal-cause.ts";

const [hash, LONGER] = ["a".repeat(64), "b".repeat(64)];
const AT = "2026-05-01T00:00:00Z";
const FILE = { collection: "web", hash, at: AT };
const ADDED = { type: "added", ...FILE, filename: "a.warc", size: 1 } as const;
const READMITTED = { type: "readmitted", ...FILE } as const;
const kept = (shelf: Shelf): FileEvent => ({ ...ADDED, type: "kept", shelf });
const discarded = (shelf: Shelf): FileEvent => ({ type: "discarded", ...FILE, shelf });
const gone = (cause: Cause, by: Decider = "archive"): Withdrawn => ({
  type: "withdrawn",
  ...FILE,
  cause,
  by,
  ...(cause === "replaced" && { successor: LONGER }),
});

function decoded(lines: readonly object[]): readonly FileEvent[] {
  const decode = eventDecoder();
  return lines.flatMap((line) => decode(parseLine(JSON.stringify(line))) ?? []);
}

test.each<[string, FileEvent[], string]>([
  ["held", [], "shown bytes here elsewhere"],
  ["freed", [gone("freed")], "shown here elsewhere"],
  ["replaced", [gone("replaced")], "elsewhere"],
  ["moved", [gone("moved")], "elsewhere"],
  ["in the trash", [kept("trash"), gone("trashed")], "bytes elsewhere"],
  ["expired", [kept("trash"), gone("trashed"), discarded("trash")], "elsewhere"],
  ["restored", [kept("trash"), gone("trashed"), ADDED, discarded("trash")], "shown bytes here elsewhere"],
  ["freed, then deleted", [gone("freed"), gone("deleted")], "elsewhere"],
  ["in quarantine", [kept("quarantine"), gone("quarantined", "owner")], "bytes"],
  ["taken down, then deleted", [gone("takedown"), gone("deleted")], ""],
  ["readmitted", [gone("takedown"), READMITTED], "shown here elsewhere"],
])("a file that is %s", (_name, events, expected) => {
  const state = fileState([ADDED, ...events]);
  const answers = {
    shown: state.isShown,
    bytes: state.hasBytes,
    here: state.mayCopyHere,
    elsewhere: state.mayCopyElsewhere,
  };
  expect(
    Object.entries(answers)
      .flatMap(([name, is]) => (is ? name : []))
      .join(" "),
  ).toBe(expected);
});

const withdrawals = CAUSES.flatMap((cause) => [
  gone(cause),
  gone(cause, "owner"),
  { ...gone(cause), isDateUnknown: true },
]);
const moves = (["trash", "quarantine"] as const).flatMap((shelf) => [kept(shelf), discarded(shelf)]);
const removal = fc.oneof(fc.constantFrom<FileEvent>(...withdrawals), fc.constantFrom(...moves));
const history = fc.array(fc.oneof(removal, fc.constantFrom<FileEvent>(ADDED, READMITTED, gone("freed"))));

test("a later cause never weakens a takedown", async () => {
  await fc.assert(
    fc.property(history, fc.array(removal), (before, after) => {
      expect(fileState([...before, gone("takedown"), ...after]).withdrawal).toMatchObject(gone("takedown"));
    }),
  );
});

test("events give the same state after they were encoded, also in parts, and decoded", async () => {
  await fc.assert(
    fc.property(history, history, (first, rest) => {
      const lines = [...encodeEvents(first), ...encodeEvents(rest, fileState(first))];
      expect(fileState(decoded(lines))).toEqual(fileState([...first, ...rest]));
    }),
    { numRuns: 500 },
  );
});

test("releases without causes show the same files, and find the time at the end of each line", async () => {
  await fc.assert(
    fc.property(history, (events) => {
      const lines = encodeEvents(events);
      const last = lines.findLast((line) => "hash" in line && line.collection === "web");
      const isNoted = lines.findLast((line) => "kind" in line)?.value === true;
      expect(last !== undefined && ("size" in last || isNoted)).toBe(fileState(events).isShown);
      expect(last !== undefined && "replacedBy" in last && !isNoted).toBe(fileState(events).cause === "replaced");
      for (const line of lines) expect(Object.keys(line).at(-1)).toMatch(/^(withdrawn|received|edited)At$/);
    }),
    { numRuns: 500 },
  );
});

const entry = (collection = "web") => ({ collection, hash, size: 1, receivedAt: AT });
const OUT = { collection: "web", hash, withdrawnAt: AT };
const edit = (kind: string, key: string, value: unknown) => ({
  kind,
  key,
  value,
  author: "",
  editedAt: "2026-05-01T00:00:00.500Z",
});
const note = (value: boolean) => edit("freed-copy", `web/${hash}`, value);
const mirror = (value: object | null = {}) => edit("mirror-state", "web", value);
const DELETION = edit("collection", "web", { isDeleted: true });
const REVIEW = edit("trash-review", `web/${hash}`, true);

test.each<[string, object[], Cause, Decider?]>([
  ["nothing else", [OUT], "takedown"],
  ["an unknown cause", [{ ...OUT, cause: "lent" }], "takedown"],
  ["a longer file", [{ ...OUT, replacedBy: LONGER }], "replaced"],
  ["a note", [note(true), OUT], "freed"],
  ["a later note", [OUT, note(true)], "freed"],
  ["a revoked note", [note(true), OUT, note(false)], "takedown"],
  ["an entry in the trash", [entry("trash.web"), OUT], "trashed"],
  ["the trash, after it was copied back", [note(true), OUT, entry(), note(false), entry("trash.web"), OUT], "trashed"],
  ["a stale entry in the trash", [entry("trash.web"), OUT, entry(), OUT], "takedown"],
  ["a second line in the trash", [entry("trash.web"), OUT, OUT], "takedown"],
  ["a review mark", [REVIEW, entry("trash.web"), OUT], "quarantined"],
  ["a later review mark", [entry("trash.web"), OUT, REVIEW], "quarantined"],
  ["a deletion", [DELETION, OUT], "deleted"],
  ["a deletion after it was freed", [note(true), OUT, DELETION, note(false)], "deleted"],
  ["a later deletion", [OUT, DELETION], "takedown"],
  ["a time before the deletion", [DELETION, { ...OUT, withdrawnAt: "2026-04-01T00:00:00Z" }], "takedown"],
  ["an undone deletion", [DELETION, edit("collection", "web", {}), OUT], "takedown"],
  ["an upload after the deletion", [DELETION, entry(), OUT], "takedown"],
  ["a mirror", [mirror(), OUT], "takedown", "owner"],
  ["an adopted mirror", [mirror(), mirror({ isAdopted: true }), OUT], "takedown"],
  ["a quarantine", [mirror(), entry("withdrawn.web"), OUT], "quarantined", "owner"],
  ["the owner's deletion", [mirror({ isDeleted: true }), OUT], "deleted", "owner"],
  ["a deleted mirror", [mirror(), mirror(null), DELETION, OUT], "deleted"],
])("a withdrawal of another release with %s", (_name, lines, cause, by = "archive") => {
  expect(fileState(decoded([entry(), ...lines])).withdrawal).toMatchObject({ cause, by });
});

test("the reason tells who took a page down only if the line does not", () => {
  const { reason } = encodeDecider({ reason: "", by: "owner" });
  expect(reason).toBe("Withdrawn by the owner of the collection");
  expect([{ reason }, { reason: "asked" }, encodeDecider({ reason })].map(decodeDecider)).toEqual([
    "owner",
    "archive",
    "archive",
  ]);
});
