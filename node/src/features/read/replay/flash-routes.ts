/** Serves the files of Ruffle, which archived pages load when they have a Flash movie. */
import { hash } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createGunzip, gzip } from "node:zlib";
import type { FastifyPluginAsync } from "fastify";
import { FLASH_PLAYER_PATH } from "../../../model/replay/flash-player.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".js": "text/javascript; charset=utf-8",
  ".wasm": "application/wasm",
};
/** All other files have a digest in their name. */
const ENTRY = "ruffle.js";

interface PlayerFile {
  readonly gzipped: Buffer;
  readonly etag: string;
}

/** Compressed at the first request: the player has 14 MB, or a third of that. */
const files = new Map<string, Promise<PlayerFile>>();

async function playerFile(name: string): Promise<PlayerFile | undefined> {
  const folder = dirname(fileURLToPath(import.meta.resolve("@ruffle-rs/ruffle/package.json")));
  if (!files.has(name) && !(await readdir(folder)).includes(name)) return undefined;
  const file = files.get(name) ?? compress(join(folder, name));
  files.set(name, file);
  file.catch(() => files.delete(name));
  return file;
}

async function compress(path: string): Promise<PlayerFile> {
  const gzipped = await promisify(gzip)(await readFile(path), { level: 3 });
  return { gzipped, etag: `W/"${hash("sha256", gzipped, "base64url")}"` };
}

export const flashPlayerRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Params: { name: string } }>(
    `${FLASH_PLAYER_PATH}:name`,
    { config: PUBLIC, schema: { hide: true } as object },
    async ({ params: { name }, headers }, reply) => {
      const type = TYPES[extname(name)];
      const file = type === undefined ? undefined : await playerFile(name);
      if (file === undefined) throw new HttpProblem("not-found", "the Flash player has no such file");
      reply.headers({
        "content-type": type,
        "cache-control": name === ENTRY ? "no-cache" : "public, max-age=31536000, immutable",
        // Rewritten pages have no origin.
        "access-control-allow-origin": "*",
        vary: "Accept-Encoding",
        etag: file.etag,
      });
      if (headers["if-none-match"] === file.etag) return reply.code(304).send();
      const acceptsGzip = /\bgzip\b/.test(headers["accept-encoding"] ?? "");
      if (acceptsGzip) return reply.header("content-encoding", "gzip").send(file.gzipped);
      return reply.send(createGunzip().end(file.gzipped));
    },
  );
};
