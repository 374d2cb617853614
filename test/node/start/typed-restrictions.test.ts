/** An exclusion hides what was meant or is refused, however it was typed and saved. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Settings } from "../../../node/src/archive/settings/settings.ts";
import { editOf } from "../../../node/src/archive/settings/user-entries.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import { loadConfig, type ServeOptions } from "../../../node/src/platform/config/config.ts";
import { runCommandInProcess } from "../../testkit/node-command.ts";
import { type ReconfiguredNode, startWithConfig } from "../../testkit/reconfigured-node.ts";
import { editsInMemory } from "../../testkit/settings-in-memory.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { gzipEach, pageRecord } from "../../testkit/warc-builder.ts";

const [PAGE, OTHER] = ["http://the-people.example/m%C3%BCller", "http://the-people.example/other"];
const FILE = gzipEach([pageRecord(PAGE), pageRecord(OTHER)]);
const CORRECTED = {
  merged: "<<: *rules",
  quotes: "exclude: [“the-people.example/müller”]",
  rule: "visibilityRules: [exclude „the-people.example/müller“ exact]",
  invisible: "exclude: [the-people.example/mül\u00adler\u200b]",
  decomposed: "exclude: [the-people.example/mu\u0308ller]",
  dash: "exclude: [the–people.example/müller]",
  comma: 'exclude: ["the-people.example/müller,"]',
};

function configWith(lines: Readonly<Record<string, string>>): string {
  const entries = Object.entries(lines).map(([name, line]) => `  - name: ${name}\n    access: Public\n    ${line}\n`);
  return `# Zürich\ncollections:\n  - &rules { name: plain, access: Public, exclude: ["${PAGE}"] }\n${entries.join("")}`;
}

async function load(bytes: Uint8Array): Promise<unknown> {
  await using folder = await tempDir("typed");
  const config = join(folder.path, "archive.yaml");
  await writeFile(config, bytes);
  return (await loadConfig({ config, data: folder.path } as ServeOptions)).entries.collections;
}

let node: ReconfiguredNode;
beforeAll(async () => {
  node = await startWithConfig(Buffer.from(configWith({ ...CORRECTED, open: "" })));
});
afterAll(() => node[Symbol.asyncDispose]());

async function shownIn(collection: string): Promise<readonly boolean[]> {
  await node.archive.upload(FILE, collection);
  return [await node.shows(collection, PAGE), await node.shows(collection, OTHER)];
}

test.each(Object.keys(CORRECTED))("the exclusion %s hides its page and no other", async (name) => {
  expect(await shownIn(name)).toEqual([false, true]);
});

test("a withdrawal is corrected in the same way", async () => {
  expect(await shownIn("open")).toEqual([true, true]);
  const result = await runCommandInProcess(
    "withdraw-page",
    `${PAGE}\u200b”`,
    "--reason",
    "a complaint",
    "--collection",
    "open",
    "--data",
    node.dataDir,
  );
  expect(result).toMatchObject({ exitCode: 0 });
  expect(await shownIn("open")).toEqual([false, true]);
});

test.each([
  ["people.example/m\ufffdller", "wrong encoding"],
  ["people.example/mÃ¼ller", "wrong encoding"],
  ["people.example/staff/…", "shortened"],
  [String.raw`people.example/a\.html`, "regular expression"],
  ["people.example/a;people.example/b", "several addresses"],
  ["people.example\u00a0other.example", "its host"],
  ["“https://people.example/a”", "quotation marks"],
])("%s is refused with the cause", async (address, cause) => {
  await expect(load(Buffer.from(configWith({ typed: `exclude: ['${address}']` })))).rejects.toThrow(cause);
});

test("a code page is accepted unless a rule depends on it, and old line ends are read", async () => {
  const titled = configWith({ typed: "description: { title: Müller }" }).replaceAll("\n", "\r");
  expect(await load(Buffer.from(titled, "latin1"))).toMatchObject([{}, { description: { title: "Müller" } }]);
  const excluding = configWith({ typed: "exclude: [people.example/müller]" });
  await expect(load(Buffer.from(excluding, "latin1"))).rejects.toThrow(/exclude\/0.*save it as UTF-8/);
});

test("the form refuses a mistake that cannot be corrected", async () => {
  const { person } = node;
  const create = (exclude: string) =>
    person.send("/collection", "/collection", { name: "form", new: "true", access: "Public", exclude });
  expect([await create("people.example/…"), await create("»the-people.example/müller«")]).toEqual([400, 303]);
  expect(await shownIn("form")).toEqual([false, true]);
});

test("a collection that an earlier release stored with such a mistake stays in effect", async () => {
  const edits = editsInMemory();
  const settings = new Settings({ edits, failed: () => expect.unreachable() });
  const stored: CollectionConfig = { name: "old", access: "Public", embargoSeconds: 0, exclude: [PAGE, "a.example/…"] };
  await edits.write(editOf("collections", "old", stored, ""));
  expect(settings.get("collections", "old")?.value).toEqual(stored);
});

test("a refused change keeps the earlier exclusions, and hides what it can", async () => {
  expect(await shownIn("quotes")).toEqual([false, true]);
  await node.configure(Buffer.from(configWith({ quotes: `exclude: ["“${OTHER}”"]` })));
  await waitUntil("the change", async () => !(await node.shows("quotes", OTHER)), { deadlineMs: 60_000 });
  expect(await node.shows("quotes", PAGE)).toBe(false);
  expect(await node.statusPage()).toContain("quotation marks");
});
