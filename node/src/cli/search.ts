/** `archive-node search`: prints the hits of a search in a running node. */
import type { FederatedResponse } from "../archive/archive.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { SORT_ORDERS } from "../contract/search-results.ts";
import { badUsage } from "../platform/config/errors.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

export async function search(input: Input<"search">, io: CommandIo): Promise<number> {
  const { query: q, from, to, collection } = input;
  const sort = SORT_ORDERS.find((order) => order === (input.sort ?? "relevance"));
  if (sort === undefined) throw badUsage(`--sort is one of ${SORT_ORDERS.join(", ")}`);
  const response = await commandOn(dataFolderOf(input.data), "search", {
    q,
    sort,
    limit: numberOf("--limit", input.limit ?? "20", 1, SEARCH_LIMITS.size),
    offset: numberOf("--offset", input.offset ?? "0", 0, SEARCH_LIMITS.depth - 1),
    scope: input.local ? "local" : "federation",
    collapse: "none",
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...(collection.length > 0 && { collection: [...collection] }),
  });
  await print(io.stdout, input.json ? `${JSON.stringify(messageOf(response))}\n` : hitTable(response));
  await print(
    io.stderr,
    notesOf(response)
      .map((line) => `${printable(line)}\n`)
      .join(""),
  );
  return EXIT_CODES.ok;
}

function numberOf(option: string, typed: string, least: number, most: number): number {
  const value = /^\d+$/.test(typed) ? Number(typed) : Number.NaN;
  if (value >= least && value <= most) return value;
  throw badUsage(`${option} is a number from ${least} to ${most}`);
}

/** With the names of the HTTP API. */
function messageOf({
  total,
  totalIsLowerBound,
  totalEstimate,
  hits,
  facets,
  ranking,
  peers,
  notice,
}: FederatedResponse) {
  const listed = hits.map(({ url, collection, timestamp, title, snippet, mime, language, captures, sources }) => {
    const { count, first, last } = captures;
    return { url, collection, timestamp, title, snippet, mime, language, captures: { count, first, last }, sources };
  });
  return { total, totalIsLowerBound, totalEstimate, hits: listed, facets, ranking, peers, notice };
}

function hitTable({ hits }: FederatedResponse): string {
  return tableOf(hits, {
    CAPTURED: ({ timestamp }) => timestamp,
    COLLECTION: ({ collection }) => collection,
    URL: ({ url }) => printable(url),
    TITLE: ({ title }) => printable(title) || "-",
  });
}

function notesOf({ total, totalIsLowerBound, facets, peers, notice }: FederatedResponse): readonly string[] {
  const years = facets.year.map(({ value, count, isEstimate }) => `${value}: ${isEstimate ? "about " : ""}${count}`);
  const missing = peers.filter(({ status }) => !["ok", "not_needed", "covered"].includes(status));
  return [
    `pages: ${totalIsLowerBound ? "at least " : ""}${total}${years.length === 0 ? "" : ` (${years.sort().join(", ")})`}`,
    ...missing.map(({ node_id, reason }) => `peer ${node_id}: ${reason}`),
    ...(notice === undefined ? [] : [notice]),
  ];
}
