/** The ways in which the bench `sync` copies files across the link. Each is timed until the copies are durable. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { output } from "../../../tools/scripts/command.mjs";
import { addPeer, peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { FAR_ADDRESS } from "../../testkit/networks/lossy-link.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { peakResidentBytes, processorMs } from "../processes.ts";
import { digestsIn } from "./files.ts";

export const KINDS = ["policy", "mirror", "group"] as const;
export type Kind = (typeof KINDS)[number];

const SLOWLY = { deadlineMs: 600_000, everyMs: 100 };
const GROUP = { name: "bench", space: 2 ** 32, approveAll: true };

export interface FarNode extends ArchiveNodeProcess {
  /** Calls to it cross the link. */
  readonly farUrl: string;
}

export interface Copy {
  readonly seconds: number;
  readonly digests: string;
}

export interface NodeCopy extends Copy {
  readonly firstFileSeconds: number;
  readonly senderCpuSeconds: number;
  readonly receiverCpuSeconds: number;
  readonly receiverPeakBytes: number;
  /** Lines in the receiver's log. */
  readonly warnings: readonly string[];
}

export async function startFarNode(): Promise<FarNode> {
  const port = await freePort();
  const farUrl = `https://${FAR_ADDRESS}:${port}`;
  const args = ["--advertise", farUrl, "--allow-net", `${FAR_ADDRESS}/32`];
  return { ...(await startArchiveNode({ host: "0.0.0.0", port, args, metrics: true, readyMs: 600_000 })), farUrl };
}

/** From a daemon, without encryption. */
export async function copyByRsync(source: string): Promise<Copy> {
  await using folder = await tempDir("bench-rsync");
  const [config, copy] = [join(folder.path, "rsyncd.conf"), join(folder.path, "copy")];
  const port = await freePort();
  const settings = ["uid = 0", "gid = 0", "use chroot = no", "reverse lookup = no", "log file = /dev/null"];
  await writeFile(config, [...settings, "[files]", `path = ${source}`, ""].join("\n"));
  const daemon = spawn("rsync", ["--daemon", "--no-detach", `--config=${config}`, `--port=${port}`], {
    stdio: "ignore",
  });
  const ended = once(daemon, "exit");
  try {
    await waitUntil("rsync's daemon", () => output("rsync", [`rsync://127.0.0.1:${port}/`]), SLOWLY);
    const beganMs = performance.now();
    await output("rsync", ["--archive", "--fsync", `rsync://${FAR_ADDRESS}:${port}/files/`, copy]);
    return { seconds: (performance.now() - beganMs) / 1_000, digests: await digestsIn(copy) };
  } finally {
    daemon.kill();
    await ended;
  }
}

/** A new node that knows the owner copies its files. The time runs from the command until the last file is committed. */
export async function copyByNode(kind: Kind, owner: FarNode, files: number): Promise<NodeCopy> {
  await using holder = await startFarNode();
  await (kind === "group" ? formGroup(owner, holder) : becomePeers(owner, holder));
  const cpuMs = () => Promise.all([processorMs(owner.pid), processorMs(holder.pid)]);
  const [before, logged] = [await cpuMs(), holder.log().length];
  const beganMs = performance.now();
  const secondsUntil = async (count: number): Promise<number> => {
    // Polling the metrics all the time would cost the node more than the copies do.
    const isReached = async () => (await journaledFiles(holder)) >= count && (await committedFiles(holder)) >= count;
    await waitUntil(`${count} files`, isReached, SLOWLY);
    return (performance.now() - beganMs) / 1_000;
  };
  await beginCopy(kind, owner, holder);
  const firstFileSeconds = await secondsUntil(1);
  const seconds = await secondsUntil(files);
  const after = await cpuMs();
  const lines = holder.log().slice(logged).split("\n");
  return {
    seconds,
    firstFileSeconds,
    senderCpuSeconds: (after[0] - before[0]) / 1_000,
    receiverCpuSeconds: (after[1] - before[1]) / 1_000,
    receiverPeakBytes: await peakResidentBytes(holder.pid),
    warnings: lines.filter((line) => /^\{"level":"(warn|error)"/.test(line)),
    digests: await digestsIn(join(holder.dataDir, "blobs")),
  };
}

function beginCopy(kind: Kind, owner: FarNode, holder: FarNode): Promise<unknown> {
  const peer = owner.nodeId;
  switch (kind) {
    case "policy":
      return sendNodeCommand(holder.dataDir, "policy-add", { name: "copy", peers: [peer], intervalSeconds: 3_600 });
    case "mirror":
      return sendNodeCommand(holder.dataDir, "mirror-add", { name: "copy", peer, collection: DEFAULT_COLLECTION });
    case "group": {
      const fields = { group: GROUP.name, minCopies: "2" };
      return sendNodeCommand(owner.dataDir, "collection-set", { name: DEFAULT_COLLECTION, fields });
    }
  }
}

async function becomePeers(owner: FarNode, holder: FarNode): Promise<void> {
  await addPeer(owner, { url: holder.farUrl, nodeId: holder.nodeId });
  await addPeer(holder, { url: owner.farUrl, nodeId: owner.nodeId });
  await waitUntil("a session", async () => (await peersOf(holder)).some(({ state }) => state === "alive"), SLOWLY);
}

async function formGroup(owner: FarNode, holder: FarNode): Promise<void> {
  await sendNodeCommand(owner.dataDir, "group-create", GROUP);
  const { text: invitation } = await sendNodeCommand(owner.dataDir, "group-invite", { name: GROUP.name });
  await sendNodeCommand(holder.dataDir, "group-join", { ...GROUP, invitation });
  for (const [at, { nodeId }] of [
    [owner, holder],
    [holder, owner],
  ] as const) {
    const isReady = async (): Promise<boolean> => {
      const { members } = await sendNodeCommand(at.dataDir, "group-show", { name: GROUP.name });
      return members.some((one) => one.nodeId === nodeId && one.isApproved && one.health === "connected");
    };
    await waitUntil("the other member", isReady, SLOWLY);
  }
}

/** At least the number of files in the journal, which may not be flushed yet. */
async function journaledFiles({ dataDir }: FarNode): Promise<number> {
  return (await readFile(dataFiles(dataDir).journal, "latin1")).split('"hash":').length - 1;
}

async function committedFiles({ metricsUrl }: FarNode): Promise<number> {
  const text = await (await fetch(`${metricsUrl}/metrics`)).text();
  return Number(/^archivestream_sync_files_total\{direction="received"\} (\S+)$/m.exec(text)?.[1] ?? 0);
}
