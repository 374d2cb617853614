/**
 * Large files from node to node over TLS on this machine: `curl` of a file, a plain Node client, the download code of
 * the node on its own, and then a second node that copies all files by a policy.
 */
import { execFile } from "node:child_process";
import { get } from "node:https";
import { promisify } from "node:util";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type Blob, compare, copied, fetched, type Method, RUN_MS, uploadFiles } from "./transfers.ts";

const METHODS: Readonly<Record<string, Method>> = {
  "curl, dropped": curl,
  "Node client, dropped": plain,
  "as nodes do: hashed, on disk": (node, blob) =>
    fetched({ endpoint: `${node.url}/api/v1/federation`, rule: { kind: "authored" } }, blob),
};

export async function run(): Promise<void> {
  await using node = await startArchiveNode({ args: ["--trust", "Public"] });
  const blobs = await uploadFiles(node);
  console.log(await compare(node, blobs, METHODS));
  const { received, held } = await copied(node, blobs);
  console.log(
    `\nA second node copied the ${blobs.length} files by a policy at ${received} MiB/s until the last byte was there, ${held} MiB/s until all were ingested.`,
  );
}

function urlOf(node: ArchiveNodeProcess, { hash }: Blob): string {
  return `${node.url}/api/v1/federation/blob/${hash}`;
}

async function curl(node: ArchiveNodeProcess, blob: Blob): Promise<void> {
  const args = ["-sSf", "--cacert", node.caFile, "-o", "/dev/null", urlOf(node, blob)];
  await promisify(execFile)("curl", args, { timeout: RUN_MS });
}

function plain(node: ArchiveNodeProcess, blob: Blob): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const options = { ca: node.caPem, agent: false, signal: AbortSignal.timeout(RUN_MS) };
  get(urlOf(node, blob), options, (response) => void response.resume().on("end", resolve).on("error", reject)).on(
    "error",
    reject,
  );
  return promise;
}
