import { expect, test } from "vitest";
import { bylineOf } from "./byline.ts";
import { declaredDate } from "./declared-date.ts";

const meta = (name: string, content: string, attribute = "name") =>
  `<meta ${attribute}="${name}" content="${content}">`;
const linked = (value: unknown) => `<script type="application/ld+json">${JSON.stringify(value)}</script>`;
const article = (headline: string) => ({ "@type": "NewsArticle", headline, author: "Ann", datePublished: "2011" });

const POST = `<div itemscope itemtype="https://schema.org/BlogPosting"><div><img itemprop=image></div>
<div itemprop=comment itemscope><b itemprop=author>Bo</b></div>`;

test.each([
  [
    `${POST}<p itemprop=author itemscope>By <a itemprop=name>Ann</a></p><time itemprop=datePublished datetime=2011>`,
    ["Ann"],
    "2011",
  ],
  [
    `${POST}<b itemprop="__proto__ author"><b>Ann</b> Ash</b> wrote</div><i itemprop=datePublished>2011`,
    ["Ann Ash"],
    undefined,
  ],
  [`${POST}<b itemprop=author>Ann</b></div>${POST}<b itemprop=author>Cy</b></div>`, [], undefined],
  [`${POST}<p itemprop=author>Ann<p>The ferry runs`, ["Ann"], undefined],
  [`${POST}<ul><li itemprop=author>Ann<li itemprop=author>Cy</ul>News`, ["Ann", "Cy"], undefined],
  [`${POST}<b itemprop=author><svg><title>Icon</title></svg><script>x()</script>Ann</b>`, ["Ann"], undefined],
  [meta("bepress_citation_author", "Ash, Ann") + meta("bepress_citation_date", "2011"), ["Ash, Ann"], "2011"],
  [meta("Author", "By Ann &amp; Bo") + meta("date", "2011-02-03"), ["Ann & Bo"], "2011-02-03"],
  [meta("DC.Creator", "Ash, Ann; Birch, Bo") + meta("dcterms.issued", "2011-02"), ["Ash, Ann", "Birch, Bo"], "2011-02"],
  [
    meta("author", "Publisher") + meta("citation_author", "Ann Ash") + meta("citation_author", "Bo Birch"),
    ["Ann Ash", "Bo Birch"],
    undefined,
  ],
  [meta("citation_date", "soon") + meta("DC.date", "2011/2/3") + meta("date", "2020"), [], "2011-02-03"],
  [
    meta("article:author", "https://social.example/ann", "property") +
      meta("article:author", "Ann", "property") +
      meta("article:published_time", "2011-02-03T23:30:00-08:00", "property"),
    ["Ann"],
    "2011-02-03",
  ],
  [`<body>${linked([article("One")])}`, ["Ann"], "2011"],
  [
    linked({
      "@graph": [
        { "@type": "WebSite", author: "Agency" },
        { "@type": ["BlogPosting"], author: [{ "@id": "#ann" }, { givenName: "Bo", familyName: "Birch" }] },
        { "@type": "WebPage", datePublished: "2011-02-03" },
        { "@type": "Person", "@id": "#ann", name: "Ann O&#039;Ash" },
      ],
    }),
    ["Ann O'Ash", "Birch, Bo"],
    "2011-02-03",
  ],
  [linked([article("One"), article("Two"), { "@type": "Comment", author: "Bo" }, null, 1]), [], undefined],
  [`<!-- ${meta("author", "Ann")} --><body>${meta("author", "Bo", "itemprop")}`, [], undefined],
  [`<script type="application/ld+json">${"[".repeat(100_000)}</script>${meta("author", "Ann")}`, ["Ann"], undefined],
])("the byline of a page (%#)", (html, names, published) => {
  const byline = bylineOf(html);
  expect([byline.authors.map(({ name }) => name), byline.published]).toEqual([names, published]);
});

test("a page cannot multiply the work by referring to one item many times", () => {
  const author = Array.from({ length: 5_000 }, (_none, n) => ({ "@id": "#a", name: `N${n}` }));
  expect(bylineOf(linked({ "@type": "Article", author })).authors).toHaveLength(30);
});

test.each([
  ["20110203", "2011-02-03"],
  ["2011-02-03 10:00", "2011-02-03"],
  ["3.2.2011", "2011-02-03"],
  ["Thu, 03 Feb 2011 10:00:00 GMT", "2011-02-03"],
  ["February 3rd, 2011", "2011-02-03"],
  ["2011 Feb", "2011-02"],
  ["02/03/2011", "2011"],
  ["2011-02-30", undefined],
  ["0001-01-01T00:00:00", undefined],
  ["1970-01-01T00:00:00Z", undefined],
  ["", undefined],
])("the date %j is %s", (text, date) => {
  expect(declaredDate(text)).toBe(date);
});
