import { expect, test } from "vitest";
import { editsInMemory } from "../../../../test/testkit/components/settings-in-memory.ts";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { followEntries } from "./follow-entries.ts";
import { Settings } from "./settings.ts";

function open() {
  const edits = editsInMemory();
  const failures: unknown[] = [];
  return { edits, failures, settings: new Settings({ edits, failed: (error) => failures.push(error) }) };
}

const collection = (name: string, more = {}) => ({ ...DEFAULT_COLLECTION, name, ...more });
const source = (name: string, folder = "/in") => ({ name, collection: "default", from: { folder } });
const owners = (settings: Settings) => settings.entries("collections").map(({ key, owner }) => `${key}:${owner}`);

test("users own the default collection until collections are declared", async () => {
  const { settings } = open();
  await settings.save("collections", collection("art"), "");
  expect(owners(settings)).toEqual(["default:user", "art:user"]);
  settings.declare("file", { collections: [collection("news"), collection("art")] });
  expect(owners(settings)).toEqual(["news:file", "art:file"]);
  settings.declare("file", { collections: undefined });
  expect(owners(settings)).toEqual(["default:user", "art:user"]);
});

test("users cannot change entries of other owners, or store invalid ones", async () => {
  const { settings } = open();
  settings.declare("operator", { sources: [source("scans")] });
  await expect(settings.save("sources", source("scans"), "")).rejects.toThrow("only in Kubernetes");
  await expect(settings.remove("sources", "scans", "")).rejects.toThrow("only in Kubernetes");
  await expect(settings.save("sources", source("Two Words"), "")).rejects.toThrow(/^name: /);
});

test("declared entries that name a deleted collection are reported", async () => {
  const { settings } = open();
  await settings.save("collections", collection("art"), "");
  await settings.remove("collections", "art", "");
  settings.declare("file", { collections: [collection("art")], sources: [{ ...source("scans"), collection: "art" }] });
  expect(settings.get("collections", "art")).toBeUndefined();
  expect(settings.problems()).toMatchObject([
    { kind: "collections", key: "art", isObsolete: true },
    { kind: "sources", key: "scans", isObsolete: true },
  ]);
});

test.each([
  [
    { access: "Private", exclude: ["mistyped"] },
    { access: "Private", exclude: ["example.org"] },
  ],
  [{ exclude: ["mistyped", "example.net"] }, { access: "Federation", exclude: ["example.org", "example.net"] }],
  [{ exclude: ["mistyped"], visibilityRules: ["allow example.net"] }, { visibilityRules: ["exclude *"] }],
  [{ access: "Secret" }, { access: "Private" }],
  [{ embargoSeconds: null }, { access: "Private" }],
  [{ exclude: "example.org" }, { access: "Private" }],
])("the invalid collection %j restricts its last valid value", (written, expected) => {
  const { settings } = open();
  settings.declare("file", { collections: [collection("news", { access: "Federation", exclude: ["example.org"] })] });
  settings.declare("file", { collections: [collection("news", written), collection("maps")] });
  expect(settings.list("collections")).toMatchObject([expected, { name: "maps", access: "Public" }]);
  expect(settings.problems()).toMatchObject([{ kind: "collections", key: "news", owner: "file", index: 0 }]);
});

test("stored rules that this version cannot read hide even the default collection", async () => {
  const { settings, edits } = open();
  await edits.write({ kind: "collection", key: "default", value: { access: "Later" }, collection: "", author: "" });
  expect(settings.list("collections")).toEqual([]);
  expect(settings.problems()).toMatchObject([{ key: "default", owner: "user" }]);
});

test("a listener that throws does not keep a change from the others", () => {
  const { settings, failures } = open();
  const seen: number[] = [];
  settings.onChange("sources", () => {
    throw new Error("broken");
  });
  settings.onChange("sources", () => seen.push(settings.list("sources").length));
  settings.declare("file", { sources: [source("one")] });
  settings.declare("file", { sources: [source("one")], collections: [] });
  expect([seen, failures.length]).toEqual([[1], 1]);
});

test("only the task of a changed entry is restarted, after it has ended", async () => {
  const { settings } = open();
  const events: string[] = [];
  settings.declare("file", { sources: [source("one"), source("two")] });
  const followed = followEntries(settings, "sources", async ({ key }, signal) => {
    events.push(`start ${key}`);
    await new Promise((resolve) => signal.addEventListener("abort", () => setImmediate(resolve)));
    events.push(`end ${key}`);
  });
  await expect.poll(() => events).toHaveLength(2);
  settings.declare("file", { sources: [source("one"), source("two", "/a")] });
  settings.declare("file", { sources: [source("one"), source("two", "/b")] });
  await expect.poll(() => events).toHaveLength(4);
  await followed.stop();
  expect(events).toEqual(["start one", "start two", "end two", "start two", "end one", "end two"]);
});
