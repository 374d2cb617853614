import { expect, test } from "vitest";
import { type PdfSpec, pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { pdfLinks } from "./pdf-links.ts";

const read = (spec: Partial<PdfSpec>, isLate = false) =>
  pdfLinks(pdfFile({ pages: [["Papers"]], ...spec }), () => isLate);

test.each<[string, Partial<PdfSpec>, readonly string[]]>([
  ["a link", { links: ["/S /URI /URI (https://a.example/x?y=1)"] }, ["https://a.example/x?y=1"]],
  ["a link without a scheme", { links: ["/S /URI /URI (www.a.example/x)"] }, ["http://www.a.example/x"]],
  ["a link to another PDF", { links: ["/S /GoToR /F (papers/1.pdf) /D [0 /Fit]"] }, ["papers/1.pdf"]],
  ["a file that is launched", { links: ["/S /Launch /F << /F (../data.xls) >>"] }, ["../data.xls"]],
  ["a chapter", { chapters: ["One", "Two"], chapterAction: "/S /GoToR /F (1.pdf) /D [0 /Fit]" }, ["1.pdf"]],
  ["a printed address", { pages: [[], ["See https://a.example/x.pdf, too."]] }, ["https://a.example/x.pdf"]],
  ["a quotation", { pages: [["«https://a.example/x»"]] }, ["https://a.example/x"]],
  [
    "a list",
    { pages: [["See https://a.example/p3.html; or"], ["https://a.example/p4?a=1!"]] },
    ["https://a.example/p3.html", "https://a.example/p4?a=1"],
  ],
  [
    "a link whose text wraps",
    {
      pages: [["See https://a.example/long_", "name.html"]],
      links: ["/S /URI /URI (https://a.example/long_name.html)"],
    },
    ["https://a.example/long_name.html"],
  ],
  [
    "a folder beside a link into it",
    {
      pages: [["All are in https://a.example/papers/", "and one is https://a.example/papers/a.pdf"]],
      links: ["/S /URI /URI (https://a.example/papers/a.pdf)"],
    },
    ["https://a.example/papers/a.pdf", "https://a.example/papers/"],
  ],
  [
    "a link whose text wraps after a hyphen and a full stop",
    {
      pages: [["See https://a.example/long-", "name.", "html"]],
      links: ["/S /URI /URI (https://a.example/long-name.html)"],
    },
    ["https://a.example/long-name.html"],
  ],
  ["a file with an @", { links: ["/S /URI /URI (paper@v2.pdf#page=2)"] }, ["paper@v2.pdf#page=2"]],
  ["a path on the host", { links: ["/S /URI /URI (/@ann/1.pdf)"] }, ["/@ann/1.pdf"]],
  ["a mail", { links: ["/S /URI /URI (info@x.example)"] }, []],
  ["a file of its author", { links: ["/S /Launch /F (/C/Users/ann/Desktop/draft.docx)"] }, []],
  ["a script", { links: ["/S /JavaScript /JS (app.launchURL\\('x'\\))"] }, []],
])("finds the address of %s", async (_name, spec, links) => {
  expect(await read(spec)).toEqual({ links });
});

test("says that it has stopped at a limit, and keeps what it has found", async () => {
  const pages = [["https://a.example/1"], ["https://a.example/2"]];
  expect(await read({ pages }, true)).toEqual({ links: ["https://a.example/1"], omission: "too-slow" });
  const many = await read({ links: Array.from({ length: 10_001 }, (_, at) => `/S /URI /URI (${at})`) });
  expect([many.links.length, many.omission]).toEqual([10_000, "too-long"]);
});
