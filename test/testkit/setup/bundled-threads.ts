/**
 * Runs before each test file. Where the bundle is built, parts of a node that a test imports from the sources start their
 * threads from the bundle, because each thread would otherwise load hundreds of modules.
 */
import { readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import threads, { type WorkerOptions } from "node:worker_threads";
import { keepEngineFlags } from "../../../node/src/platform/lifecycle/engine-flags.ts";

const BUNDLE = new URL("../../../node/dist/", import.meta.url);

/** The bundled file of each thread, by the URL of its source, which its source map lists last. */
function bundledThreads(): ReadonlyMap<string, URL> {
  const read = (name: string): unknown => JSON.parse(readFileSync(new URL(name, BUNDLE), "utf8"));
  const { files } = read("build.json") as { readonly files: readonly string[] };
  const entries = files
    .filter((name) => /\.worker-.+\.js$/.test(name))
    .map((name) => {
      const { sources } = read(`${name}.map`) as { readonly sources: readonly string[] };
      return [new URL(sources.at(-1) ?? name, BUNDLE).href, new URL(name, BUNDLE)] as const;
    });
  return new Map(entries);
}

keepEngineFlags();
if (process.env["ARCHIVE_TEST_BUNDLE"] !== undefined && threads.Worker.name !== "BundledWorker") {
  const bundled = bundledThreads();
  threads.Worker = class BundledWorker extends threads.Worker {
    constructor(source: string | URL, options?: WorkerOptions) {
      super(bundled.get(String(source)) ?? source, options);
    }
  };
  syncBuiltinESMExports();
}
