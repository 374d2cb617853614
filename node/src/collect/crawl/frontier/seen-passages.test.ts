import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { readHtml } from "../links/links.ts";
import { marksOf } from "../links/page-marks.ts";
import { PassageReader, passagesOfText, vocabularyOf } from "../report/passages.ts";
import { SeenPassages } from "./seen-passages.ts";

function open() {
  const database = new DatabaseSync(":memory:");
  database.exec("CREATE TABLE passages (id INTEGER PRIMARY KEY, checksums BLOB NOT NULL)");
  return database;
}

function isNewPage(seen: SeenPassages, path: string, html: string): boolean {
  const url = new URL(path, "https://example.org/").href;
  const reader = new PassageReader(url, new Date("2024-05-06T12:35:10Z"));
  const page = readHtml(html, url, "utf-8", reader);
  const contents = { passages: reader.result(page), vocabulary: vocabularyOf(page.content.text) };
  return seen.isNew({ url }, contents, marksOf({ url, headers: [] }, page.marks));
}

const table = (...rows: string[]) =>
  `<table>${rows.map((row) => `<tr><td><div>${row.replaceAll(",", "</div><td><div>")}</div>`).join("")}</table>`;

test.each([
  ["rows in another order", table("Ann,1", "Bob,2"), table("Bob,2", "Ann,1"), false],
  ["some of the paragraphs", "<p>Ferns<p>Mosses", "<p>Mosses", false],
  ["other markup", "<p>Tall <b>ferns</b>", '<li class="odd"><a href="?x">Tall</a>\n ferns', false],
  ["a clock", "<p>Made at 14:05:09 in 0.031 s", "<p>Made at 9:05:10 in 12 ms", false],
  ["a token", '<script>t = "9f86d081884c7d659a2f"</script>', '<script>t = "60303ae22b998861bce3"</script>', false],
  ["ages", table('Ann,<a title="at 12:34:30">40 seconds</a>'), table("Ann,2 minutes ago"), false],
  ["other measurements in seconds", table("Ann,40 seconds"), table("Ann,41 seconds"), true],
  ["other results in a row", table("Ann finished in 40 s"), table("Ann finished in 41 s"), true],
  ["other times of a query", table("Query 7 took 12 ms"), table("Query 7 took 950 ms"), true],
  ["other seconds in a text", "<p>Boil for 40 seconds", "<p>Boil for 50 seconds", true],
  ["its own order as a file", '<a href="t.csv?by=x&sort=a">CSV</a>', '<a href="t.csv?by=x&sort=b">CSV</a>', false],
  ["a footer in a row", table("Page generated in 0.031 seconds"), table("Page generated in 12 ms"), false],
  ["a clock in a row", table("Now,14:05:09"), table("Now,14:05:10"), false],
  [
    "a token in base64",
    "<script>t='qWe-rTy_uIoPasDfgHjk'</script>",
    "<script>t='zX3cVb/nMqA+zWsXedCr'</script>",
    false,
  ],
  ["its own address", "<script>u='?sort=a&by=x'</script>", "<script>u='?sort=b&by=x'</script>", false],
  ["other times of day", table("Sunrise,06:41:12"), table("Sunrise,06:43:55"), true],
  ["other long numbers", table("India,1380004385"), table("India,1393409038"), true],
  ["a picture of another day", '<img src="cam?time=2024-01-05">', '<img src="cam?time=2024-01-06">', true],
  [
    "another picture in a script",
    "<script>a('/m/3fa85f64c2d1a7b9.jpg')</script>",
    "<script>a('/m/9b1d4e77a0c3f1e2.jpg')</script>",
    true,
  ],
  ["other durations", table("Train,35 minutes"), table("Train,40 minutes"), true],
  ["other times in a list", "<li>6:15<li>7:15", "<li>6:20<li>7:20", true],
  ["another value in a field", '<input readonly value="Ann">', '<input readonly value="Bob">', true],
  ["another picture by its id", '<img src="i?id=20240506070809">', '<img src="i?id=20240506070810">', true],
  ["another file with a query", '<a href="a.pdf?v=1">Get</a>', '<a href="b.pdf?v=1">Get</a>', true],
  ["a very long word", "<p>Ferns", `<p>${"a1".repeat(3_900_000)}`, true],
  ["a parameter against caches", '<img src="a.png?t=1700000000">', '<img src="a.png?t=1700000001">', false],
  ["another picture", '<p>Ferns<img src="9f86d081884c7d659a.jpg">', '<p>Ferns<img src="60303ae22b998861bc.jpg">', true],
  ["another inline picture", '<p>Ferns<img src="data:,a">', '<p>Ferns<img src="data:,b">', true],
  ["another drawing", '<svg><path d="M0 0L1 1"/></svg>', '<svg><path d="M0 0L1 2"/></svg>', true],
  ["another file", '<a href="//cdn.example/a.pdf">Get</a>', '<a href="//cdn.example/b.pdf">Get</a>', true],
  ["the same numbers in other cells", table("1,2", "3,4"), table("2,1", "3,4"), true],
  ["another sign", table("Oslo,3"), table("Oslo,-3"), true],
  ["a timetable", table("Ferry,08:15:00"), table("Ferry,08:45:00"), true],
  ["the same numbers in another list", "<li>1<li>2<li>3", "<li>3<li>1", true],
  ["other data in a script", '<script>show({ name: "Ann" })</script>', '<script>show({ name: "Bob" })</script>', true],
  ["other Chinese text", "<p>蕨类植物", "<p>苔藓植物", true],
])("a view with %s", (_name, first, second, isNew) => {
  const seen = new SeenPassages(open());
  expect([isNewPage(seen, "/?sort=a&by=x", first), isNewPage(seen, "/?sort=b&by=x", second)]).toEqual([true, isNew]);
});

test("an article is new after a list and an old version have shown all of it, and a copy is not", () => {
  const seen = new SeenPassages(open());
  isNewPage(seen, "/", "<p>Ferns<p>Mosses");
  isNewPage(seen, "/old/1", '<meta name="robots" content="noindex"><p>Ferns');
  const pages = [
    ["/?p=1", "<p>Ferns"],
    ["/copy", "<div>Ferns"],
    ["/?view=article&id=2", "<p>Mosses"],
    ["/v1/ferns", "<p>Ferns"],
    ["//other.example/", "<p>Ferns"],
  ] as const;
  expect(pages.map(([path, html]) => isNewPage(seen, path, html))).toEqual([true, false, true, true, true]);
});

test.each([
  ["the same rows", "Ann,12\nBob,7", false],
  ["other columns and dates", "name,count,changed\n12,Ann,2024-05-06T07:08:09Z", false],
  ["another number", "name,count\nAnn,12\nBob,8", true],
  ["a further text", "Ann,12,who has walked along the river to look for tall ferns", true],
])("CSV with %s", (_name, text, isNew) => {
  const [seen, url] = [new SeenPassages(open()), "https://example.org/people?format=csv"];
  isNewPage(seen, "/people", table("Ann,12", "Bob,7"));
  isNewPage(seen, "/people?year=2020", table("Eve,8"));
  const contents = { passages: passagesOfText(text, "table"), vocabulary: vocabularyOf(text) };
  expect(
    seen.isNew(
      { url, source: { referrer: "https://example.org/people" } },
      contents,
      marksOf({ url, headers: [["content-type", "text/csv"]] }),
    ),
  ).toBe(isNew);
});

test("a resumed run remembers recent passages, and stores a bounded number", () => {
  const database = open();
  const url = "https://example.org/?a=x&b=y";
  const marks = marksOf({ url, headers: [] });
  const page = (at: number) => ({ passages: Array.from({ length: 10_000 }, (_, one) => 10_000 * at + one) });
  const seen = new SeenPassages(database);
  for (let at = 0; at < 35; at++) seen.isNew({ url }, page(at), marks);
  expect(database.prepare("SELECT count(*) AS n FROM passages").get()).toEqual({ n: 15 });
  const resumed = new SeenPassages(database);
  expect([34, 20, 19].map((at) => resumed.isNew({ url }, page(at), marks))).toEqual([false, false, true]);
});
