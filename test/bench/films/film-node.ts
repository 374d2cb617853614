/** A node with films. */
import { createHash } from "node:crypto";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { untilIdle } from "../replay.ts";

export const MIB = 1024 ** 2;
export const FILM_MIB = Number(process.env["BENCH_FILMS_MIB"] ?? 1_000);
export const SITE = "https://films.example/";

/** Like a real film, it is nearly random. Deflate gains a little, and so does not just store it. */
export function filmOf(mib: number): Buffer {
  const part = createHash("shake128", { outputLength: MIB }).update("film").digest();
  for (let at = 0; at < MIB; at += 16) part[at] = 0;
  return Buffer.alloc(mib * MIB, part);
}

export const recordOf = (name: string, body: Uint8Array | string, type = "video/mp4"): Buffer =>
  warcRecord({
    uri: SITE + name,
    block: httpResponse({ body, headers: { "Content-Type": type, "Content-Length": String(body.length) } }),
  });

export const pathOf = (name: string): string => `/default/2024mp_/${SITE}${name}`;

export async function filmNode(...files: readonly Uint8Array[]) {
  const node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  for (const file of files) await archive.upload(file);
  await untilIdle(node.pid);
  return node;
}
