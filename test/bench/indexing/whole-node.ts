/** Lets a new node load a folder whose files stay in place, like the chain's. */
import { type InPlaceNode, inPlaceNode } from "../../testkit/nodes/in-place-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import type { Indexed } from "./workloads.ts";

/** Each request takes some of the processor time that is measured. */
const WAIT = { deadlineMs: 6 * 3_600_000, everyMs: 2_000 };

export interface NodeIndexed extends Indexed {
  /** The part of the time until all captures were served. */
  readonly catalogSeconds: number;
}

export async function indexWithNode(folder: string, queries: readonly string[]): Promise<NodeIndexed> {
  await using node = await inPlaceNode({ allowInBrowser: { folders: [folder] } });
  const loaded = await loadFolder(node, folder);
  const found: (readonly string[])[] = [];
  for (const query of queries) found.push(await node.archive.search(query));
  return { ...loaded, found };
}

/** Counts all threads, from adding the folder until its last file is searchable. */
export async function loadFolder(node: InPlaceNode, folder: string): Promise<Omit<NodeIndexed, "found">> {
  const beforeMs = await processorMs(node.pid);
  const usedSeconds = async (): Promise<number> => ((await processorMs(node.pid)) - beforeMs) / 1_000;
  const source = { collection: "default", inPlace: true, from: { folder } };
  const added = await node.archive.send("PUT", "/api/v1/sources/bench", source);
  if (added.status >= 300) throw new Error(added.text);
  await waitUntil("the load to end", async () => (await node.status("bench")).state !== "checking", WAIT);
  const catalogSeconds = await usedSeconds();
  const listed = await node.archive.get("/api/v1/collections/default/warcs?limit=1000");
  const { blobs } = listed.json as { blobs: readonly { hash: string; captures: number }[] };
  for (const { hash } of blobs) {
    await waitUntil("the full text", async () => (await node.archive.state(hash)) === "searchable", WAIT);
  }
  const cpuSeconds = await usedSeconds();
  return { cpuSeconds, catalogSeconds, captures: blobs.reduce((sum, { captures }) => sum + captures, 0) };
}
