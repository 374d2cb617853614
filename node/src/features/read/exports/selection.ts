/** Parses the parameters that select a part of a collection. Pure. */
import { allowedKeys, excludedPrefixes } from "../../../archive/catalog/exclusion.ts";
import type { KeyRange } from "../../../archive/catalog/key-ranges.ts";
import type { ExportSelection } from "../../../archive/services/export-service.ts";
import { earliestTimestamp, latestTimestamp } from "../../../model/captures/timestamp.ts";
import { hostsOf } from "../../../protocol/query-tokens.ts";
import { periodIn } from "../../../web/requests/typed-date.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { parseCursor } from "./cursor.ts";

/** Forms send empty fields, which count as absent. */
export type TypedSelection = { readonly [K in "site" | "prefix" | "from" | "to" | "after"]?: string | undefined };

export const SELECTION_TEXTS = {
  site: "Only this host and its subdomains, like `site:` in a search",
  prefix: "Only URLs that begin like this, such as `example.org/news/`",
  after: "Continue after the row with this `cursor`",
};

const HOST = /^(?:[\w-]+(?:\.[\w-]+)*|\[[\da-f:.]+\])$/;

/** @throws {HttpProblem} `bad-query` */
export function selectionOf(typed: TypedSelection): ExportSelection {
  const [from, to] = [periodIn("from", typed.from)?.from, periodIn("to", typed.to)?.to];
  const [timeFrom, timeTo] = [from && earliestTimestamp(from), to && latestTimestamp(to)];
  if (timeFrom && timeTo && timeFrom > timeTo) throw refusal("to: the time range ends before it begins");
  const after = typed.after ? parseCursor(typed.after.trim()) : undefined;
  if (typed.after && after === undefined) throw refusal("after: give the `cursor` of a row");
  return { keys: keysOf(typed.site?.trim() ?? "", typed.prefix?.trim() ?? ""), timeFrom, timeTo, after };
}

function keysOf(site: string, prefix: string): readonly KeyRange[] | undefined {
  if (site !== "" && prefix !== "") throw refusal("give either a site or a prefix");
  if (/\s|\*./.test(prefix)) throw refusal("prefix: give the beginning of a URL, such as example.org/news/");
  if (prefix !== "") return keysOfPattern(prefix);
  if (site === "") return undefined;
  const [host = ""] = hostsOf(site);
  if (!HOST.test(host)) throw refusal("site: give a host, such as example.org");
  return keysOfPattern(`*.${host}`);
}

const keysOfPattern = (pattern: string): readonly KeyRange[] =>
  excludedPrefixes(pattern).flatMap((prefix) => allowedKeys(pattern, prefix));

const refusal = (detail: string): HttpProblem => new HttpProblem("bad-query", detail);
