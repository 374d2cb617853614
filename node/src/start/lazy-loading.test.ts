/** @module-tag system */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type CallOptions, nodeClient } from "../../../test/testkit/clients/node-client.ts";
import { startArchiveNode } from "../../../test/testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { FEDERATION_PATH } from "../contract/identity/federation-url.ts";
import { HANDSHAKE_PATH } from "../protocol/handshake.ts";

/** Parts of module paths, by the feature that needs them. */
const ON_DEMAND = {
  crawler: ["/crawl.worker.ts", "/playwright-core/", "/tough-cookie/", "/tldts/"],
  openSearch: ["/opensearch/client.ts", "/opensearch/exporter.ts"],
  buckets: ["/@aws-sdk/", "/@smithy/", "/@azure/"],
  login: ["/openid-client/"],
  redis: ["/ioredis/"],
  replicas: ["/start/replica.ts"],
  thumbnails: ["/thumbnails/scale-image.ts"],
  peers: ["/node_modules/undici/", "/node_modules/ws/"],
  files: ["/re2js/", "/@orama/stemmers/", "/yauzl/"],
};
/** Only the indexer needs them. */
const PARSERS = ["/htmlparser2/", "/entities/dist/decode", "/iconv-lite/"];
/** Routes for users and programs, and operations. */
const FOR_USERS =
  /\/src\/features\/(?:routes|operations|(?!read\/search-engines\/)[\w/-]+\/(?:operations|[\w-]*routes))\.ts$/gm;
/** See `parts` in `build/programs.mjs`. */
const MAX_FILE_BYTES = 1_500_000;

/** `threads` returns the URLs of the modules that each thread has loaded, one per line. */
async function watchedNode(dir: string, from: "sources" | "bundle") {
  const [hook, list] = [join(dir, "hook.cjs"), join(dir, "thread-")];
  await writeFile(
    hook,
    `const note = (url) => require("node:fs").appendFileSync(${JSON.stringify(list)} + require("node:worker_threads").threadId, url + "\\n");
     require("node:module").registerHooks({ load: (url, context, next) => (url.startsWith("file:") && note(url), next(url, context)) });`,
  );
  const env = { NODE_OPTIONS: `--require=${hook}`, ARCHIVE_TEST_BUNDLE: from === "bundle" ? "1" : "0" };
  const node = await startArchiveNode({ web: true, replay: true, metrics: true, env });
  const threads = async () => {
    const lists = (await readdir(dir)).filter((name) => name.startsWith("thread-"));
    return Promise.all(lists.map((name) => readFile(join(dir, name), "utf8")));
  };
  return { ...node, threads };
}

test("no thread of a plain archive loads the code of features that it does not use", async () => {
  await using dir = await tempDir("modules");
  await using node = await watchedNode(dir.path, "sources");
  const threads = await node.threads();
  const loaded = threads.join("");
  const needed = ["/prom-client/", "/entities/dist/escape", "/indexer.worker.ts"];
  expect([...needed, ...Object.values(ON_DEMAND).flat()].filter((part) => loaded.includes(part))).toEqual(needed);
  const threadOf = (entry: string) => threads.find((modules) => modules.includes(entry));
  for (const parser of PARSERS) expect(threadOf("/src/main.ts")?.includes(parser), parser).toBe(false);
  for (const entry of ["/catalog/reader.worker.ts", "/catalog/writer.worker.ts"]) {
    expect(threadOf(entry)?.includes("/typebox/"), entry).toBe(false);
  }

  // Peers, probes and monitoring do not end the idleness of an archive.
  await using client = nodeClient(node.url, { ca: node.caPem });
  const statusOf = async (url: string, options?: CallOptions) => (await client.call(url, options)).status;
  const forUsers = async () => (await node.threads()).join("").match(FOR_USERS) ?? [];
  for (const url of ["/readyz", `${node.webUrl}/readyz`, `${node.metricsUrl}/metrics`]) {
    expect(await statusOf(url), url).toBe(200);
  }
  expect(await statusOf(`${FEDERATION_PATH}${HANDSHAKE_PATH}`, { method: "OPTIONS" })).toBe(204);
  expect(await forUsers()).toEqual([]);
  expect(await statusOf("/api/v1/collections")).toBe(200);
  expect(await forUsers()).toContain("/src/features/read/watches/operations.ts");
});

test("the files of the bundle that every node loads are small, and take one byte per character", async () => {
  await using dir = await tempDir("modules");
  await using node = await watchedNode(dir.path, "bundle");
  const files = (await node.threads()).join("").match(/^.*\/dist\/.*\.js$/gm) ?? [];
  expect(files.length).toBeGreaterThan(0);
  for (const file of files) {
    const code = await readFile(new URL(file), "utf8");
    expect(code.length, file).toBeLessThan(MAX_FILE_BYTES);
    // The bundler cannot escape characters in `String.raw` templates.
    expect(/[\u0100-\uffff].{0,60}/.exec(code)?.[0], file).toBeUndefined();
  }
});
