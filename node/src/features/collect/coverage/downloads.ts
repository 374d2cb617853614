/** What the pages and the API of coverage checks have in common: the filter of a request, and results as files. */
import type { FastifyReply } from "fastify";
import Type, { type Static, type TObject } from "typebox";
import type { Caller } from "../../../archive/caller.ts";
import { firstMoment } from "../../../model/takedowns/address-in-time.ts";
import { periodIn, typedDate } from "../../../web/requests/typed-date.ts";
import { csvStart } from "../../../web/responses/csv.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { sendText } from "../../../web/responses/stream-reply.ts";
import type { CoverageChecks } from "./coverage-checks.ts";
import type { CheckResults, SiteQuery } from "./coverage-service.ts";
import { CSV_HEADER, csvLineOf, seedLineOf } from "./exports.ts";
import { SITE_FILTERS } from "./limits.ts";

/** A check makes work for all peers, and its purpose is a crawl. */
export const CHECKING = { role: "contributor", in: "any-collection", runsOn: "primary" } as const;

export const FilterFields = {
  since: Type.Optional(typedDate("Sites with only earlier captures are `old`")),
  show: Type.Optional(
    Type.Enum([...SITE_FILTERS], { description: "`gaps`: `old` and `missing`. `not-held`: also `unknown`" }),
  ),
  text: Type.Optional(Type.String({ maxLength: 256, description: "A part of the address" })),
};
export type Filter = Static<TObject<typeof FilterFields>>;

/** @throws {HttpProblem} `bad-query` */
export function siteQueryOf({ since, show, text }: Filter): SiteQuery {
  const period = periodIn("since", since);
  return { since: period && firstMoment(period.from), show, text };
}

/** An empty file would read as "no gaps". @throws {HttpProblem} `cursor-expired` */
export function requireResults(results: CheckResults): CheckResults {
  if (results.status().state !== "outdated") return results;
  throw new HttpProblem("cursor-expired", "access was restricted after this check began: check the list again");
}

/** The seeds for a campaign, from the form of the results page. @throws {HttpProblem} @throws {CoverageError} */
export function gapsOf(
  coverage: CoverageChecks,
  caller: Caller,
  { coverage: id = "", since, show }: Readonly<Record<string, string | undefined>>,
): string {
  const query = siteQueryOf({ since: since ?? "", show: show === "not-held" ? show : "gaps" });
  return Array.from(requireResults(coverage.results(id, caller)).all(query), (batch) =>
    batch.map(seedLineOf).join(""),
  ).join("");
}

export function sendSites(
  reply: FastifyReply,
  results: CheckResults,
  query: SiteQuery,
  format: "csv" | "text",
): Promise<FastifyReply> {
  const isCsv = format === "csv";
  const batches = requireResults(results).all(query);
  reply.type(`text/${isCsv ? "csv" : "plain"}; charset=utf-8`).headers({
    "content-disposition": `attachment; filename="${isCsv ? "coverage.csv" : "seeds.txt"}"`,
    "cache-control": "no-store",
  });
  async function* texts(): AsyncGenerator<string, void> {
    if (isCsv) yield csvStart(reply.request.headers) + CSV_HEADER;
    for (const batch of batches) yield batch.map(isCsv ? csvLineOf : seedLineOf).join("");
  }
  return sendText(reply, texts());
}
