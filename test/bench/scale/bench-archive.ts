/** A node with a kept data folder, and the requests that the benches send to it. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import type { OpenSearchServer } from "../../testkit/servers/opensearch-server.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { PAGES_PER_FILE } from "./files.ts";

const INDEXED_MS = 6 * 3_600_000;
const FIRST_SEARCH_MS = 120_000;
const POLL_MS = 500;

export interface SearchResult {
  readonly ms: number;
  /** Of the first ten hits. */
  readonly urls: string;
  /** Whether its time ran out. */
  readonly isCut: boolean;
}

export interface BenchArchive extends AsyncDisposable {
  readonly node: ArchiveNodeProcess;
  readonly api: NodeArchive;
  /** Sends no token. */
  readonly anonymous: NodeClient;
  /** From the start of the process until it is ready. */
  readonly start: { readonly ms: number; readonly cpuMs: number };
  /**
   * Uploads the files of the pages `from` to `to`, and waits until they are searchable.
   *
   * @returns false if the archive already had one of them
   */
  load(makeFile: (first: number) => Buffer, from: number, to: number): Promise<boolean>;
  /** Asks for 20 hits with snippets, total and facets. */
  search(query: string): Promise<SearchResult>;
  /** Searches for this long, and ignores failures: a server that has just started may time out. */
  warmUp(nextQuery: () => string, ms: number): Promise<void>;
}

/** @param name - of the data folder below `folder`, and of the index in OpenSearch */
export async function startBenchArchive(
  folder: string,
  name: string,
  server?: OpenSearchServer,
  settings: Partial<NodeConfig> = {},
): Promise<BenchArchive> {
  const dataDir = join(folder, name);
  const configFile = `${dataDir}.json`;
  const { files: _files, ...config } = embeddedConfig(dataDir);
  const openSearch = server && { endpoints: [server.url], index: name, embeddedIndex: "Delete" };
  await mkdir(folder, { recursive: true });
  await writeFile(configFile, JSON.stringify({ ...config, openSearch, ...settings }));
  const startedMs = performance.now();
  const node = await startArchiveNode({ dataDir, args: ["--config", configFile] });
  const start = { ms: performance.now() - startedMs, cpuMs: await processorMs(node.pid) };
  const api = new NodeArchive(node);
  const archive: BenchArchive = {
    node,
    api,
    anonymous: nodeClient(node.url, { ca: node.caPem }),
    start,
    load: async (makeFile, from, to) => {
      let isNew = true;
      const hashes: string[] = [];
      for (let first = from; first < to; first += PAGES_PER_FILE) {
        const file = makeFile(first);
        hashes.push(sha256Of(file));
        const { status, text } = await api.upload(file);
        if (status !== 200 && status !== 201) throw new Error(`an upload got status ${status}: ${text}`);
        isNew &&= status === 201;
      }
      for (const hash of hashes) {
        await waitUntil("all files to be searchable", async () => (await api.state(hash)) === "searchable", {
          deadlineMs: INDEXED_MS,
          everyMs: POLL_MS,
        });
      }
      return isNew;
    },
    search: async (query) => {
      const sentMs = performance.now();
      const { status, json, text } = await api.get(
        `/api/v1/search?q=${encodeURIComponent(query)}&scope=local&limit=20&timeout_ms=10000`,
      );
      if (status !== 200) throw new Error(`a search got status ${status}: ${text}`);
      const hits = (json as { hits: readonly { url: string }[] }).hits.slice(0, 10);
      const isCut = (json as { coverage: { local: { status: string } } }).coverage.local.status !== "ok";
      return { ms: performance.now() - sentMs, isCut, urls: hits.map(({ url }) => url).join(" ") };
    },
    warmUp: async (nextQuery, ms) => {
      const endMs = performance.now() + ms;
      await waitUntil("a first search", () => archive.search(nextQuery()), { deadlineMs: FIRST_SEARCH_MS });
      while (performance.now() < endMs) await archive.search(nextQuery()).catch(() => {});
    },
    [Symbol.asyncDispose]: async () => {
      await api[Symbol.asyncDispose]();
      await archive.anonymous[Symbol.asyncDispose]();
      await node.stop();
    },
  };
  return archive;
}
