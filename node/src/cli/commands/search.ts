/** `archive-node search`: prints the hits of a search in a running node. */

import type { FederatedResponse } from "../../archive/archive.ts";
import { addressOfSite } from "../../contract/collections/site-address.ts";
import { SORT_ORDERS } from "../../model/search/search-results.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given, numberOf, oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { tableOf } from "../table.ts";

export const COMMANDS: Commands = {
  search: archiveCommand({
    description:
      "Searches the text of the pages in a running archive and its peers. `QUERY` is written as in the browser, for example `'(fern OR moss) NOT garden year:2015'`.",
    operands: ["QUERY"],
    options: {
      "--sort ORDER": "`relevance` (default), `newest` or `oldest`.",
      "--collection NAME...": "Search only this collection.",
      "--from DATE": "Only captures from this time on.",
      "--to DATE": "Only captures up to this time, inclusive.",
      "--limit N": "Number of hits, at most 100. Default: 20.",
      "--offset N": "Hits to skip. The thousandth hit is the last.",
      "--local": "Do not ask peers.",
    },
    isInterruptible: true,
    run: async (input, { call, show }) => {
      const { query: q, from, to, collection } = input;
      const sort = oneOf("--sort", SORT_ORDERS, input.sort ?? "relevance");
      const response = await call("search", {
        q,
        sort,
        limit: numberOf("--limit", input.limit ?? "20", 1, SEARCH_LIMITS.size),
        offset: numberOf("--offset", input.offset ?? "0", 0, SEARCH_LIMITS.depth - 1),
        scope: input.local ? "local" : "federation",
        collapse: "none",
        ...given({ from, to }),
        ...(collection.length > 0 && { collection: [...collection] }),
      });
      const { sites, sitesIncomplete } = response;
      const described = (sites ?? []).map((site) => `site in ${site.collection}: ${addressOfSite(site)} ${site.title}`);
      const notes = [...notesOf(response), ...described];
      if (sitesIncomplete) notes.push("sites with a matching description may be missing: search again in a moment");
      return show({ ...messageOf(response), sites, sitesIncomplete }, hitTable(response), ...notes.map(printable));
    },
  }),
};

/** With the names of the HTTP API. */
function messageOf(response: FederatedResponse) {
  const { total, totalIsLowerBound, totalEstimate, hits, facets, cutFacets, ranking, peers, notice, partlyIndexed } =
    response;
  const listed = hits.map(
    ({ url, collection, timestamp, title, snippet, mime, language, captures, sources, omission }) => {
      const { count, first, last } = captures;
      return {
        url,
        collection,
        timestamp,
        title,
        snippet,
        mime,
        language,
        captures: { count, first, last },
        sources,
        omission,
      };
    },
  );
  return {
    total,
    totalIsLowerBound,
    totalEstimate,
    hits: listed,
    facets,
    cutFacets,
    ranking,
    peers,
    notice,
    partlyIndexed,
    unindexed: response.unindexed,
  };
}

function hitTable({ hits }: FederatedResponse): string {
  return tableOf(hits, {
    CAPTURED: "timestamp",
    COLLECTION: "collection",
    URL: ({ url }) => printable(url),
    TITLE: ({ title }) => printable(title) || "-",
  });
}

function notesOf(response: FederatedResponse): readonly string[] {
  const { hits, total, totalIsLowerBound, facets, peers, notice, partlyIndexed } = response;
  const years = facets.year.map(({ value, count, isEstimate }) => `${value}: ${isEstimate ? "about " : ""}${count}`);
  const missing = peers.filter(({ status }) => !["ok", "not_needed", "covered"].includes(status));
  return [
    `pages: ${totalIsLowerBound ? "at least " : ""}${total}${years.length === 0 ? "" : ` (${years.sort().join(", ")})`}`,
    ...(hits.length > 0 ? ["times are in UTC"] : []),
    ...missing.map(({ node_id, reason }) => `peer ${node_id}: ${reason}`),
    ...(notice === undefined ? [] : [notice]),
    ...(response.unindexed ?? []).map(({ value }) => `without a complete index: ${value}`),
    ...hits.flatMap(({ url, omission }) =>
      omission === undefined ? [] : `not fully searchable (${omission}): ${url}`,
    ),
    ...(partlyIndexed === undefined ? [] : [`some captures are not fully searchable in: ${partlyIndexed.join(", ")}`]),
  ];
}
