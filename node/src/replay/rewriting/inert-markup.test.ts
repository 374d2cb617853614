import { expect, test } from "vitest";
import { inertRuns } from "./inert-markup.ts";

const endOfRun = inertRuns(["href", "data"]);
const INERT = 'a &amp; b > c<P CLASS="x>y"\n data-href="<a href=x>"><br /></p>';

test.each([
  '<a class="x" HREF="y">',
  '<a href ="y">',
  '<a class="x"href="y">',
  '<a/href="y">',
  "<a class=x>",
  "<a class='x'>",
  '<a onclick="x">',
  '<a class="x>',
  "<!-- <p> -->",
  "<SCRIPT>",
  "<style>",
  "<textarea>",
  "<svg>",
  "</svg>",
  '</a x=">">',
])("a run ends before %s", (markup) => {
  expect(endOfRun(`<${INERT}${markup}<p>`, 1)).toBe(1 + INERT.length);
});

test("a long run ends between two tags", () => {
  const end = endOfRun("<p>".repeat(1_000_000), 0);
  expect(end).toBeGreaterThan(0);
  expect(end % 3).toBe(0);
});
