import { expect, test } from "vitest";
import { editsInMemory } from "../../../../test/testkit/components/settings-in-memory.ts";
import { NO_DESCRIPTION } from "../../contract/collections/collection-settings.ts";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { Settings } from "../settings/settings.ts";
import { CollectionList, DESCRIPTION } from "./collection-list.ts";

function open(edits = editsInMemory()) {
  const settings = new Settings({ edits, failed: (error) => expect.unreachable(String(error)) });
  const list = new CollectionList(settings, edits, () => undefined);
  const declare = async (description: object, others = {}) => {
    settings.declare("operator", { collections: [{ ...DEFAULT_COLLECTION, description, ...others }] });
    await list.followDeclaredDescriptions();
    return list.descriptionOf("default");
  };
  return { edits, list, declare };
}

test("a description of an earlier release stays and is reported, until the declared one changes", async () => {
  const { edits, list, declare } = open();
  const value = { ...NO_DESCRIPTION, title: "Typed" };
  await edits.write({ kind: DESCRIPTION, key: "default", value, collection: "default", author: "" });
  expect(await declare({ title: "First" })).toEqual(value);
  expect(list.descriptionNotes()).toMatchObject([{ collection: "default" }]);
  expect(await declare({ title: "Second" })).toMatchObject({ title: "Second" });
  expect(await declare({ title: "First" })).toMatchObject({ title: "First" });
  expect(list.descriptionNotes()).toEqual([]);
});

test("a field that is no longer declared keeps only a value that a user gave it", async () => {
  const { list, declare } = open();
  await list.describe("default", { ...(await declare({ title: "First", text: "Declared" })), title: "Typed" }, "");
  expect(await declare({})).toEqual({ ...NO_DESCRIPTION, title: "Typed" });
});

test.each(["before", "while"])(
  "a user's title stays if it was typed %s the entry was invalid at a start",
  async (when) => {
    const { edits, list, declare } = open();
    const typed = { ...(await declare({ title: "Declared" })), title: "Typed" };
    if (when === "before") await list.describe("default", typed, "");
    const restarted = open(edits);
    await restarted.declare({ title: "Declared" }, { access: "Open" });
    if (when === "while") await restarted.list.describe("default", typed, "");
    expect(await restarted.declare({ title: "Declared" })).toEqual(typed);
  },
);
