import { expect, test } from "vitest";
import { type ClassifiedText, type TextClass, textClassOf } from "./text-class.ts";

test.each<[Partial<ClassifiedText>, TextClass]>([
  [{ title: "Page not found – Town" }, "error"],
  [{ title: "Just a moment..." }, "error"],
  [{ title: "Missing ship not found" }, "page"],
  [{ title: "404 Not Found - HTTP", bodyWords: 900 }, "page"],
  [{ bodyWords: 0 }, "resource"],
  [{ bodyWords: 0, title: "An application" }, "page"],
  [{ bodyWords: 0, mime: "application/pdf" }, "page"],
])("a text with %j has the class %s", (change, expected) => {
  const text = { url: "https://example.org/a", mime: "text/html", title: "a", bodyWords: 20 };
  expect(textClassOf({ ...text, ...change })).toBe(expected);
});
