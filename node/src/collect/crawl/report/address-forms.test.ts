import { expect, test } from "vitest";
import { viewOf } from "./address-forms.ts";

test.each([
  ["/report/1?sort=owner&asc=1", "/report/1", "example.org/report/*?…&asc=*&sort=*"],
  ["/ticket/7?format=csv", "/ticket/7", "example.org/ticket/*?…&format=csv"],
  ["/index.php?id=57&sort=name", "/index.php?id=57", "example.org/index.php?…&sort=*"],
  ["/index.php?action=show&id=57", "/index.php?action=list", undefined],
  ["/diary?year=2020&day=14", "/diary", undefined],
  ["/news?lang=de", "/news", undefined],
  ["/query?sort=owner&asc=1", "/roadmap", undefined],
])("%s on %s is in the group of views %s", (path, page, group) => {
  expect(viewOf(`https://example.org${path}`, `https://example.org${page}`)).toBe(group);
});
