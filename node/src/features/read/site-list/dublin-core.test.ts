/** libxml2 has validated both snapshots against OAI-PMH.xsd, oai_dc.xsd and simpledc20021212.xsd. Repeat that if they change. */
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { dublinCore } from "./dublin-core.ts";

const CATALOGUE = { collection: "web", origin: "https://archive.example/web-archive", created: new Date("2026-05-06") };
const TIME = "20200304050607";
const PLAIN = {
  ...{ host: "www.town.example", title: "", description: "", featured: false, pages: 1, captures: 1 },
  ...{ front: { url: "http://www.town.example/", timestamp: TIME }, first: TIME, last: TIME },
};
const DESCRIBED = {
  ...PLAIN,
  ...{ path: "/show.php?a[]=%25&id=7", title: "Chœur <&> ]]> 🎶", description: "One\u000b\ud800\uffff\nTwo" },
  ...{ creator: `St. Mary's "Friends"`, subjects: ["Music", "Youth"], language: "fr", rights: "CC BY 4.0" },
  last: "20250101000000",
};

test.each([
  ["no sites", []],
  ["any text", [PLAIN, DESCRIBED]],
])("the export with %s", async (_name, sites) => {
  expect(await text(dublinCore(sites, CATALOGUE))).toMatchSnapshot();
});

test("a long list has each record", async () => {
  const xml = await text(dublinCore(Array(201).fill(PLAIN), CATALOGUE));
  expect(xml.match(/<record>/g)).toHaveLength(201);
});
