/** The subject: a node on a copy of a loaded stock, whose reads and writes are measured. */
import { execFile } from "node:child_process";
import { cp, link, mkdir, readdir, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { PREVIEW_SUFFIX } from "../../../node/src/contract/operation-calls.ts";
import type { OperationInput, OperationName, OperationResult } from "../../../node/src/features/operations.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import type { ArchiveNodeOptions, ArchiveNodeProcess } from "../../testkit/nodes/archive-node-process.ts";
import { sitesListed, startOn, stockFiles } from "./load.ts";
import { type Bytes, bytesOf, difference, NO_BYTES, untilQuiet } from "./meter.ts";
import { profileOption, takeProfile } from "./statement-profile.ts";

const PROBE = new URL("probe.mjs", import.meta.url).href;
/** As in the probe. */
const SKIPS = { round: { signal: "SIGALRM", ms: 90_000 }, day: { signal: "SIGVTALRM", ms: 24 * 3_600_000 } } as const;
/** Longer than the pauses of background work that the probe does not skip. */
const QUIET_MS = 300;
/** A round of background work that reads and writes less has nothing left to do. */
const IDLE_ROUND_BYTES = 2_000_000;
const MAX_ROUNDS = 2_000;

export interface SubjectOptions extends Pick<ArchiveNodeOptions, "launcher" | "program"> {
  readonly isProfiled?: boolean;
}

export class Subject implements AsyncDisposable {
  readonly folder: string;
  /** Its clock is skipped too. */
  partner: Subject | undefined;
  readonly #options: SubjectOptions;
  readonly #results = new Map<string, unknown>();
  #running: { readonly node: ArchiveNodeProcess; readonly api: NodeArchive } | undefined;
  #port: number | undefined;
  #aheadMs: number;
  /** Bytes of the current process that belong to earlier jobs. */
  #counted = NO_BYTES;

  constructor(folder: string, options: SubjectOptions = {}, aheadMs = 0) {
    this.folder = folder;
    this.#options = options;
    this.#aheadMs = aheadMs;
  }

  get node(): ArchiveNodeProcess {
    return this.#parts.node;
  }

  get api(): NodeArchive {
    return this.#parts.api;
  }

  /** How far its clock is ahead. */
  get aheadMs(): number {
    return this.#aheadMs;
  }

  get #parts() {
    if (this.#running === undefined) throw new Error("the node does not run");
    return this.#running;
  }

  /** Stops it first if it runs. @param settings - members of its configuration file */
  async start(settings: object = {}): Promise<void> {
    await this.stop();
    this.#port ??= await freePort();
    const profile = this.#options.isProfiled === true ? profileOption(this.folder) : "";
    const env = { NODE_OPTIONS: `--import=${PROBE}?aheadMs=${this.#aheadMs} ${profile}` };
    const node = await startOn(this.folder, { ...this.#options, env, port: this.#port }, settings);
    const client = nodeClient(node.url, { ca: node.caPem });
    this.#running = { node, api: new NodeArchive({ token: node.token, client }) };
    this.#counted = NO_BYTES;
  }

  async stop(): Promise<void> {
    await this.#running?.api[Symbol.asyncDispose]();
    await this.#running?.node.stop();
    this.#running = undefined;
  }

  async call<N extends OperationName>(name: N, input: OperationInput<N>): Promise<OperationResult<N>> {
    const result = await sendNodeCommand(this.node.dataDir, name, input);
    this.#results.set(name, result);
    return result;
  }

  preview<N extends OperationName>(name: N, input: OperationInput<N>): Promise<unknown> {
    return sendNodeCommand(this.node.dataDir, `${name}${PREVIEW_SUFFIX}` as N, input);
  }

  /** The result of the last call of an operation. */
  last<N extends OperationName>(name: N): OperationResult<N> {
    if (!this.#results.has(name)) throw new Error(`needs the result of ${name}`);
    return this.#results.get(name) as OperationResult<N>;
  }

  /** As an administrator. @throws {Error} for the status of an error */
  async get(path: string): Promise<string> {
    const { status, text } = await this.api.get(path);
    if (status >= 400) throw new Error(`status ${status}`);
    return text;
  }

  /** Waits until the file is searchable and its sites are listed. */
  async add(file: Buffer, collection = DEFAULT_COLLECTION): Promise<void> {
    const { status, text } = await this.api.upload(file, collection);
    if (status !== 201) throw new Error(`an upload got status ${status}: ${text}`);
    await this.api.searchable(sha256Of(file), collection);
    await this.sitesListed(collection);
  }

  sitesListed(collection = DEFAULT_COLLECTION): Promise<void> {
    return sitesListed(this.node.dataDir, collection);
  }

  async skipRounds(count: number): Promise<void> {
    for (let round = 0; round < count; round += 1) await this.skip("round");
  }

  async skip(period: keyof typeof SKIPS): Promise<void> {
    this.#aheadMs += SKIPS[period].ms;
    process.kill(this.node.pid, SKIPS[period].signal);
    await Promise.all([this.partner?.skip(period), untilQuiet(this.node.pid, QUIET_MS)]);
  }

  /** Skips time until the background work has nothing left to do, in this many rounds in a row. */
  async settle(idleRounds = 1): Promise<void> {
    await untilQuiet(this.node.pid, QUIET_MS / 3);
    for (let round = 0, idle = 0; round < MAX_ROUNDS; round += 1) {
      const before = await bytesOf(this.node.pid);
      await this.skip("round");
      const { read, written } = difference(await bytesOf(this.node.pid), before);
      idle = read + written < IDLE_ROUND_BYTES ? idle + 1 : 0;
      if (idle === idleRounds) return;
    }
    throw new Error("the background work does not end");
  }

  /** Begins a measurement, with empty page caches. */
  async reset(): Promise<void> {
    if (this.#running === undefined) return;
    process.kill(this.node.pid, "SIGUSR2");
    await untilQuiet(this.node.pid, 1);
    await takeProfile(this.folder);
    this.#counted = await bytesOf(this.node.pid);
  }

  /** Since `reset`, or since a later start. */
  async bytes(): Promise<Bytes> {
    await untilQuiet(this.node.pid, 40);
    return difference(await bytesOf(this.node.pid), this.#counted);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.partner?.[Symbol.asyncDispose]();
    await this.stop();
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Archive files never change, so they are linked. */
export async function copyStock(stock: string, folder: string): Promise<void> {
  const [from, to] = [stockFiles(stock).data, stockFiles(folder).data];
  await rm(folder, { recursive: true, force: true });
  await cp(from, to, { recursive: true, preserveTimestamps: true, filter: (path) => path !== join(from, "blobs") });
  for (const entry of await readdir(join(from, "blobs"), { recursive: true, withFileTypes: true })) {
    const parent = join(to, relative(from, entry.parentPath));
    await mkdir(parent, { recursive: true });
    if (entry.isFile()) await link(join(entry.parentPath, entry.name), join(parent, entry.name));
  }
}

/** Removes the databases from the kernel's cache, where a copy leaves them outside the node's memory limit. */
export async function evictDatabases(folder: string): Promise<void> {
  const { data } = stockFiles(folder);
  for (const name of (await readdir(data)).filter((one) => one.endsWith(".db"))) {
    const args = [`of=${join(data, name)}`, "oflag=nocache", "conv=notrunc,fdatasync", "count=0"];
    await promisify(execFile)("dd", args);
  }
}
