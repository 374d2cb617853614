/** Tantivy with the documents of the multiplied index. It indexes one million, whose segments are multiplied by hard links. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { link, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { openTantivy } from "../tantivy.ts";
import { segmentTexts } from "./multiplied-index.ts";

const PROGRAM = join(import.meta.dirname, "tantivy-process.ts");

interface Segment {
  readonly segment_id: string;
  readonly max_doc: number;
}

export async function measureTantivy(
  folder: string,
  documents: number,
  queries: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  if (!existsSync(folder)) await writeIndex(folder, documents);
  // Its schema has no media type.
  const plain = queries.map((query) => query.replace(/ type:\w+/, ""));
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, folder, ...plain]);
  return new Map(Object.entries(JSON.parse(stdout) as Record<string, number>));
}

async function writeIndex(folder: string, documents: number): Promise<void> {
  const partial = `${folder}.partial`;
  await openTantivy(partial, await segmentTexts());
  const metaFile = join(partial, "meta.json");
  const meta = JSON.parse(await readFile(metaFile, "utf8")) as { readonly segments: readonly Segment[] };
  const segments = [...meta.segments];
  while (segments.reduce((sum, segment) => sum + segment.max_doc, 0) < documents) {
    for (const segment of meta.segments) segments.push(await linkSegment(partial, segment));
  }
  await writeFile(metaFile, JSON.stringify({ ...meta, segments }));
  await rename(partial, folder);
}

async function linkSegment(folder: string, segment: Segment): Promise<Segment> {
  const id = randomUUID();
  const [from, to] = [segment.segment_id.replaceAll("-", ""), id.replaceAll("-", "")];
  for (const name of await readdir(folder)) {
    if (name.startsWith(from)) await link(join(folder, name), join(folder, name.replace(from, to)));
  }
  return { ...segment, segment_id: id };
}
