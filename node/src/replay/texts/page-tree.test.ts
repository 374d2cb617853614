import { Parser } from "parse5";
import { expect, test } from "vitest";
import { openTokensOf } from "./page-tree.ts";

// The tokenizer appends to a token at a carriage return, which it reads as a line feed, and at a character reference.
test.each([
  ["<p>end&lt;less", { chars: "end<" }],
  ["<!--end\rless", { data: "end\n" }],
  ['<p title="end&lt;less', { value: "end<" }],
  ['<p title="endless" i', { attrs: [{ name: "title", value: "endless" }] }],
])("the unfinished token of %j can be reached, so that its memory can be compacted", (start, token) => {
  const { tokenizer } = new Parser();
  tokenizer.write(start, false);
  expect(openTokensOf(tokenizer)).toContainEqual(expect.objectContaining(token));
});
