import * as fc from "fast-check";
import { Parser } from "htmlparser2";
import { expect, test } from "vitest";
import { type Html, html, markedText } from "./html.ts";

/** What a browser makes of it: names of elements, their attributes, and text. */
function read({ text }: Html) {
  const found = { elements: [] as string[], attributes: [] as string[], text: "" };
  const parser = new Parser({
    onopentag: (name, attributes) => {
      found.elements.push(name);
      found.attributes.push(...Object.values(attributes));
    },
    ontext: (part) => {
      found.text += part;
    },
  });
  parser.end(text);
  return found;
}

const HOSTILE = fc.oneof(
  fc.string({ unit: "binary" }),
  fc
    .array(fc.constantFrom("<", ">", '"', "'", "&", "/", "script", "mark", "=", " ", ";", "lt", "--"))
    .map((parts) => parts.join("")),
);

test("a value is read as it was given, in text and in attributes", async () => {
  await fc.assert(
    fc.property(HOSTILE, (value) => {
      const given = html`<p title="${value}">${[value, html`<b>${value}</b>`]}</p>`;
      expect(read(given)).toEqual({ elements: ["p", "b"], attributes: [value], text: value + value });
    }),
  );
});

test("a snippet brings marks and no other elements", async () => {
  await fc.assert(
    fc.property(HOSTILE, (value) => {
      expect(read(markedText(`${value}<mark>word</mark>`)).elements.filter((name) => name !== "mark")).toEqual([]);
    }),
  );
  expect(markedText("a &lt;b&gt; <mark>word</mark><img src=x>").text).toBe(
    "a &lt;b&gt; <mark>word</mark>&lt;img src=x&gt;",
  );
});
