/** Checks that the primary shards and their replicas each have every page once, and measures their size. Imports nothing from the product. */
import type { ClusterMember } from "../../testkit/servers/opensearch-server.ts";
import { table } from "../table.ts";
import { ARCHIVE, PLAIN, pagesOf, type Setup, sum } from "./setup.ts";

const LISTED = 5_000;
const COPIES = { "primary shards": "p", replicas: "r" } as const;

type Segment = Readonly<Record<"prirep" | "size", string>>;

interface Listed {
  readonly hits: { readonly hits: readonly { readonly sort: readonly [urlkey: string, doc: number] }[] };
}

/** Enough of SURT for the addresses of the corpus. */
function urlkeyOf(url: string): string {
  const { hostname, pathname } = new URL(url);
  return `${hostname.split(".").reverse().join()})${pathname}`.toLowerCase();
}

/** Sets the exit code if a page is missing or doubled. */
export async function copiesTable({ cluster, originals, pages }: Setup): Promise<string> {
  const [server] = cluster.members;
  const expected = new Set(pagesOf(originals, 0, pages).map(({ url }) => urlkeyOf(url)));
  const rows: (string | number)[][] = [];
  for (const [name, copy] of Object.entries(COPIES)) {
    const listed = await urlkeysIn(server, copy);
    const distinct = new Set(listed);
    const missing = [...expected].filter((key) => !distinct.has(key));
    const unknown = [...distinct].filter((key) => !expected.has(key));
    const faults = [missing.length, listed.length - distinct.size, unknown.length];
    if (sum(faults) > 0) {
      console.error(name, { missing: missing.slice(0, 5), unknown: unknown.slice(0, 5) });
      process.exitCode = 1;
    }
    rows.push([name, listed.length, ...faults, (await segmentBytes(server, `${ARCHIVE}.*`, copy)) / pages / 1e3]);
  }
  const plainBytes = await segmentBytes(server, `${PLAIN}*`, "p");
  if (plainBytes > 0) rows.push(["plain index", "", "", "", "", plainBytes / pages / 1e3]);
  return table(["copy", "documents", "missing", "doubled", "unknown", "kB for each page"], rows);
}

async function urlkeysIn({ call }: ClusterMember, copy: "p" | "r"): Promise<readonly string[]> {
  const path = `/${ARCHIVE}.search/_search?preference=${copy === "p" ? "_primary" : "_replica"}`;
  const urlkeys: string[] = [];
  for (let after: unknown, isDone = false; !isDone;) {
    const body = { size: LISTED, sort: ["urlkey", "doc"], search_after: after, stored_fields: "_none_" };
    const { hits } = (await call<Listed>("POST", `${path}&allow_partial_search_results=false`, body)).hits;
    urlkeys.push(...hits.map(({ sort }) => sort[0]));
    after = hits.at(-1)?.sort;
    isDone = hits.length < LISTED;
  }
  return urlkeys;
}

/** Not `_stats/store`, which also counts the temporary files of running merges. */
async function segmentBytes({ call }: ClusterMember, index: string, copy: "p" | "r"): Promise<number> {
  await call("POST", `/${index}/_flush`);
  const segments = await call<Segment[]>("GET", `/_cat/segments/${index}?format=json&bytes=b`);
  return sum(segments.filter(({ prirep }) => prirep === copy).map(({ size }) => Number(size)));
}
