import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { finalState } from "../../archive/catalog/journal-state.ts";
import { readBackups } from "./backup-reader.ts";
import { journalKey, restrictionsKey, type StoredBackup, successorKey, summaryKey } from "./bucket-layout.ts";
import { knownFacts } from "./continuity.ts";
import { lastUncheckedBackup, readHeads, readHistory } from "./history.ts";
import { laterRestrictions } from "./later-restrictions.ts";
import { type Selection, selectBackup } from "./select-backup.ts";

const id = (letter: string) => letter.repeat(64);
const time = (day: number) => `2026-12-0${day}T00:00:00Z`;
const line = (value: object) => `${JSON.stringify(value)}\n`;
const streamOf = (text: string) => Readable.from([Buffer.from(text)], { objectMode: false });
/** Each digit is a file. */
const files = (digits: string, day = 1) =>
  Array.from(digits, (digit) => line({ collection: "web", hash: id(digit), size: 1, receivedAt: time(day) })).join("");
const withdrawn = (digit: string) => line({ collection: "web", hash: id(digit), withdrawnAt: time(2) });
/** The backups here state no causes, like those of released versions. */
const withoutCauses = (lines: string) => lines.replace(/"cause":"(takedown|replaced)","by":"archive",/g, "");
const edit = (kind: string, key: string, value: unknown) => line({ kind, key, value, author: "", editedAt: time(2) });

/** Without a name, it is a backup of a version that wrote no summaries. */
type Made = readonly [archive: string, journal: string, name?: string];

function readerOf(objects: ReadonlyMap<string, string>) {
  const bucket = {
    list: async function* () {
      for (const [key, text] of objects) yield { key, sizeBytes: text.length, etag: "" };
    },
    read: ({ key }: { readonly key: string }) => streamOf(objects.get(key) ?? ""),
  };
  return readBackups(bucket, new AbortController().signal);
}

/** One backup a day. */
async function bucketWith(...made: readonly Made[]) {
  const objects = new Map<string, string>();
  const read = () => readerOf(objects);
  for (const [index, [letter, journal, name]] of made.entries()) {
    const before = await read();
    objects.set(journalKey(id(letter), time(index + 1)), journal);
    if (name === undefined) continue;
    const history = await readHistory(before, as(letter, name).own);
    const uncontinued = (await readHeads(before, history))(await knownFacts(streamOf(journal)));
    const after = await read();
    const [counts] = await Promise.all(after.backups.slice(-1).map(after.summary));
    const firstBackup = history.firstBackup ?? time(index + 1);
    const lastUnchecked = await lastUncheckedBackup(before, history);
    const origin = {
      ...as(letter, name).own,
      firstBackup,
      collections: [],
      predecessors: history.predecessors,
      uncontinued,
      lastUnchecked,
    };
    objects.set(summaryKey(id(letter), time(index + 1)), JSON.stringify({ ...counts, origin }));
  }
  return read();
}

/** @param qualified - `NAME` or `NAMESPACE/NAME` */
function as(letter: string, qualified = "library") {
  const [name = "", namespace] = qualified.split("/").reverse();
  return { own: { nodeId: id(letter), name, namespace } };
}

/** @returns the day of the selected backup */
async function selected(made: readonly Made[], selection: Selection): Promise<number | undefined> {
  const result = await selectBackup(await bucketWith(...made), selection, "bucket");
  return result && Number(result.backup.at.slice(8, 10));
}

const UNNAMED: readonly Made[] = [
  ["a", files("1")],
  ["a", files("12")],
  ["b", files("3")],
];

test("an archive selects its own newest backup, or that of the only other one", async () => {
  expect(await selected(UNNAMED, as("a"))).toBe(2);
  expect(await selected(UNNAMED.slice(0, 2), as("c"))).toBe(2);
  expect(await selected([["a", files("1"), "annex"]], as("c"))).toBe(1);
});

test("an explicitly named archive is selected, with no fallback to another", async () => {
  expect(await selected(UNNAMED, { ...as("a"), named: id("b") })).toBe(3);
  const unknown = selected(UNNAMED.slice(0, 2), { ...as("a"), named: id("c") });
  await expect(unknown).rejects.toThrow(/other archives only.*\(a+\)/);
});

test.each([false, true])(
  "no backup is selected if several archives could be meant (ifPresent: %s)",
  async (ifPresent) => {
    await expect(selected(UNNAMED, { ...as("c"), ifPresent })).rejects.toThrow(/other archives only.*\(a+, b+\)/);
  },
);

test("only with ifPresent may an archive have no backup, and then it takes none of another name", async () => {
  await expect(selected([], as("c"))).rejects.toThrow("holds no backup");
  expect(await selected([], { ...as("c"), ifPresent: true })).toBeUndefined();
  expect(await selected([["a", files("1"), "annex"]], { ...as("c"), ifPresent: true })).toBeUndefined();
});

const L = "library";

test.each<[string, readonly Made[], string, number]>([
  ["was empty, and nothing else", [["a", ""]], "a", 1],
  [
    "lost its volume and is empty",
    [
      ["a", files("12")],
      ["a", ""],
    ],
    "a",
    1,
  ],
  [
    "lost its volume in an earlier version",
    [
      ["a", files("123")],
      ["a", files("4", 2)],
    ],
    "a",
    1,
  ],
  [
    "lost its volume",
    [
      ["a", files("123"), L],
      ["a", files("4", 2), L],
      ["a", files("45", 2), L],
    ],
    "a",
    1,
  ],
  [
    "was rolled back",
    [
      ["a", files("1"), L],
      ["a", files("12"), L],
      ["a", files("1"), L],
    ],
    "a",
    2,
  ],
  [
    "lost its identity, too",
    [
      ["a", files("123"), L],
      ["b", files("4", 2), L],
    ],
    "b",
    1,
  ],
  [
    "lost its identity with an upgrade",
    [
      ["a", files("123")],
      ["b", files("4", 2), L],
    ],
    "b",
    1,
  ],
  [
    "lost its identity twice",
    [
      ["a", files("123")],
      ["b", files("4", 2), L],
    ],
    "c",
    1,
  ],
  [
    "restored the rest",
    [
      ["a", files("123"), L],
      ["b", files("4", 2), L],
      ["b", files("4123", 2), L],
    ],
    "c",
    3,
  ],
  [
    "was restored after a detour",
    [
      ["a", files("12"), L],
      ["b", files("4", 2), L],
      ["c", files("123"), L],
    ],
    "d",
    3,
  ],
  [
    "got its first identity back",
    [
      ["a", files("1"), L],
      ["b", files("12"), L],
    ],
    "a",
    2,
  ],
  [
    "withdrew everything",
    [
      ["a", files("1"), L],
      ["a", files("1") + withdrawn("1"), L],
    ],
    "a",
    2,
  ],
  [
    "shares the bucket",
    [
      ["a", files("12"), "annex"],
      ["b", files("3", 2), L],
    ],
    "c",
    2,
  ],
  [
    "has a namesake that is alive",
    [
      ["a", files("12"), L],
      ["b", files("3", 2), L],
      ["a", files("12"), L],
      ["a", files("124"), L],
    ],
    "b",
    2,
  ],
])("the default backup of an archive that %s", async (_name, made, own, day) => {
  for (const ifPresent of [false, true]) expect(await selected(made, { ...as(own), ifPresent })).toBe(day);
});

test("there is no default if an archive has outgrown a backup that it does not continue", async () => {
  const made: readonly Made[] = [
    ["a", files("1"), L],
    ["a", files("23", 2), L],
  ];
  await expect(selected(made, as("a"))).rejects.toThrow(`${time(1)} (1 files), ${time(2)} (2 files)`);
  expect(await selected(made, { ...as("a"), at: time(2) })).toBe(2);
});

const REVOKED = edit("freed-copy", `web/${id("1")}`, false);

test.each([
  ["withdrew a file", [withdrawn("1")], withdrawn("1")],
  ["withdrew a file, and was rolled back", [withdrawn("1"), ""], withdrawn("1")],
  ["withdrew a file, and took it again", [withdrawn("1"), withdrawn("1") + files("1", 3)], ""],
  ["only freed a copy", [edit("freed-copy", `web/${id("1")}`, true) + withdrawn("1")], ""],
  ["withdrew a freed copy", [REVOKED], REVOKED],
  ["removed a login role", [edit("login-role", "staff", null)], edit("login-role", "staff", null)],
])("the withdrawals to add to a backup of an archive that later %s", async (_name, later, expected) => {
  const reader = await bucketWith(...["", ...later].map((lines): Made => ["a", files("1") + lines, L]));
  const oldest = await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket");
  expect(oldest && withoutCauses((await laterRestrictions(reader, oldest)).withdrawals)).toBe(expected);
});

test("two archives of the same name that both make backups end up apart", async () => {
  const round: readonly Made[] = [
    ["a", files("1"), L],
    ["b", files("2"), L],
  ];
  const reader = await bucketWith(...round, ...round, ...round);
  for (const letter of ["a", "b"]) {
    expect((await readHistory(reader, as(letter).own)).heads).toMatchObject([{ archive: id(letter) }]);
  }
});

test.each<[string, readonly Made[], string | undefined]>([
  [
    "went on",
    [
      ["a", files("2")],
      ["a", files("23"), L],
    ],
    time(2),
  ],
  [
    "stayed empty",
    [
      ["a", ""],
      ["a", files("2"), L],
    ],
    time(1),
  ],
])("the last backup of an earlier version is known after it %s", async (_name, later, name) => {
  const reader = await bucketWith(["a", files("1")], ...later);
  expect(await lastUncheckedBackup(reader, await readHistory(reader, as("a").own))).toBe(name);
});

const [EAST, WEST] = ["east/library", "west/library"];
const first = (name: string): Made => ["a", files("12"), name];
const second = (name: string, digits = "3"): Made => ["b", files(digits, 2), name];

test.each<[string, readonly Made[], string, number | undefined]>([
  ["ignores a namesake in another namespace", [first(WEST)], "c", undefined],
  ["ignores another name without a namespace", [first("annex")], "c", undefined],
  ["ignores old backups that another namespace has continued", [first(L), second(WEST, "123")], "c", undefined],
  ["finds its name and namespace", [first(EAST), second(WEST)], "c", 1],
  ["finds its name without a namespace", [first(L)], "c", 1],
  ["finds its name after it started empty", [first(L), second(EAST, "")], "b", 1],
  ["prefers its namespace to none", [first(L), second(EAST)], "c", 2],
  ["prefers its node id to its namespace", [first(WEST), second(EAST)], "a", 1],
  ["prefers its node id to an earlier namesake", [first(L), second(L)], "b", 2],
  ["prefers its node id to a namesake that took its backup", [first(L), second(L, "123")], "a", 1],
])("an archive in a namespace %s", async (_name, made, own, day) => {
  expect(await selected(made, { ...as(own, EAST), ifPresent: true })).toBe(day);
  const required = selected(made, as(own, EAST));
  if (day === undefined) await expect(required).rejects.toThrow(`${id("a")} for `);
  else expect(await required).toBe(day);
});

test.each<[string, readonly Made[]]>([
  ["without namespaces", [first(L), second(L)]],
  ["without namespaces, after an empty start", [first(L), second(L), ["c", "", EAST]]],
  ["in two clusters", [first(EAST), second(EAST), first(EAST), second(EAST), first(EAST)]],
])("namesakes %s need a reference", async (_name, made) => {
  const selection = { ...as("c", EAST), ifPresent: true };
  await expect(selected(made, selection)).rejects.toThrow("several that could be this one");
  expect(await selected(made, { ...selection, named: id("b") })).toBe(made.findLastIndex(([one]) => one === "b") + 1);
});

test("a reference to another archive applies until the copy has backed up files", async () => {
  const selection = { ...as("c", EAST), named: id("a"), ifPresent: true };
  expect(await selected([first(WEST), second(EAST, "")], selection)).toBe(1);
  expect(await selected([first(WEST), second(EAST, "123"), first(WEST)], selection)).toBe(2);
});

test("a namesake in another namespace is not reported as a loss", async () => {
  expect((await readHistory(await bucketWith(first(WEST)), as("b", EAST).own)).backups).toEqual([]);
});

test("what a namesake without a namespace has withdrawn stays in the archive's own backup", async () => {
  const reader = await bucketWith(["a", files("13") + withdrawn("3"), L], second(L));
  const own = await selectBackup(reader, as("b", EAST), "bucket");
  expect(own && (await laterRestrictions(reader, own)).withdrawals).toBe("");
});

test.each([
  ["group-member", { approved: false }],
  ["group-member", { confirmedIn: 5 }],
  ["collection-handover", { offer: { signed: { handover: { version: 5 } } } }],
])("a volume that was rolled back does not replace the backup with a later %s %j", async (kind, value) => {
  const before = files("1") + edit("group-member", "a", { approved: true });
  const made = [before, before + edit(kind, "a", value), before].map((journal): Made => ["a", journal, L]);
  const reader = await bucketWith(...made);
  const chosen = await selectBackup(reader, { ...as("a"), at: time(3) }, "bucket");
  const { withdrawals } = await laterRestrictions(reader, chosen ?? expect.unreachable());
  expect(withdrawals).toContain(JSON.stringify(value));
});

const replaced = (digit: string, by: string) =>
  line({ collection: "web", hash: id(digit), replacedBy: id(by), withdrawnAt: time(2) });
const GROWN = files("2") + replaced("1", "2");

test.each([
  ["stays if the backup lacks the longer one", "1", GROWN + files("3") + replaced("2", "3"), ""],
  ["goes if the backup has the longer one", "12", replaced("1", "2"), replaced("1", "2")],
  ["goes if it was taken down later", "1", GROWN + withdrawn("1"), withdrawn("1")],
  ["goes with the longer one", "1", GROWN + withdrawn("2"), withdrawn("2") + replaced("1", "2")],
])("in a restore, a replaced file %s", async (_, held, later, expected) => {
  const reader = await bucketWith(["a", files(held), L], ["a", files(held) + later, L]);
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  expect(withoutCauses((await laterRestrictions(reader, chosen)).withdrawals)).toBe(expected);
});

const COPIED = line({ collection: "web", hash: id("2"), size: 1, receivedAt: time(1), origin: { kind: "peer" } });
const mirror = (state: object) => edit("mirror-state", "web", { owner: id("9"), collection: "web", ...state });

test.each([
  ["goes into the trash", GROWN, "trash.web"],
  ["of an adopted mirror goes into the trash", mirror({ isAdopted: true }) + COPIED + replaced("1", "2"), "trash.web"],
  ["of a mirror stays", mirror({}) + COPIED + replaced("1", "2"), "web"],
])("in a restore, a longer file %s if another history took down the shorter one", async (_, grown, collection) => {
  const reader = await bucketWith(["a", files("1") + grown, L], ["a", files("1") + withdrawn("1"), L]);
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  const { withdrawals } = await laterRestrictions(reader, chosen);
  const restored = await finalState(streamOf(files("1") + grown + withdrawals));
  expect([...restored.files.values()]).toMatchObject([{ collection, hash: id("2") }]);
});

test("in a restore, that also holds for a longer file that was added beside the shorter one", async () => {
  const noted = { kind: "longer-version", key: `web/${id("1")}`, value: id("2"), collection: "web" };
  const own = files("12") + line({ ...noted, author: "", editedAt: time(1) });
  const reader = await bucketWith(["a", own, L], ["a", files("1") + withdrawn("1"), L]);
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  const { withdrawals, edits } = await laterRestrictions(reader, chosen);
  const restored = await finalState(streamOf(own + withdrawals));
  expect([...restored.files.values()]).toMatchObject([{ collection: "trash.web", hash: id("2") }]);
  expect(edits).toMatchObject([{ kind: "trash-review", key: `web/${id("2")}`, value: true }]);
});

test("a file that was trashed after the backup is restored into the trash", async () => {
  const moved = files("1").replace('"web"', '"trash.web"') + withdrawn("1");
  const reader = await bucketWith(["a", files("1"), L], ["a", files("1") + moved, L]);
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  const { withdrawals } = await laterRestrictions(reader, chosen);
  const restored = await finalState(streamOf(files("1") + withdrawals));
  expect([...restored.files.values()]).toMatchObject([{ collection: "trash.web" }]);
});

test("a file that a later backup has in the trash as unreviewed is restored with that mark", async () => {
  const mark = { kind: "trash-review", key: `web/${id("1")}`, value: true, collection: "web", author: "" };
  const moved = line({ ...mark, editedAt: time(2) }) + files("1").replace('"web"', '"trash.web"') + withdrawn("1");
  const reader = await bucketWith(["a", files("1"), L], ["a", files("1") + moved, L]);
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  const { withdrawals } = await laterRestrictions(reader, chosen);
  const restored = await finalState(streamOf(files("1") + withdrawals));
  expect([...restored.files.values()]).toMatchObject([{ collection: "trash.web" }]);
  expect([...restored.edits.values()]).toMatchObject([mark]);
});

test("a takedown of a page stands although each of two later backups has replaced the other's wording", async () => {
  const [one, other] = ["a", "b"].map((reason) => edit("withdrawn-page", "web/1", { address: "example.org", reason }));
  const later = [`${one}${other}${files("2")}`, `${other}${one}${files("3")}`];
  const reader = await bucketWith(...["", ...later].map((lines): Made => ["a", files("1") + lines, L]));
  const chosen = (await selectBackup(reader, { ...as("a"), at: time(1) }, "bucket")) ?? expect.unreachable();
  expect((await laterRestrictions(reader, chosen)).withdrawals).toContain("example.org");
});

test("a copy of an archive does not end the restrictions that the archive has added meanwhile", async () => {
  const rules = (access: string) => edit("collection", "web", { access, embargoSeconds: 0, exclude: [] });
  const objects = new Map([
    [journalKey(id("a"), time(1)), rules("Public") + files("1")],
    [restrictionsKey(id("a"), time(1)), rules("Private")],
    [successorKey(id("a"), time(1)), rules("Federation") + withdrawn("1")],
  ]);
  const reader = await readerOf(objects);
  const chosen = (await selectBackup(reader, as("a"), "bucket")) ?? expect.unreachable();
  expect((await laterRestrictions(reader, chosen)).withdrawals).toMatch(/"Private".*\n.*withdrawnAt/);
});

test.each(["a", "c"])("the newest backup is selected although its summary is damaged (node id %s)", async (letter) => {
  const intact = await bucketWith(["a", files("1"), L], ["a", files("12"), L], ["a", files("123"), L]);
  const reader = {
    ...intact,
    origin: async (one: StoredBackup) => (one.at === time(3) ? undefined : intact.origin(one)),
  };
  expect((await selectBackup(reader, as(letter), "bucket"))?.backup.at).toBe(time(3));
});
