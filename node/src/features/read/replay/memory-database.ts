/**
 * Serves `fake-indexeddb` as one script. Browsers deny IndexedDB to rewritten pages, which have an opaque origin, and
 * `in-page-database.js` loads this in its place.
 */
import { readdir, readFile } from "node:fs/promises";
import type { FastifyPluginAsync } from "fastify";
import { MEMORY_DATABASE_PATH } from "../../../contract/collections/replay-path.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";

/** An expression for the package's CommonJS modules by file name, which is unique among them. */
async function joinedModules(): Promise<string> {
  const folder = new URL("../cjs/", import.meta.resolve("fake-indexeddb"));
  const paths = (await readdir(folder, { recursive: true })).filter((path) => path.endsWith(".js"));
  const modules = paths.map(async (path) => {
    const source = await readFile(new URL(path, folder), "utf8");
    return `${JSON.stringify(path.split(/[/\\]/).at(-1))}(module, exports, require) {${source}\n}`;
  });
  return `({${(await Promise.all(modules)).join(",\n")}})`;
}

export const memoryDatabaseRoutes: FastifyPluginAsync = async (app) => {
  let script: string | undefined;
  app.get(MEMORY_DATABASE_PATH, { config: PUBLIC, schema: { hide: true } as object }, async (_request, reply) => {
    script ??= await joinedModules();
    return reply
      .type("text/javascript; charset=utf-8")
      .headers({ "access-control-allow-origin": "*", "cache-control": "public, max-age=3600" })
      .send(script);
  });
};
