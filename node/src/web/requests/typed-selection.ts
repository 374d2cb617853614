/** The parameters `site`, `from` and `to`, which mean the same in all exports. Pure. */
import { parseSite, type SelectedSite } from "../../contract/collections/site-address.ts";
import { dateProblemText } from "../../contract/input/date-input.ts";
import { earliestTimestamp, latestTimestamp } from "../../model/captures/timestamp.ts";
import { HttpProblem } from "../responses/problem.ts";
import { periodIn } from "./typed-date.ts";

export const SITE_TEXT =
  "Only this site, such as `example.org` or `example.org/club/`, without other listed sites. `*.example.org` is a host with all its subdomains";

type Typed = { readonly [K in "site" | "from" | "to"]?: string | undefined };

/**
 * Forms send empty dates, which count as absent. An empty site is refused, because it would select everything.
 *
 * @returns inclusive times of 14 digits
 * @throws {HttpProblem} `bad-query`
 */
export function siteAndPeriod(typed: Typed): {
  site: SelectedSite | undefined;
  from: string | undefined;
  to: string | undefined;
} {
  const domain = /^\s*\*\.([^/:?]+)\/?\s*$/.exec(typed.site ?? "")?.[1];
  const parsed = typed.site === undefined ? undefined : parseSite(domain ?? typed.site);
  if (parsed?.problem !== undefined) throw new HttpProblem("bad-query", `site: ${parsed.problem}`);
  const [start, end] = [periodIn("from", typed.from), periodIn("to", typed.to)];
  const [from, to] = [start && earliestTimestamp(start.from), end && latestTimestamp(end.to)];
  if (from !== undefined && to !== undefined && from > to)
    throw new HttpProblem("bad-query", `to: ${dateProblemText({ cause: "order" })}`);
  return { site: parsed && { ...parsed.site, isDomain: domain !== undefined }, from, to };
}
