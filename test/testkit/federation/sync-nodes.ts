/** Real nodes that sync files with each other. Each keeps its folder and port across restarts. */
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import type { PolicyRow } from "../../../node/src/features/federate/sync-policies/policy-rows.ts";
import type { OperationInput, OperationName, OperationResult } from "../../../node/src/features/operations.ts";
import { runCommandInProcess } from "../clients/node-command.ts";
import { addPeer, sendNodeCommand } from "../clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive, type SampleFile } from "../clients/uploads.ts";
import { freePort } from "../free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../nodes/archive-node-process.ts";
import { startTestNode } from "../nodes/node-in-process.ts";
import type { TestNode } from "../nodes/test-node.ts";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";

export const SYNC_TIMEOUT_MS = 120_000;

type Environment = Readonly<Record<string, string>>;

const ended: (() => Promise<unknown>)[] = [];

/** Stops everything that was started, in reverse order. */
export async function stopNodes(): Promise<void> {
  for (const end of ended.splice(0).reverse()) await end();
}

/** A node that keeps its folder and port across restarts. */
export class SyncNode {
  readonly dataDir: string;
  /** Another `archive-node` for the next start of a node that has a process. */
  program: string | undefined;
  /** Replaces `ARCHIVE_MEMBER` for a node in the test's process. */
  memberName: string | undefined;
  readonly #port: number;
  readonly #args: readonly string[];
  readonly #env: Environment | undefined;
  #process: ArchiveNodeProcess | undefined;
  #node: TestNode | undefined;

  /** @param env - if given, the node runs in a process of its own, which can be killed */
  constructor(dataDir: string, port: number, args: readonly string[], env?: Environment) {
    this.dataDir = dataDir;
    this.#port = port;
    this.#args = args;
    this.#env = env;
  }

  get node(): TestNode {
    if (this.#node === undefined) throw new Error("the node does not run");
    return this.#node;
  }

  get process(): ArchiveNodeProcess {
    if (this.#process === undefined) throw new Error("the node has no process: use startSyncProcess or killable");
    return this.#process;
  }

  async start(more: { readonly web?: boolean } = {}): Promise<TestNode> {
    const options = { dataDir: this.dataDir, port: this.#port, metrics: true, args: this.#args, ...more };
    const env = this.#env;
    if (env !== undefined)
      this.#process = await startArchiveNode({ ...options, env, ...(this.program && { program: this.program }) });
    this.#node = this.#process ?? (await startTestNode(options, this.memberName));
    return this.#node;
  }

  async kill(): Promise<void> {
    await this.process.kill();
    this.#node = undefined;
  }

  async end(): Promise<void> {
    await this.#node?.stop();
  }

  /** A metric's current value, by its name and labels as in the Prometheus text. @throws {Error} it does not exist */
  async metric(series: string): Promise<number> {
    const text = await (await fetch(`${this.node.metricsUrl}/metrics`)).text();
    const line = text.split("\n").find((one) => one.startsWith(`${series} `));
    if (line === undefined) throw new Error(`no metric ${series}`);
    return Number(line.slice(series.length + 1));
  }

  /** The stored bytes of the file with this hash. */
  storedFile(hash: string): Promise<Buffer> {
    return readFile(join(this.dataDir, "blobs", "sha256", hash.slice(0, 2), hash.slice(2, 4), hash));
  }

  /** Bytes received from peers since it started. */
  receivedBytes(): Promise<number> {
    return this.metric('archivestream_sync_bytes_total{direction="received"}');
  }

  /** Runs the command through the control socket, without starting a process. */
  ask<C extends OperationName>(name: C, params: OperationInput<C>): Promise<OperationResult<C>> {
    return sendNodeCommand(this.dataDir, name, params);
  }

  /** @param url - address of the other node, or of a proxy in front of it */
  addPeer({ node }: SyncNode, url = node.url): Promise<void> {
    return addPeer(this, { url, nodeId: node.nodeId });
  }

  async command(...args: readonly string[]): Promise<void> {
    const { exitCode, stderr } = await runCommandInProcess(...args, "--data", this.dataDir);
    if (exitCode !== 0) throw new Error(`${args.join(" ")}: ${stderr}`);
  }
}

/** Starts a node in a process of its own. The test kills it, or `stopNodes` stops it. */
export const startSyncProcess = (args: readonly string[] = []): Promise<SyncNode> => startSyncNode(args, {});

/** Starts a node, in the test's process unless it has an environment. `stopNodes` stops it. */
export async function startSyncNode(
  args: readonly string[] = [],
  env?: Environment,
  beforeStart?: (node: SyncNode) => void,
): Promise<SyncNode> {
  const dir = await tempDir("federation-sync");
  const made = new SyncNode(dir.path, await freePort(), args, env);
  ended.push(() => dir.remove());
  beforeStart?.(made);
  await made.start();
  ended.push(() => made.end());
  return made;
}

/**
 * Two private nodes that added each other, each in a process of its own.
 *
 * @param wayToFirst - the address at which the second reaches the first, such as a proxy; default: its own
 */
export async function startNodePair(wayToFirst: (a: SyncNode) => string = (a) => a.node.url) {
  const a = await startSyncProcess();
  const b = await startSyncProcess();
  await a.addPeer(b);
  await b.addPeer(a, wayToFirst(a));
  return { a, b };
}

export async function upload(at: SyncNode, file: SampleFile, name: string): Promise<void> {
  await using archive = new NodeArchive(at.node);
  const { status } = await archive.upload(file.bytes, DEFAULT_COLLECTION, `?filename=${name}`);
  if (status !== 201) throw new Error(`the upload of ${name} was answered with ${status}`);
}

export const untilCopied = (b: SyncNode, count: number, deadlineMs = SYNC_TIMEOUT_MS) =>
  untilPolicy(b, `${count} files held`, (row) => row.held === count, deadlineMs);

/** Waits until a policy's status meets the condition. @throws {Error} with the last status and the end of the node's log */
export async function untilPolicy(
  b: SyncNode,
  what: string,
  fits: (row: PolicyRow) => boolean,
  deadlineMs = SYNC_TIMEOUT_MS,
): Promise<PolicyRow> {
  let seen: readonly PolicyRow[] = [];
  const look = async () => {
    seen = await b.ask("policy-list", {});
    return seen.find(fits);
  };
  return waitUntil(what, look, { deadlineMs }).catch((error: unknown) => {
    throw new Error(`${JSON.stringify(seen)}\n${b.node.log().slice(-3_000)}`, { cause: error });
  });
}

export function partSize(b: SyncNode, hash: string): Promise<number> {
  return stat(join(b.dataDir, "transfers", `${hash}.part`)).then(
    ({ size }) => size,
    () => 0,
  );
}

/** Waits until more than the given number of bytes of a file have arrived, or all of it. */
export async function untilReceived(b: SyncNode, hash: string, bytes: number): Promise<number> {
  return waitUntil("the transfer", async () => (await partSize(b, hash)) || undefined, {
    deadlineMs: SYNC_TIMEOUT_MS,
    everyMs: 2,
  }).then(() =>
    waitUntil(
      "its middle",
      async () => {
        const size = await partSize(b, hash);
        return size >= bytes || size === 0 ? Math.max(size, 1) : undefined;
      },
      { deadlineMs: SYNC_TIMEOUT_MS, everyMs: 2 },
    ),
  );
}
