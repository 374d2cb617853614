/** Hostile titles and URLs stay text in every format, and the link is found again in each. */
import { expect, test } from "vitest";
import type { Author } from "../../../archive/services/page-service.ts";
import { citationIn, citationPath } from "./link.ts";
import { referencesOf } from "./references.ts";

const CITED = { url: "http://example.org/", timestamp: "20140506070809", digest: `sha256:${"ab".repeat(32)}` };
const LINK = `https://archive.example/wayback/_cite?url=http://example.org/&time=20140506070809&digest=${CITED.digest}`;
const plain = (markup: string) => markup.replace(/<[^>]*>/g, "").replaceAll("&amp;", "&");

function of(title: string, url = CITED.url, language: "en" | "de" = "en") {
  const cited = { ...CITED, url };
  return referencesOf({ ...cited, title, link: `https://archive.example/wayback${citationPath(cited)}` }, language);
}

test("APA and Chicago follow the language", () => {
  const [en, de] = [of("Town “hall”"), of("Rathaus", CITED.url, "de")];
  expect([en.apa, en.chicago, de.apa, de.chicago].map(({ text }) => plain(text))).toEqual([
    `Town “hall” [Archived web page]. (2014, May 6). example.org. ${LINK}`,
    `example.org. “Town ‘hall’.” Archived May 6, 2014, 07:08:09 UTC, at ${LINK}.`,
    `Rathaus [Archivierte Webseite]. (2014, 6. Mai). example.org. ${LINK}`,
    `example.org. „Rathaus“. Archiviert am 6. Mai 2014, 07:08:09 UTC, unter ${LINK}.`,
  ]);
});

test("every format names an archive that has a name", () => {
  const { apa, chicago, bibtex, ris } = referencesOf({ ...CITED, title: "Hall", link: LINK, archive: "A & <B>" }, "en");
  expect(apa.text).toContain("example.org. <bdi>A &amp; &lt;B&gt;</bdi>. https://");
  expect(chicago.text).toContain("<bdi>A &amp; &lt;B&gt;</bdi>. Archived May 6");
  expect(bibtex).toContain(String.raw`organization = {{A \& \textless{}B\textgreater{}}},`);
  expect(ris).toContain("DB  - A & <B>\r\n");
});

const by = (authors: readonly Author[], published?: string) =>
  referencesOf({ ...CITED, title: "Hall", link: LINK, authors, published }, "en");

test("every format has the authors and the date that the page declares, and the time of the capture", () => {
  const authors: readonly Author[] = [
    { name: "Jean-Paul van der Berg", kind: "person" },
    { name: "Ash, Ann B.", kind: undefined },
    { name: "Town Hall", kind: undefined },
  ];
  const { apa, chicago, bibtex, ris } = by(authors, "2013-04-02");
  const archived = `Archived May 6, 2014, 07:08:09 UTC, at ${LINK}`;
  expect([plain(apa.text), plain(chicago.text)]).toEqual([
    `van der Berg, J.-P., Ash, A. B., & Town Hall. (2013, April 2). Hall [Archived web page]. example.org. ${archived}`,
    `van der Berg, Jean-Paul, Ann B. Ash, and Town Hall. “Hall.” example.org. April 2, 2013. ${archived}.`,
  ]);
  expect(bibtex).toContain("author = {van der Berg, Jean-Paul and Ash, Ann B. and {Town Hall}},");
  expect(bibtex).toContain("year = {2013},\n  date = {2013-04-02},\n  urldate = {2014-05-06},");
  expect(ris).toContain("AU  - Ash, Ann B.\r\nAU  - Town Hall\r\n");
  expect(by([], "2013").ris).toContain("PY  - 2013\r\nDA  - 2013///\r\nY2  - 2014/05/06/\r\n");
  expect(by([], "2031-01")).toEqual(by([]));
});

test("an author stays text in every format, and a long list says that it is shortened", () => {
  const names = ["<script>} \\x\r\nER  - \u001b", "Ash and Birch, Bo", LINK.replace("2014", "2015")];
  const { apa, chicago, bibtex, ris } = by(names.map((name) => ({ name, kind: "person" })));
  expect(apa.text + chicago.text).not.toContain("<script");
  expect(bibtex).toContain(String.raw`\textbraceright{} \textbackslash{}x ER -} and {Ash and Birch, Bo} and {https`);
  expect(ris.match(/^\w\w(?= {2}- )/gm)?.join()).toBe("TY,AU,AU,AU,TI,T2,PY,DA,N1,UR,ER");
  for (const text of [apa.text, bibtex, ris]) expect(citationIn(text)).toEqual(CITED);
  const many = by(Array.from({ length: 21 }, (_none, n) => ({ name: `N${n}`, kind: undefined })));
  expect([many.apa.text, many.bibtex]).toEqual([
    expect.stringContaining("N19, et al."),
    expect.stringContaining("{N19} and others}"),
  ]);
});

test("a title cannot close a BibTeX field or run a TeX command", () => {
  expect(of("}} \\input{x} 5% $&#_ ^^5c~ a--b").bibtex.split("\n")[1]).toBe(
    String.raw`  title = {{\textbraceright{}\textbraceright{} \textbackslash{}input\textbraceleft{}x\textbraceright{} 5\% \$\&\#\_ \textasciicircum{}\textasciicircum{}5c\textasciitilde{} a-{}-b}},`,
  );
  expect(of("", "http://example.org/}\\x").bibtex).toContain("_cite?url=http://example.org/%7D%5Cx&time=");
});

test("neither title nor URL can begin a RIS field", () => {
  const { ris } = of("a\r\nER  - \u2028TY  - JOUR\u0085\u202eb", "http://example.org/\nAU  - x");
  expect(ris.match(/^\w\w(?= {2}- )/gm)).toEqual(["TY", "TI", "T2", "PY", "DA", "N1", "UR", "ER"]);
  expect(ris).toContain("TI  - a ER - TY - JOUR b\r\n");
});

test("a title adds no markup, is shortened, and is the URL if there is none", () => {
  const { apa, chicago } = of("</i><script>");
  expect(apa.text + chicago.text).not.toContain("<script");
  expect([of("😀".repeat(400)).title, of(" ").title]).toEqual([`${"😀".repeat(300)}…`, CITED.url]);
});

test("the link is found in every format, also after line breaks, and not the one that a title imitates", () => {
  const url = "http://example.org/_cite?a=1&b=ü+%20;(x)&time=1#y";
  const { apa, chicago, bibtex, ris, link } = of(LINK, url);
  for (const text of [apa.text, plain(chicago.text), bibtex, ris, `<${link.replace(/.{30}/g, "$&\r\n")}>`]) {
    expect(citationIn(text)).toEqual({ ...CITED, url });
  }
});

test.each([LINK.slice(0, -1), LINK.replace("070809", ""), LINK.replace("sha256", "md5"), "http://example.org/"])(
  "%s is no citation",
  (text) => expect(citationIn(text)).toBeUndefined(),
);
