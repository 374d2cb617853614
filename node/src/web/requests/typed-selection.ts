/** The parameters `site`, `from` and `to`, which mean the same in all exports. Pure. */
import { parseSite, type Site } from "../../contract/collections/site-address.ts";
import { dateProblemText } from "../../contract/input/date-input.ts";
import { earliestTimestamp, latestTimestamp } from "../../model/captures/timestamp.ts";
import { HttpProblem } from "../responses/problem.ts";
import { periodIn } from "./typed-date.ts";

export const SITE_TEXT = "Only this host and its subdomains, or only a folder or page, such as `example.org/club/`";

type Typed = { readonly [K in "site" | "from" | "to"]?: string | undefined };

/**
 * Forms send empty dates, which count as absent. An empty site is refused, because it would select everything.
 *
 * @returns inclusive times of 14 digits
 * @throws {HttpProblem} `bad-query`
 */
export function siteAndPeriod(typed: Typed): {
  site: Site | undefined;
  from: string | undefined;
  to: string | undefined;
} {
  const parsed = typed.site === undefined ? undefined : parseSite(typed.site);
  if (parsed?.problem !== undefined) throw new HttpProblem("bad-query", `site: ${parsed.problem}`);
  const [start, end] = [periodIn("from", typed.from), periodIn("to", typed.to)];
  const [from, to] = [start && earliestTimestamp(start.from), end && latestTimestamp(end.to)];
  if (from !== undefined && to !== undefined && from > to)
    throw new HttpProblem("bad-query", `to: ${dateProblemText({ cause: "order" })}`);
  return { site: parsed?.site, from, to };
}
