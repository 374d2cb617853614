import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { siteFailure } from "../../../platform/outgoing/sites/site-failure.ts";
import { siteRunOf } from "../../site-care/site-crawl.ts";
import { CrawlError } from "../errors.ts";
import type { CrawlProgress } from "../run/crawl-calls.ts";
import { failureOf } from "../run/site-failures.ts";
import { Frontier } from "./frontier.ts";
import type { Problem } from "./problem-facts.ts";
import { listSeeds } from "./seed-results.ts";
import { SKIPPED } from "./skipped-pages.ts";

const HOST = "example.org";
const START = `https://${HOST}/`;
const SITE = { collection: "default", host: HOST, address: HOST };
/** Leaves the database as earlier releases have it. */
const AS_RELEASED = "DROP TRIGGER outdated_facts; ALTER TABLE urls DROP COLUMN facts";

function failed(error: unknown): Problem {
  const { detail, facts } = failureOf(error);
  return { kind: "unreachable", detail, facts };
}
const busy = (status: number) => failed(new CrawlError("SITE_BUSY", { url: START, status, retryAfterMs: 0 }));

/** Ends the start page with a problem, changes the database, and reads it again. */
async function verdictAfter(problem: Problem, change = "") {
  await using folder = await tempDir("problem-facts");
  const file = join(folder.path, "frontier.db");
  const first = new Frontier(file);
  first.begin("{}", 1, [{ url: START, depth: 0, level: 0, hops: 0 }]);
  first.giveUp(HOST, problem.kind === "pattern" ? "excluded" : "failed", problem);
  first.close();
  const database = new DatabaseSync(file);
  database.exec(`UPDATE urls SET site = '${HOST}'; ${change}`);
  database.close();
  const seed = listSeeds(file, { begunMs: 1, limit: 1 })?.[0]?.result;
  const frontier = new Frontier(file);
  const progress = {
    begunMs: 1,
    state: "running",
    findings: frontier.siteFindings(),
    report: frontier.report(),
  } as CrawlProgress;
  const run = siteRunOf(SITE, progress, false);
  const { hasSkippedStart } = frontier;
  const ofCampaign = frontier.sites.totalsOf(HOST).connection;
  frontier.close();
  return { problem: run.problem, status: run.status, connection: run.connection, ofCampaign, seed, hasSkippedStart };
}

const UNREACHABLE = { problem: "unreachable", seed: "unreachable", hasSkippedStart: false };
const without = (connection: string) => ({ ...UNREACHABLE, connection, ofCampaign: connection });
const CASES: [string, Problem, object][] = [
  [
    `${START} responded with status 503; it will be retried`,
    busy(503),
    { ...UNREACHABLE, problem: "error", status: 503 },
  ],
  [
    `${START} responded with status 429; it will be retried`,
    busy(429),
    { ...UNREACHABLE, problem: "rate-limited", status: 429 },
  ],
  ["no-route: there is no route to it", failed(siteFailure("no-route", "none")), without("no-route")],
  [
    "address-filtered: it is not public",
    failed(new PeerError("ADDRESS_FORBIDDEN", { endpoint: START, reason: "private", remedy: "" })),
    without("address-filtered"),
  ],
  [
    "the page was taken down, so crawls skip it",
    SKIPPED,
    { problem: "taken-down", seed: "skipped", hasSkippedStart: true },
  ],
];

test.each(CASES)("the verdict does not depend on the wording %j", async (detail, problem, verdict) => {
  expect(await verdictAfter({ ...problem, detail: "other words" })).toEqual(verdict);
  expect(await verdictAfter({ kind: "unreachable", detail })).toEqual(UNREACHABLE);
});

test.each(CASES)(
  "an earlier release that stored only %j leads to the same verdict",
  async (detail, { kind }, verdict) => {
    expect(await verdictAfter({ kind, detail }, AS_RELEASED)).toEqual(verdict);
  },
);

test("facts do not outlast a retry by an earlier release", async () => {
  const retry = "UPDATE urls SET detail = NULL; UPDATE urls SET detail = 'refused: it refused the connection'";
  expect(await verdictAfter(busy(503), retry)).toEqual(without("refused"));
});
