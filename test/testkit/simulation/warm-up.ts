/** Does once what a process does only the first time, so that no test depends on the tests before it. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { loadExtraction } from "../../../node/src/search/index/load-extraction.ts";
import { simulatedBucket } from "./bucket.ts";

const SOURCES = join(import.meta.dirname, "../../../node/src");
/** Modules of the node that it loads on demand, or starts as threads. */
const LATE_MODULE = /(?<=(?:import|new URL)\(\s*")\.[^"]+\.ts(?=")/g;
/** They take long to load, and need a browser or an outside server. */
const UNUSED = /\/(?:azure|opensearch)\/|login-window|(?:render|compare)\.worker/;

/** The first `import()` of a module takes more steps than later ones, and its code may draw random numbers. */
async function loadAllModules(): Promise<void> {
  const files = globSync(join(SOURCES, "**/*.ts")).filter((file) => !file.endsWith(".test.ts"));
  const urls = files.sort().flatMap((file) => {
    const paths = readFileSync(file, "latin1").match(LATE_MODULE) ?? [];
    return paths.map((path) => new URL(path, pathToFileURL(file)).href);
  });
  for (const url of new Set(urls)) if (!UNUSED.test(url)) await import(url);
}

/** The SDK of S3 reads its configuration files for the first request. */
async function useBucket(): Promise<void> {
  await using server = await simulatedBucket();
  const place = { endpoint: server.endpoint, bucket: server.name, prefix: "", credentials: server.secrets.all };
  await using bucket = await openBucket({ provider: "S3", ...place }, FULL_ACCESS);
  await bucket.find("none", new AbortController().signal);
}

export async function warmUp(): Promise<void> {
  await loadAllModules();
  await loadExtraction();
  await useBucket();
}
