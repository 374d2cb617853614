/** The script runs in a context of its own, and is compared with a process that really is in the zone. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { browserFieldOf, browserHeaders, browserSettingsOf } from "../model/replay/browser-settings.ts";

const SCRIPTS = ["in-page-patches.js", "in-page-browser.js"].map((name) =>
  readFileSync(new URL(name, import.meta.url), "utf8"),
);
const BROWSER = `class XMLHttpRequest {}
  const navigator = new (class { get language() { return "fi"; } get languages() { return ["fi"]; } })();
  globalThis.devicePixelRatio = 2;`;

const replayed = (settings: object, expression: string): unknown =>
  JSON.parse(
    runInNewContext(
      `${BROWSER}${SCRIPTS.join("")}imitateBrowser(${JSON.stringify(settings)}); shiftClock(-1e9);
       JSON.stringify(${expression})`,
    ) as string,
  );

const DATES = `[
  [2024, 4, 1], [99, 11], [2024, 2, 31, 2, 30], [2024, 9, 27, 2, 30], [2024, 2, 10, 2, 30], [2024, 10, 3, 1, 30],
  [2024, 3, 7, 1, 45], [2024, 0, 0, -1], [1960, 5, 1], [0], [1711846800000], [NaN, 1], ["soon"], ["2024-05-01"],
  ["2024-05"], ["2024-05-01T00:00"], ["2024-05-01 10:00:00.5"], ["2024-05-01T00:00:00Z"], ["2024-05-01T00:00+02:00"],
  ["2024-5-1"], ["May 1, 2024"], ["5/1/2024 3:00 PM"], ["2024/12/24"], ["1 May 2024 10:00 EST"],
  ["Wed May 01 2024 00:00:00 GMT+0200 (Central European Summer Time)"], ["May 1 2024 (UTC)"],
].map((parts) => {
  const date = new Date(...parts);
  const changed = (name, ...values) => new Date(date)[name](...values);
  return [
    parts, date, Date.parse(parts[0]), date instanceof Date && date.constructor === Date,
    ["FullYear", "Year", "Month", "Date", "Day", "Hours", "Minutes", "TimezoneOffset"].map((name) => date["get" + name]()),
    changed("setHours", 0, 0, 0, 0), changed("setDate", 40), changed("setMonth", 6), changed("setFullYear", 2020),
    String(date).replace(/\\(.+\\)/, "()"), date.toDateString(), date.toLocaleString("en-GB"),
    date.toLocaleTimeString("en-GB", { timeZone: "Asia/Tokyo" }), isNaN(date) || Intl.DateTimeFormat("en-GB").format(date),
  ];
})`;

test.each(["Europe/Berlin", "America/Chicago", "Australia/Lord_Howe"])("dates are those of a browser in %s", (zone) => {
  const env = { ...process.env, TZ: zone };
  const real = execFileSync(process.execPath, ["-p", `JSON.stringify(${DATES})`], { env, encoding: "utf8" });
  expect(replayed({ timeZone: zone }, DATES)).toEqual(JSON.parse(real));
});

test("scripts see the language, zone and pixel ratio of the capture, and the archive that of the reader", () => {
  const seen = `[navigator.language, navigator.languages, navigator.readerLanguages, devicePixelRatio,
    (1234.5).toLocaleString(), new Intl.DateTimeFormat().resolvedOptions()]`;
  expect(replayed({ timeZone: "Asia/Tokyo", language: "de-DE", pixelRatio: 1 }, seen)).toMatchObject([
    ...["de-DE", ["de-DE"], ["fi"], 1, "1.234,5"],
    { locale: "de-DE", timeZone: "Asia/Tokyo" },
  ]);
  expect(replayed({ timeZone: "Mars/Olympus" }, "[navigator.language, devicePixelRatio]")).toEqual(["fi", 2]);
});

const OWN = { timeZone: "America/Port-au-Prince", language: "pt-BR", pixelRatio: 1 };
test.each([
  [{ "WARC-Browser-Settings": browserFieldOf(OWN) }, OWN],
  [{ "WARC-Browser-Settings": 'time-zone=</script>; language="; pixel-ratio=0' }, {}],
  [{ "WARC-Page-ID": "1", "WARC-Resource-Type": "document" }, { timeZone: "UTC" }],
  [{ "WARC-Page-ID": "1", "WARC-JSON-Metadata": '{"pixelRatio":1.5}' }, { pixelRatio: 1.5 }],
  [{ "WARC-Page-ID": "1" }, undefined],
])("a record with %j tells %j", (fields, settings) => {
  expect(browserSettingsOf(browserHeaders(Object.entries(fields)))).toEqual(settings);
});
