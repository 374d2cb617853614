/**
 * The peer of the bench: the same pages as plain text in an index of their own, with OpenSearch's default analyser, ranking and
 * highlighter. The archive's index would be an easier peer, because the highlighter would have to parse its larger sources.
 */
import type { ClusterMember } from "../../testkit/servers/opensearch-server.ts";
import { textsOf } from "../corpus/texts.ts";
import { PLAIN, pagesOf, type Setup, SHARDS } from "./setup.ts";

const PAGES_PER_BULK = 500;
const FACETS = ["host", "mime", "language", "collection", "year"];

export async function fillPlainIndex({ cluster, originals, pages }: Setup): Promise<void> {
  const [{ url, call }] = cluster.members;
  const properties = {
    title: { type: "text" },
    body: { type: "text" },
    ...Object.fromEntries(FACETS.map((name) => [name, { type: "keyword" }])),
  };
  // A search reads one copy of each shard, so replicas would only lengthen the load.
  const settings = { number_of_shards: SHARDS, number_of_replicas: 0, refresh_interval: "30s" };
  const found = await call<{ count: number }>("GET", `/${PLAIN}/_count`).catch(() => undefined);
  if (found?.count === pages) return;
  if (found === undefined) await call("PUT", `/${PLAIN}`, { settings, mappings: { dynamic: false, properties } });
  for (let from = 0; from < pages; from += PAGES_PER_BULK) {
    const captures = pagesOf(originals, from, from + PAGES_PER_BULK);
    const lines = (await textsOf(captures)).flatMap((text, at) => {
      const facets = { host: new URL(text.url).host, mime: captures[at]?.mime, year: text.timestamp.slice(0, 4) };
      return [{ index: { _id: String(from + at) } }, { ...text, ...facets, collection: "default" }];
    });
    const response = await fetch(`${url}/${PLAIN}/_bulk?filter_path=errors`, {
      method: "POST",
      headers: { "content-type": "application/x-ndjson" },
      body: lines.map((line) => `${JSON.stringify(line)}\n`).join(""),
    });
    const answer = await response.text();
    if (answer !== '{"errors":false}') throw new Error(`a bulk request failed: ${answer}`);
  }
  await call("POST", `/${PLAIN}/_refresh`);
  await call("POST", `/${PLAIN}/_flush`);
}

/** Asks for 20 hits with highlights, the total and the facets of the archive's search. */
export async function searchPlainIndex({ call }: ClusterMember, query: string): Promise<void> {
  await call("POST", `/${PLAIN}/_search`, {
    query: { simple_query_string: { query, fields: ["title^2", "body"], default_operator: "and" } },
    size: 20,
    track_total_hits: true,
    _source: ["url", "title", "timestamp"],
    highlight: { fields: { body: { number_of_fragments: 1, fragment_size: 200 } } },
    aggs: Object.fromEntries(FACETS.map((field) => [field, { terms: { field, size: field === "year" ? 50 : 11 } }])),
  });
}
