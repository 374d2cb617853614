import { Parser } from "parse5";
import { expect, test } from "vitest";
import { openTokensOf } from "./page-tree.ts";

test.each([
  ["<p>endless", { chars: "endless" }],
  ["<!--endless", { data: "endless" }],
  ['<p title="endless', { value: "endless" }],
  ['<p title="endless" ', { attrs: [{ name: "title", value: "endless" }] }],
])("the unfinished token of %s can be reached, so that its memory can be compacted", (start, token) => {
  const { tokenizer } = new Parser();
  tokenizer.write(start, false);
  expect(openTokensOf(tokenizer)).toContainEqual(expect.objectContaining(token));
});
