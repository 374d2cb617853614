import { readFile, writeFile } from "node:fs/promises";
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
  files: ["/re2js/", "/htmlparser2/", "/entities/dist/decode", "/iconv-lite/", "/@orama/stemmers/", "/yauzl/"],
};

test("no thread of a plain archive loads the code of features that it does not use", async () => {
  await using dir = await tempDir("modules");
  const [hook, list] = [join(dir.path, "hook.cjs"), join(dir.path, "loaded")];
  await writeFile(
    hook,
    `const note = (url) => require("node:fs").appendFileSync(${JSON.stringify(list)}, url + "\\n");
     require("node:module").registerHooks({ load: (url, context, next) => (url.startsWith("file:") && note(url), next(url, context)) });`,
  );
  // From the sources, where each module is a file.
  const env = { NODE_OPTIONS: `--require=${hook}`, ARCHIVE_TEST_BUNDLE: "0" };
  await using _node = await startArchiveNode({ web: true, metrics: true, env });
  const loaded = await readFile(list, "utf8");
  const needed = ["/prom-client/", "/entities/dist/escape", "/indexer.worker.ts"];
  expect([...needed, ...Object.values(ON_DEMAND).flat()].filter((part) => loaded.includes(part))).toEqual(needed);
});
