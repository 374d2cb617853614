import { expect, test } from "vitest";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { withUnmaskedQueries } from "./saved-queries.ts";
import { viewOf } from "./source-view.ts";

const FILE = "https://example.org/a.warc";
const sourceAt = (from: unknown) => ({ name: "a", collection: "a", from }) as SourceConfig;
const shown = (value: SourceConfig) => viewOf({ key: "a", owner: "user", value }, undefined);

test.each([
  { urls: [`${FILE}?secret=1`, FILE, `${FILE}?secret=2`] },
  { azure: `${FILE}?secret`, bucket: "b" },
  { urls: [`${FILE}?saved-query=${"a".repeat(32)}`] },
])("the queries of %j are masked, and kept only for the same URL", (from) => {
  const stored = sourceAt(from);
  const sent = JSON.stringify(shown(stored).from);
  expect(sent).not.toContain("secret");
  expect(withUnmaskedQueries(sourceAt(JSON.parse(sent)), stored)).toEqual(stored);
  const moved = sourceAt(JSON.parse(sent.replace(".org", ".com")));
  expect(() => withUnmaskedQueries(moved, stored)).toThrow("only with its URL");
});

test("a source is shown as in place before it has started", () => {
  expect(shown({ ...sourceAt({ folder: "/a" }), inPlace: true })).toHaveProperty("inPlace");
});

test("unknown fields of a location are not shown", () => {
  expect(shown(sourceAt({ wasapi: FILE, password: "secret" })).from).toEqual({ wasapi: FILE });
});
