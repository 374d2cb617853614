/** A node process whose OpenSearch settings change between its starts. */
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import type { OpenSearchConfig } from "../../../../node/src/contract/config/opensearch.ts";
import { dataFiles } from "../../../../node/src/platform/config/data-files.ts";
import { NodeArchive, type SampleFile } from "../../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../../testkit/nodes/node-config.ts";
import type { OpenSearchGate } from "../../../testkit/servers/opensearch-gate.ts";
import type { OpenSearchServer } from "../../../testkit/servers/opensearch-server.ts";
import { tempDir } from "../../../testkit/temp-dir.ts";

export interface OpenSearchUnderTest {
  readonly server: () => OpenSearchServer;
  /** Settings with an index name that was not used before. */
  readonly newIndex: () => OpenSearchConfig;
}

export const IS_FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
export const PATIENTLY = { timeout: 90_000, interval: 100 };

export async function setOpenSearch(configFile: string, openSearch: OpenSearchConfig | undefined): Promise<void> {
  await writeFile(configFile, JSON.stringify({ ...JSON.parse(await readFile(configFile, "utf8")), openSearch }));
}

/** Writes credentials and the CA into a folder, and returns settings that lead through the gate. */
export async function throughGate(gate: OpenSearchGate, folder: string, index: string, password: string) {
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries({ username: index, password, "ca.crt": gate.caPem })) {
    await writeFile(join(folder, name), `${text}\n`);
  }
  return { endpoints: [gate.url], index, credentials: folder, caFile: join(folder, "ca.crt") };
}

export async function searchingNode() {
  const resources = new AsyncDisposableStack();
  const folder = resources.use(await tempDir("opensearch-node")).path;
  const dataDir = join(folder, "data");
  const configured = resources.use(await configuredNode({ dataDir }));
  const status = async () => (await configured.status()).openSearch;
  const start = async (openSearch: OpenSearchConfig | undefined) => {
    await setOpenSearch(configured.configFile, openSearch);
    const node = resources.use(
      await startArchiveNode({ dataDir, args: ["--config", configured.configFile], metrics: true, web: true }),
    );
    const archive = resources.use(new NodeArchive(node));
    const metric = async (series: string): Promise<number> => {
      const lines = (await (await fetch(`${node.metricsUrl}/metrics`)).text()).split("\n");
      return Number(lines.find((line) => line.startsWith(`archivestream_opensearch_${series} `))?.split(" ")[1] ?? 0);
    };
    return {
      node,
      archive,
      metric,
      store: async (file: SampleFile) => expect((await archive.upload(file.bytes)).status).toBe(201),
      /** The number of hits, and the engine that found them. */
      search: async (q: string): Promise<readonly [number, string]> => {
        const before = await metric('searches_total{engine="opensearch"}');
        const { length } = await archive.search(q);
        return [length, (await metric('searches_total{engine="opensearch"}')) > before ? "opensearch" : "embedded"];
      },
    };
  };
  return {
    folder,
    configFile: configured.configFile,
    hasEmbeddedIndex: () => existsSync(dataFiles(dataDir).fullText),
    status,
    start,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Names of the indexes of an archive. */
export async function indexesOf(server: OpenSearchServer, { index }: OpenSearchConfig): Promise<string[]> {
  return Object.keys(await server.call<object>("GET", `/${index}.*/_alias`));
}
