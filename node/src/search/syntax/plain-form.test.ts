import { expect, test } from "vitest";
import { parsePeerQuery, parseQuery } from "../query-parser.ts";
import { plainFormOf } from "./plain-form.ts";
import { understoodQuery } from "./understood-query.ts";

test.each([
  ["otters AND herons", '"otters" "herons"'],
  ["otters NOT herons", '"otters" -"=herons"'],
  ['"otters" AND NOT "sea birds"', '"=otters" -"=sea birds"'],
  ["(herons OR badg*) AND swim", '"herons" OR badg* "swim"'],
  ["（a OR b）AND(c OR d),", '"a" OR "b" "c" OR "d"'],
  ["a NOT(b OR type:pdf)", '"a" -"=b" -type:pdf'],
  ["a NOT b OR c", '"a" -"=b" -"=c"'],
  ["a -(b OR c) year:2014", '"a" -"=b" -"=c" year:2014'],
  ["NOT NOT a", '"a"'],
  ["(a AND b) OR c", '"a" OR "c" "b" OR "c"'],
  ["(a NOT c) OR (b NOT c)", '"a" OR "b" -"=c"'],
  ["title:(a OR “b c”)", 'title:"a" OR title:"=b c"'],
  ["a site:(https://a.org/ OR b.org)", '"a" site:a.org site:b.org'],
  ["a AND (site:a.org OR site:b.org) site:a.org", '"a" site:a.org'],
  ["a NOT site:bücher.example", '"a" -site:xn--bcher-kva.example -site:bücher.example'],
  ["(f(x) OR (re)build) AND :) b", '"f(x)" OR "(re)build" "b"'],
  ["(url:a.org/b_(c) OR url:a.org/d)", "url:a.org/b_(c) url:a.org/d"],
  // Without AND, NOT or brackets that group, pages that lack a word may still follow.
  ["a b OR c -d -ef*", 'a b OR c -"=d" -ef*'],
  ["-v", "-v"],
  ["a year:2015 year:2014", "a year:2014-2015"],
  ["a site:a.org OR site:b.org b", "a site:a.org site:b.org b"],
  ["a year:2015 OR year:2014", "a year:2014-2015"],
  ["a year:2010-2014 OR year:2011 OR year:2015", "a year:2010-2015"],
  ["Mercury (planet)", "Mercury planet"],
  ["1) first (New York)-based", "1 first New York)-based"],
  ["url:a.org/b) url:a.org/c(", "url:a.org/b) url:a.org/c("],
  ["https://a.org/b_(c)", "https://a.org/b_(c)"],
  ['and or not "a AND (b"', 'and or not "=a AND (b"'],
  ["Portland (OR)", 'Portland "=OR"'],
  ["OR a OR OR b OR", "a OR b"],
  ["NOT", '"=NOT"'],
])("%s is sent as %s", (typed, query) => {
  expect(plainFormOf(typed)).toEqual({ query });
});

test.each([
  ["a NOT (b AND c)", '"a"', '-"=b" -"=c" OR'],
  ["a OR (b NOT c) lang:en", 'lang:en "a" OR "b"', '"a" "b" -"=c" AND OR'],
  ["a OR site:a.org", "*", '"a" site:a.org OR'],
  ["tag:a AND tag:b", "tag:a", "tag:b"],
  ["a year:2014 b year:2016", "a year:2014-2016 b", "-year:2015-2015"],
  ["a b year:2016 OR year:2014", "a b year:2014-2016", "-year:2015-2015"],
  ["year:2010-2013 OR year:2011 OR year:2016 OR year:2020", "year:2010-2020", "-year:2014-2015 -year:2017-2019 AND"],
  ["a NOT (year:2014 OR year:2016)", '"a"', "-year:2014 -year:2016 AND"],
  ["a NOT (b AND c) -year:2014", '"a"', '-"=b" -"=c" OR -year:2014 AND'],
])("%s needs a condition", (typed, query, condition) => {
  expect(plainFormOf(typed)).toEqual({ query, condition: condition.split(" ") });
});

test("a query whose plain form would have 65,536 lists gets a condition", () => {
  const { query, condition } = plainFormOf(Array.from({ length: 16 }, (_none, n) => `(a${n} b${n})`).join(" OR "));
  expect(condition).toHaveLength(63);
  expect(parsePeerQuery(query, {}, condition).groups.flat()).toHaveLength(32);
});

test.each([
  ["(a OR b", "an opening bracket is not closed"],
  ["a AND b)", "a closing bracket has no opening one"],
  ["AND a", "AND needs a word before it"],
  ["a AND OR b", "AND needs a word after it"],
  ["(a NOT) b", "NOT needs a word after it"],
  ["NOT a", "only excludes"],
  ["-(a b)", "only excludes"],
  ["-a -year:2014", "only excludes"],
  ["a -year:soon", "write year:2014 or"],
  ["year:2014 AND year:2016", "year: applies to the whole query"],
  ["year:2014 OR year:soon", "write year:2014 or"],
  ["a OR year:2014", "year: applies to the whole query"],
  ["a NOT (b AND year:2014)", "year: applies to the whole query"],
  [`${"(".repeat(400)}a OR b${")".repeat(400)}`, "at most 8 within each other"],
  [Array.from({ length: 33 }, (_none, n) => `w${n}`).join(" AND "), "at most 32"],
])("%s is refused with the cause", (typed, cause) => {
  expect(() => parseQuery(typed)).toThrow(cause);
});

test.each([[[]], [["a", "b"]], [["a", "OR"]], [["a b"]], [["year:2014"]], [["a", "-year:2014", "OR"]], [["&"]]])(
  "a peer's condition %j is refused",
  (condition) => expect(() => parsePeerQuery("a", {}, condition)).toThrow("postfix notation"),
);

test("operators in the query of a peer stay words, as in earlier versions", () => {
  expect(parsePeerQuery("a NOT (b", {}).groups.map(([clause]) => clause?.text)).toEqual(["a", "NOT", "(b"]);
});

test("only filters that every hit passes can be removed, and the rest keeps its meaning", () => {
  expect(understoodQuery("(year:2014 AND a) AND type:pdf AND (b OR site:b.org)")).toEqual({
    query: expect.objectContaining({ isBoolean: true }) as object,
    text: "a AND type:pdf AND (b OR site:b.org) year:2014",
    isAmbiguous: false,
    unusedWildcards: [],
    unusedSyntax: [],
    filters: [
      { label: "year:2014", rest: "a AND type:pdf AND (b OR site:b.org)" },
      { label: "type:pdf", rest: "a AND (b OR site:b.org) year:2014" },
    ],
  });
  expect(understoodQuery("a site:a.org OR site:b.org").filters[0]?.rest).toBe("a site:b.org");
  expect(understoodQuery("a NOT year:2015 AND (year:2012 OR year:2014-2016)")).toMatchObject({
    text: "a -year:2015 year:2012 OR year:2014-2016",
    filters: [{ rest: "a -year:2015 year:2014-2016" }, { rest: "a -year:2015 year:2012" }],
  });
  expect(understoodQuery("site:a.org NOT a").filters).toEqual([]);
});

test.each([
  ["wom?n organi*ation *politik", ["wom?n", "organi*ation", "*politik"]],
  ['"social hous*" -*ation* co-operat* 東京タ*', ["hous*", "*ation*", "co-operat*", "東京タ*"]],
  ['educat* Städt* 東京* title:fern** why? index.php?id=1 url:a.org/?b "select * from" count(*)', []],
])("in %s, these are not read as wildcards: %j", (typed, words) => {
  expect(understoodQuery(typed).unusedWildcards).toEqual(words);
});

test.each([
  ['"miners strike"~10 roam~ coal^2 +pit', ["~10", "roam~", "coal^2", "+pit"]],
  ["miners NEAR strike NEAR/5 a && b || !c", ["NEAR", "NEAR/5", "&&", "||", "!c"]],
  [
    '"C++" C# title:AT&T 50% author:smith [a TO b] /mb.t/',
    ["C++", "C#", "AT&T", "50%", "author:smith", "[a", "b]", "/mb.t/"],
  ],
  ['author:"Ann Lee" by:(a OR b) dc.title:x _exists_:y z:1', ["author:", "by:", "dc.title:x", "_exists_:y", "z:1"]],
  ["a ! b XOR c PRE/3 .NET @home § 5 title: fern", ["!", "XOR", "PRE/3", ".NET", "@home", "§", "title:"]],
  ["site:a.org/b?id=7 site:a.org:8080 site:*.a.org/b", ["site:a.org/b?id=7", "site:a.org:8080", "site:*.a.org/b"]],
  ["site:a.org/*/b url:a.org/* type:p?f lang:en^2", ["site:a.org/*/b", "url:a.org/*", "type:p?f", "lang:en^2"]],
  ["a * title:*", ["*"]],
  ["-herons -type:pdf", ["-herons"]],
  ["-a site:*.a.org site:a.org:443 site:a.org:81/~b/* type:*.pdf url:a.org/?b a.org:80/b", []],
  ['near "NEAR" Smith & Sons e-mail it\'s 12:30 note: https://a.org/?b=c&d url:a.org/%20 (a OR b)', []],
])("in %s, these are not searched as typed: %j", (typed, words) => {
  expect(understoodQuery(typed).unusedSyntax).toEqual(words);
});

test.each([
  ["https://www.Town.example/Choir/", "example,town)/choir", ["example,town)/choir/", "example,town)/choir?"]],
  ["https://town.example:443//choir", "example,town)/choir", ["example,town)/choir"]],
  ["town.example:8080/choir*", "example,town:8080)/choir", ["example,town:8080)/choir"]],
])("site:%s keeps its path", (site, key, prefixes) => {
  expect(parseQuery(`a site:${site}`).filters).toMatchObject([{ field: "host", below: { key, prefixes } }]);
});
