import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { siteReportPage } from "./pages.ts";
import { type KnownSite, siteFigures } from "./report.ts";
import { siteReportCsv } from "./report-csv.ts";

const YEAR = { from: "2026-01-01", to: "2026-12-31" };
const UNUSED = { sites: new Map(), total: undefined, isUpdating: false };
const DEAD = { state: "unreachable", isConfirmed: true, sinceMs: Date.UTC(2026, 11, 31, 23) } as const;

const figuresOf = (record: Partial<KnownSite["record"]>, status: Partial<KnownSite["status"]> = {}) =>
  siteFigures(
    [{ record: { address: "a.example", frequency: "weekly", ...record }, status: { ...DEAD, ...status } }],
    UNUSED,
    YEAR,
  );

test.each([
  ["lost on the last day", 1, {}, {}],
  ["taken over", 1, {}, { state: "replaced" }],
  ["lost a year earlier", 0, {}, { sinceMs: Date.UTC(2025, 11, 31, 23) }],
  ["lost afterwards", 0, {}, { sinceMs: Date.UTC(2027, 0) }],
  ["incomplete", 0, {}, { state: "incomplete" }],
  ["down once", 0, {}, { isConfirmed: false }],
  ["stopped after one failure", 1, { frequency: "never" }, { isConfirmed: false }],
] as const)("a site that was %s counts as %i gone", (_name, gone, record, status) => {
  expect(figuresOf(record, status).gone).toBe(gone);
});

test.each([
  [{}, 1, 0],
  [{ addedAt: "2025-12-31T23:59:59Z" }, 1, 0],
  [{ addedAt: "2026-12-31T23:59:59Z" }, 1, 1],
  [{ addedAt: "2027-01-01T00:00:00Z" }, 0, 0],
])("a record with %j gives %i sites, %i of them added", (record, length, added) => {
  expect(figuresOf(record)).toMatchObject({ sites: { length }, added });
});

test.each([
  ["unreachable", "disappeared", "Sites gone"],
  ["replaced", "disappeared", "Sites gone"],
  ["moved", "moved", "Sites that moved"],
  ["blocked", "blocked", "Sites that block crawls"],
] as const)("a site that is %s counts only as %s", async (state, loss, heading) => {
  const report = { collection: "web", created: "2027-01-02T00:00:00Z", ...figuresOf({}, { state }) };
  expect(report).toMatchObject({ gone: 1, disappeared: 0, moved: 0, blocked: 0, [loss]: 1 });
  const page = siteReportPage(report, "en");
  expect(page.match(/(?<=<h2>)Sites [^<]*/g)).toEqual([heading]);
  expect(page).toContain(`<dt>Sites gone</dt><dd>${Number(loss === "disappeared")}</dd>`);
  const csv = (await text(siteReportCsv(report, ""))).replaceAll('"', "");
  expect(csv.match(/sites_\w+(?=,+1)/g)).toEqual(["sites_gone", `sites_${loss}`]);
  expect(csv).toContain(`2026-12-31,${state},,${loss}`);
});

test("the page names a lost site with its state and date", () => {
  const report = { collection: "web", created: "2027-01-02T00:00:00Z", ...figuresOf({ title: "<Choir>" }) };
  expect(siteReportPage(report, "en")).toMatch(
    /Sites gone<\/h2>.*&lt;Choir&gt;.*unreachable<\/td><td>31 December 2026/is,
  );
});
