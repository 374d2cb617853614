import { expect, test } from "vitest";
import { withoutComments } from "./script-text.ts";

test.each([
  ["/**\n * Text.\n * @param {string} a\n */\nrun();\n", "run();\n"],
  ["  // Text with /** in it.\n  run();\n  /** Text. */\n", "  run();\n"],
  ["/** @type {A} */ (a).run();\n/** Text. */\nend();\n", "(a).run();\nend();\n"],
  ["run(/** @type {A} */ (a), /** @type {B} */ (b));\n", "run((a), (b));\n"],
  ['open("https://host/*/page");\n', 'open("https://host/*/page");\n'],
])("only comments are removed from %j", (script, sent) => {
  expect(withoutComments(script)).toBe(sent);
});
