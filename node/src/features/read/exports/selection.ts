/** Parses the parameters that select a part of a collection. Pure. */
import { allowedKeys, excludedPrefixes } from "../../../archive/catalog/exclusion.ts";
import type { KeyRange } from "../../../archive/catalog/key-ranges.ts";
import type { ExportSelection } from "../../../archive/services/export-service.ts";
import { SITE_TEXT, siteAndPeriod } from "../../../web/requests/typed-selection.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { parseCursor } from "./cursor.ts";

export type TypedSelection = { readonly [K in "site" | "prefix" | "from" | "to" | "after"]?: string | undefined };

export const SELECTION_TEXTS = {
  site: SITE_TEXT,
  prefix: "Only URLs that begin like this, such as `example.org/news/`",
  after: "Continue after the row with this `cursor`",
};

/** @throws {HttpProblem} `bad-query` */
export function selectionOf(given: TypedSelection): ExportSelection {
  const typed = withoutUnusedFields(given);
  const { site, from: timeFrom, to: timeTo } = siteAndPeriod(typed);
  if (site !== undefined && typed.prefix) throw refusal("give either a site or a prefix");
  const after = typed.after ? parseCursor(typed.after.trim()) : undefined;
  if (typed.after && after === undefined) throw refusal("after: give the `cursor` of a row");
  const keys = site === undefined && typed.prefix !== undefined ? keysOf(typed.prefix.trim()) : undefined;
  return { site, keys, timeFrom, timeTo, after };
}

/** The page's form always sends both `site` and `prefix`. One that is empty and comes alone is a mistake. */
function withoutUnusedFields(typed: TypedSelection): TypedSelection {
  if (typed.site === undefined || typed.prefix === undefined) return typed;
  return { ...typed, site: typed.site.trim() || undefined, prefix: typed.prefix.trim() || undefined };
}

function keysOf(prefix: string): readonly KeyRange[] {
  if (/^$|\s|\*./.test(prefix)) throw refusal("prefix: give the beginning of a URL, such as example.org/news/");
  return excludedPrefixes(prefix).flatMap((start) => allowedKeys(prefix, start));
}

const refusal = (detail: string): HttpProblem => new HttpProblem("bad-query", detail);
