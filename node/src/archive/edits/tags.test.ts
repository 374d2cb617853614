import { expect, test } from "vitest";
import { editsInMemory } from "../../../../test/testkit/components/settings-in-memory.ts";
import { cleanTag, Tags } from "./tags.ts";

const edits = () => editsInMemory();

test("a field is written with one space, and an address stays as it is", () => {
  expect(cleanTag("  author :Jane   Smith ")).toBe("author: Jane Smith");
  expect(cleanTag("climate change")).toBe("climate change");
});

test("pages are found by a tag, by a field and by its value, in the requested collections", async () => {
  const tags = new Tags(edits());
  await tags.set("web", { url: "https://www.example.org/a" }, ["Climate", "author: Jane Smith"], "Ada");
  await tags.set("news", { url: "http://example.org/b" }, ["climate"], "Ada");
  await tags.set("web", { file: "f".repeat(64) }, ["climate"], "Ada");
  expect(tags.keysOf(["web"], "climate")).toEqual(["org,example)/a"]);
  expect(tags.keysOf(["web", "news"], "CLIMATE")).toEqual(["org,example)/a", "org,example)/b"]);
  expect(tags.keysOf(["web"], "author")).toEqual(["org,example)/a"]);
  expect(tags.keysOf(["web"], "author:jane smith")).toEqual(["org,example)/a"]);
  expect(tags.keysOf(["web"], "auth")).toEqual([]);
  expect(tags.having(["web"], "climate")).toHaveLength(2);
  await tags.set("web", { url: "http://example.org/a/" }, [], "Ada");
  expect(tags.of("web", { url: "https://www.example.org/a" })).toEqual([]);
});
