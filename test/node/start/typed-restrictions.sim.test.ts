/** An exclusion hides at least what was meant or is refused, however it was typed and saved. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Settings } from "../../../node/src/archive/settings/settings.ts";
import { editOf } from "../../../node/src/archive/settings/user-entries.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import { loadConfig, type ServeOptions } from "../../../node/src/platform/config/config.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { editsInMemory } from "../../testkit/components/settings-in-memory.ts";
import { type ReconfiguredNode, startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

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

/** Earlier releases started with these, and hid nothing. */
const MISTYPED = {
  damaged: "exclude: [the-people.example/m\ufffdller]",
  misread: "exclude: [the-people.example/mÃ¼ller]",
  shortened: "exclude: [the-people.example/mü…]",
  anchored: `exclude: ["${PAGE}$"]`,
  pattern: String.raw`exclude: [the-people.example/m.+\w]`,
  several: "exclude: [other.example/a;the-people.example/müller]",
  exception: "visibilityRules: [allow the-people.example/mül, exclude the-people.example/müller$ exact]",
};
const OF_HOSTS = {
  host: "exclude: [the\ufffdpeople.example/müller]",
  hosts: "exclude: [other.example\u00a0the-people.example]",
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
  node = await startWithConfig(Buffer.from(configWith({ ...CORRECTED, ...MISTYPED, ...OF_HOSTS, open: "" })));
});
afterAll(() => node[Symbol.asyncDispose]());

async function shownIn(collection: string): Promise<readonly boolean[]> {
  await node.archive.upload(FILE, collection);
  return [await node.shows(collection, PAGE), await node.shows(collection, OTHER)];
}

test.each(Object.keys({ ...CORRECTED, ...MISTYPED }))("the exclusion %s hides its page and no other", async (name) => {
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

test.each(Object.keys(OF_HOSTS))("the exclusion %s hides the whole site", async (name) => {
  expect(await shownIn(name)).toEqual([false, false]);
});

test("the status names mistyped exclusions without their addresses", async () => {
  expect(await node.statusPage()).toContain(
    "collection damaged hides more than intended, because rule 1 of exclude looks mistyped: a wrong encoding",
  );
});

test("an address that no release has accepted is refused with the cause", async () => {
  const config = configWith({ typed: "exclude: ['“https://people.example/a”']" });
  await expect(load(Buffer.from(config))).rejects.toThrow("quotation marks");
});

test("a file in a code page is refused unless that concerns only comments, and old line ends are read", async () => {
  const commented = `# Müller\n${configWith({ typed: "description: { title: Miller }" })}`.replaceAll("\n", "\r");
  expect(await load(Buffer.from(commented, "latin1"))).toMatchObject([{}, { description: { title: "Miller" } }]);
  for (const typed of ["description: { title: Müller }", "exclude: [a.example/müller]"])
    await expect(load(Buffer.from(configWith({ typed }), "latin1"))).rejects.toThrow("not UTF-8");
});

test("the form refuses a mistake that cannot be corrected", async () => {
  const { person } = node;
  const create = (exclude: string) =>
    person.send("/collection", "/collection", { name: "form", new: "true", access: "Public", exclude });
  for (const rest of ["/…", "/m\ufffdller", "/mÃ¼ller", "/a\\.html", "/a;people.example/b", "•other.example"]) {
    expect([rest, await create(`people.example${rest}`)]).toEqual([rest, 400]);
  }
  expect(await create("»the-people.example/müller«")).toBe(303);
  expect(await shownIn("form")).toEqual([false, true]);
});

test("a collection that an earlier release stored with such a mistake stays in effect, and can be restricted", async () => {
  const edits = editsInMemory();
  const settings = new Settings({ edits, failed: () => expect.unreachable() });
  const stored: CollectionConfig = { name: "old", access: "Public", embargoSeconds: 0, exclude: [PAGE, "a.example/…"] };
  await edits.write(editOf("collections", "old", stored, ""));
  expect(settings.get("collections", "old")?.value).toEqual(stored);
  await settings.save("collections", { ...stored, access: "Private" }, "");
  expect(settings.get("collections", "old")?.value.access).toBe("Private");
});

test("a refused change keeps the earlier exclusions, and hides what it can", async () => {
  expect(await shownIn("quotes")).toEqual([false, true]);
  await node.configure(Buffer.from(configWith({ quotes: `exclude: ["“${OTHER}”"]` })));
  await waitUntil("the change", async () => !(await node.shows("quotes", OTHER)), { deadlineMs: 60_000 });
  expect(await node.shows("quotes", PAGE)).toBe(false);
  expect(await node.statusPage()).toContain("quotation marks");
});
