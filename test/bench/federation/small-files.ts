/**
 * Many small files from node to node by a policy, compared with `rsync` of the same files between two folders. `rsync` flushes
 * nothing and indexes nothing.
 */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { installPackages } from "../../../tools/cluster/host.mjs";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { DEFAULT_COLLECTION, NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { table } from "../table.ts";

const FILES = Number(process.env["BENCH_SMALL_FILES"] ?? 10_000);
const FILE_BYTES = 20_000;
const UPLOADS_AT_ONCE = 8;
const RUN_MS = 1_200_000;

function smallFile(at: number): Buffer {
  const fields = { headers: { "Content-Type": "application/octet-stream" }, body: randomBytes(FILE_BYTES - 500) };
  return warcRecord({ uri: `https://small.example.org/${at}`, block: httpResponse(fields), digest: false });
}

export async function run(): Promise<void> {
  await using dir = await tempDir("bench-small");
  const source = join(dir.path, "files");
  await mkdir(source);
  await using from = await startArchiveNode({ args: ["--trust", "Public"] });
  {
    await using archive = new NodeArchive(from);
    const upload = async (first: number) => {
      for (let at = first; at < FILES; at += UPLOADS_AT_ONCE) {
        const bytes = smallFile(at);
        await writeFile(join(source, `${at}.warc`), bytes);
        const { status } = await archive.upload(bytes);
        if (status !== 201) throw new Error(`upload got status ${status}`);
      }
    };
    await Promise.all(Array.from({ length: UPLOADS_AT_ONCE }, (_, first) => upload(first)));
  }
  const rows = [
    ["copied by a policy", ...(await copied(from))],
    ["rsync -a", ...(await synced(source, `${dir.path}/copy`))],
  ];
  console.log(table([`${FILES} files of ${FILE_BYTES / 1_000} kB`, "s", "files/s", "receiver's CPU s"], rows));
}

async function copied(from: Awaited<ReturnType<typeof startArchiveNode>>) {
  await using to = await startArchiveNode({ metrics: true });
  const command = async (...args: readonly string[]) => {
    const { exitCode, stderr } = await runNodeCommand(...args, "--data", to.dataDir);
    if (exitCode !== 0) throw new Error(stderr);
  };
  await command("peer", "add", from.url, "--node-id", from.nodeId);
  const before = await processorMs(to.pid);
  await command(
    "policy",
    "add",
    "copies",
    "--peer",
    from.nodeId,
    "--collection",
    DEFAULT_COLLECTION,
    "--interval",
    "1h",
  );
  const received = async () => {
    const text = await (await fetch(`${to.metricsUrl}/metrics`)).text();
    return Number(/^archivestream_sync_files_total\{direction="received"\} (\S+)$/m.exec(text)?.[1] ?? 0);
  };
  const startedMs = performance.now();
  await waitUntil("all files", async () => (await received()) >= FILES, { deadlineMs: RUN_MS, everyMs: 50 });
  const seconds = (performance.now() - startedMs) / 1_000;
  return [seconds, FILES / seconds, ((await processorMs(to.pid)) - before) / 1_000];
}

async function synced(source: string, target: string) {
  await installPackages(["rsync"]);
  const startedMs = performance.now();
  await promisify(execFile)("rsync", ["-a", `${source}/`, target], { timeout: RUN_MS });
  const seconds = (performance.now() - startedMs) / 1_000;
  return [seconds, FILES / seconds, "-"];
}
