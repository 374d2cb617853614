import { expect, test } from "vitest";
import { parsePeerQuery, parseQuery } from "./query-parser.ts";
import { plainFormOf } from "./syntax/plain-form.ts";

const canonicalQuery = (typed: string) => plainFormOf(typed).query;

test.each(["“”", "„“", "””", "«»", "»«", '“"', '"”', "＂＂", "「」", "‘’", "‚‘", "‹›"])(
  "%s enclose a phrase",
  (marks) => {
    const typed = `fern -title:${marks[0]}green woodpecker${marks[1]} moss`;
    expect(canonicalQuery(typed)).toBe('fern -title:"=green woodpecker" moss');
    expect(parseQuery(typed).excluded).toEqual([
      { kind: "words", field: "title", text: "green woodpecker", exact: true, asWritten: true },
    ]);
  },
);

test.each([
  ["«he said “no” twice»", '"=he said “no” twice"'],
  ['"he said “no” twice"', '"=he said “no” twice"'],
  ['“a b" “c d"', '"=a b" "=c d"'],
  ["‘it’s late’", '"=it’s late"'],
  ["“not closed", '"=not closed"'],
  ["fern –moss −type:pdf", 'fern -"=moss" -type:pdf'],
  ["year:2010–2014 botan＊", "year:2010-2014 botan*"],
  ["\u200esite：example.org\u200e", "site:example.org"],
  ["site:https://user@WWW.Example.org:8443/?a=1#b", "site:www.example.org"],
  ["site:https://user@WWW.Example.org:8443/news/?a=1#b", "site:www.example.org:8443/news/"],
  ["site: example.org/ fern", "site:example.org fern"],
  ["-site:https://Bücher.example/", "-site:xn--bcher-kva.example -site:bücher.example"],
  ["host:xn--bcher-kva.example.", "host:xn--bcher-kva.example host:bücher.example"],
  ["FileType:PDF ext:.txt", "type:pdf type:text/plain"],
  ["filetype:odt", "type:application/vnd.oasis.opendocument.text"],
  ["intitle:fern lang:de-AT", "title:fern lang:de"],
])("%s means %s", (typed, meant) => {
  expect(canonicalQuery(typed)).toBe(meant);
});

test.each([
  "fern OR moss* -ab* title:c year:2010..2014 type:image",
  "rock ’n’ roll it’s l’eau ‘tis",
  "1914–1918 a – b --verbose",
  "url:https://example.org/«a»?site:b",
  "building site: closed next:step",
  "Donau\u200bdampf",
])("%s stays as it is", (typed) => {
  expect(canonicalQuery(typed)).toBe(typed);
});

test.each([
  ["ferns", false],
  ['"ferns"', true],
  ['"=ferns"', true],
  ["ferns AND moss", false],
  ["=ferns AND moss", false],
  ['"ferns" AND moss', true],
])("%s matches its first word only as written: %s", (typed, asWritten) => {
  expect(parseQuery(typed).groups[0]).toMatchObject([{ asWritten }]);
});

test("quotation marks in the query of a peer match other forms too, as released callers expect", () => {
  expect(parsePeerQuery('"ferns" "=ferns"', {}).groups.flat()).toMatchObject([
    { text: "ferns", exact: true, asWritten: false },
    { text: "ferns", exact: true, asWritten: true },
  ]);
});

test("the query of a peer is not rewritten, so that both count the same words", () => {
  expect(parsePeerQuery("filetype:pdf", {})).toMatchObject({ filters: [], groups: [[{ text: "filetype:pdf" }]] });
});

const LONG_WORD = "a".repeat(65);

test.each([LONG_WORD, `otters ${LONG_WORD}`, `otters NOT ${LONG_WORD}`, `a OR (b NOT "${LONG_WORD}")`])(
  "a word that is too long for the index is refused: %s",
  (text) => expect(() => parseQuery(text)).toThrow("more than 64 characters are not indexed"),
);

test.each(["a".repeat(64), `"key ${LONG_WORD}"`, `url:example.org/${LONG_WORD}`, "水".repeat(70)])(
  "a long part that can be found is accepted: %s",
  (text) => expect(() => parseQuery(text)).not.toThrow(),
);
