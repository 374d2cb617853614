import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startArchiveNode } from "../../../test/testkit/archive-node-process.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";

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

test("no thread of a plain archive loads the code of features that it does not use", async () => {
  await using dir = await tempDir("modules");
  const [hook, list] = [join(dir.path, "hook.cjs"), join(dir.path, "thread-")];
  await writeFile(
    hook,
    `const note = (url) => require("node:fs").appendFileSync(${JSON.stringify(list)} + require("node:worker_threads").threadId, url + "\\n");
     require("node:module").registerHooks({ load: (url, context, next) => (url.startsWith("file:") && note(url), next(url, context)) });`,
  );
  // From the sources, where each module is a file.
  const env = { NODE_OPTIONS: `--require=${hook}`, ARCHIVE_TEST_BUNDLE: "0" };
  await using _node = await startArchiveNode({ web: true, metrics: true, env });
  const lists = (await readdir(dir.path)).filter((name) => name.startsWith("thread-"));
  const threads = await Promise.all(lists.map((name) => readFile(join(dir.path, name), "utf8")));
  const loaded = threads.join("");
  const needed = ["/prom-client/", "/entities/dist/escape", "/indexer.worker.ts"];
  expect([...needed, ...Object.values(ON_DEMAND).flat()].filter((part) => loaded.includes(part))).toEqual(needed);
  const threadOf = (entry: string) => threads.find((modules) => modules.includes(entry));
  for (const parser of PARSERS) expect(threadOf("/src/main.ts")?.includes(parser), parser).toBe(false);
  for (const entry of ["/catalog/reader.worker.ts", "/catalog/writer.worker.ts"]) {
    expect(threadOf(entry)?.includes("/typebox/"), entry).toBe(false);
  }
});
