/** One archive of the consortium, with its folder, and what its operator or its hardware can do to it. */
import { existsSync } from "node:fs";
import { cp, open, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, type Dispatcher, interceptors, request } from "undici";
import type { CopyMap } from "../../../node/src/contract/reports/copy-map.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { isSimulated } from "../../testkit/simulation/core/simulation.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Audience } from "./model.ts";
import type { Access, Collection } from "./steps.ts";

export interface Reply {
  readonly status: number;
  /** Absent: the response was cut off. */
  readonly body?: Buffer;
  /** Why there was no response, in which case the status is 0. */
  readonly failure?: string;
}

interface Request {
  readonly method?: string;
  readonly body?: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
}

interface BackupSettings {
  readonly backup?: { readonly destination: string } | undefined;
  readonly restoreFrom?: string | undefined;
  readonly restoreBackup?: string | undefined;
}

export type OnDisk = "intact" | "damaged" | "absent";

/** Options for copying a data folder. */
export const WITHOUT_SOCKETS = { recursive: true, filter: (path: string) => !path.endsWith(".sock") };

const LOG_CHARS = 2_000;
/** Where a member listens, and which learnt addresses it may call. Among the archives, those would bypass the partitions. */
const HOSTS = {
  archive: { host: "127.0.0.1", allowed: "127.0.0.2" },
  newcomer: { host: "127.0.0.2", allowed: "127.0.0.1" },
  grouped: { host: "127.0.0.1", allowed: "127.0.0.1" },
} as const;

const newClient = (): Dispatcher => new Agent().compose(interceptors.redirect({ maxRedirections: 20 }));

export class Member {
  readonly dataDir: string;
  /** Has the keys and the access token, which outlive the volumes. */
  readonly identityDir: string;
  readonly port: number;
  readonly #folder: string;
  readonly #declared: readonly object[];
  readonly #side: keyof typeof HOSTS;
  #node: ArchiveNodeProcess | undefined;
  #person: LoggedIn | undefined;
  #client = newClient();
  #newsAccess: Access = "Public";
  nodeId = "";
  /** The present one and all former ones. */
  readonly nodeIds = new Set<string>();
  clockOffsetMs = 0;
  /** When it last changed its key, epoch milliseconds by its own clock. */
  rotatedMs = 0;
  /** The number of promotions. */
  term = 0;
  /** For the configuration file of the next start. */
  settings: BackupSettings = {};
  /** Of all its processes that have ended. */
  #formerLog = "";

  /** @param declared - collections of its configuration file, besides `news` */
  constructor(folder: string, port: number, declared: readonly object[], side: keyof typeof HOSTS = "archive") {
    this.#side = side;
    this.#declared = declared;
    this.#folder = folder;
    this.dataDir = join(folder, "data");
    this.identityDir = join(folder, "identity");
    this.port = port;
  }

  get isRunning(): boolean {
    return this.#node !== undefined;
  }

  get log(): string {
    return this.#formerLog + (this.#node?.log() ?? "");
  }

  /** Starts the node unless it runs. */
  async start(): Promise<ArchiveNodeProcess> {
    if (this.#node !== undefined) return this.#node;
    const [shared, keys] = [this.identityDir, join(this.identityDir, "keys")];
    await ensureLocalIdentity({ keys, accessTokenFile: join(shared, "token") }, new Date());
    const { host, allowed } = HOSTS[this.#side];
    const config = {
      schemaVersion: 1,
      name: "member",
      dataDir: this.dataDir,
      capabilities: ["store", "search", "index"],
      collections: [{ name: "news", access: this.#newsAccess, embargoSeconds: 0, exclude: [] }, ...this.#declared],
      listen: { federation: `${host}:${this.port}` },
      limits: { uploadBytes: 2 ** 30, concurrentUploads: 4, reserveBytes: 2 ** 20 },
      logLevel: "info",
      primary: { name: `member-${this.term}`, url: `https://${host}:${this.port}`, term: this.term, replicas: [] },
      files: { keys, access: shared, trust: shared, federation: shared },
      ...this.settings,
    };
    await writeFile(this.#configFile, JSON.stringify(config));
    const args = ["--config", this.#configFile, "--allow-net", `${allowed}/32`];
    const env = { ARCHIVE_MEMBER: config.primary.name };
    this.#node = await startArchiveNode({ dataDir: this.dataDir, host, port: this.port, web: true, args, env });
    this.nodeId = this.#node.nodeId;
    this.nodeIds.add(this.nodeId);
    return this.#node;
  }

  /** On an empty volume, with the name that the next primary has. */
  startReplica(): Promise<ArchiveNodeProcess> {
    const env = { ARCHIVE_MEMBER: `member-${this.term + 1}` };
    return startArchiveNode({ dataDir: join(this.#folder, "replica"), args: ["--config", this.#configFile], env });
  }

  async kill(): Promise<void> {
    await this.#node?.kill();
    this.#formerLog = this.log;
    this.#node = undefined;
    this.#person = undefined;
    this.#client = newClient();
  }

  async call(audience: Audience, path: string, options: Request = {}): Promise<Reply> {
    const { webUrl, token } = await this.start();
    const authorization = audience === "staff" && { authorization: `Bearer ${token}` };
    // A real node that was suspended or busy closes an idle connection without reading the request that has just arrived on it.
    const reset = !isSimulated();
    const headers = { ...options.headers, ...authorization };
    try {
      const response = await request(`${webUrl}${path}`, { ...options, headers, dispatcher: this.#client, reset });
      const body = await response.body.arrayBuffer().catch(() => undefined);
      return { status: response.statusCode, ...(body && { body: Buffer.from(body) }) };
    } catch (error) {
      const cause = error instanceof Error ? (error.cause ?? error) : error;
      return { status: 0, failure: `${String(cause)}; the log ends with\n${this.log.slice(-LOG_CHARS)}` };
    }
  }

  async json<T>(audience: Audience, path: string): Promise<T> {
    const { status, body, failure } = await this.call(audience, path);
    if (status !== 200) throw new Error(`GET ${path} returned ${status}: ${failure ?? String(body)}`);
    return JSON.parse(String(body)) as T;
  }

  /** Presses "Verify now" if the archive has the collection, and waits for its own result. */
  async verify(collection: string): Promise<void> {
    const path = `/api/v1/collections/${collection}/copies`;
    const { status, body, failure } = await this.call("staff", `${path}/verification`, { method: "POST" });
    if (status === 404) return;
    if (status !== 202)
      throw new Error(`the verification of ${collection} returned ${status}: ${failure ?? String(body)}`);
    const isDone = async () => {
      const run = (await this.json<CopyMap>("staff", path)).holders[0]?.verification;
      // A peer may have requested the next run already.
      return run?.state === "done" || run?.startsAt !== undefined;
    };
    await waitUntil(`the verification of ${collection}`, isDone, { deadlineMs: 120_000, everyMs: 250 });
  }

  /** Until the archive learns of the peer's new key, it lists a block of that key as another peer. */
  async approve({ nodeIds }: Member): Promise<void> {
    const [entry, ...blocks] = (await peersOf(await this.start())).filter((row) => nodeIds.has(row.node_id));
    for (const { node_id: nodeId } of blocks) await sendNodeCommand(this.dataDir, "peer-unblock", { nodeId });
    await sendNodeCommand(this.dataDir, "peer-approve", { nodeId: entry?.node_id ?? "" });
  }

  /** A logged-in administrator. */
  async person(): Promise<LoggedIn> {
    this.#person ??= await logIn(await this.start());
    return this.#person;
  }

  /** A session can expire when the clock is set. */
  forgetLogin(): void {
    this.#person = undefined;
  }

  /** `own` is created or changed in the browser, `news` in the configuration file. */
  async setAccess(collection: Collection, access: Access): Promise<void> {
    if (collection === "news") {
      this.#newsAccess = access;
      await this.kill();
      await this.start();
      return;
    }
    const status = await (await this.person()).send("/collection", "/collection", { name: "own", access, do: "save" });
    if (status !== 303) throw new Error(`the settings form returned ${status}`);
  }

  /** Copies the folder while the process is suspended, as a snapshot of its volume would. */
  async snapshot(): Promise<void> {
    const pid = this.#node?.pid;
    await rm(this.#snapshot, { recursive: true, force: true });
    if (pid !== undefined) process.kill(pid, "SIGSTOP");
    try {
      await cp(this.dataDir, this.#snapshot, WITHOUT_SOCKETS);
    } finally {
      if (pid !== undefined) process.kill(pid, "SIGCONT");
    }
  }

  async rollBack(): Promise<void> {
    await this.kill();
    await rm(this.dataDir, { recursive: true });
    await cp(this.#snapshot, this.dataDir, { recursive: true });
  }

  pathOf({ sha256 }: Pick<SampleFile, "sha256">): string {
    return join(this.dataDir, "blobs", "sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256);
  }

  async onDisk(file: Pick<SampleFile, "sha256">): Promise<OnDisk> {
    if (!existsSync(this.pathOf(file))) return "absent";
    return sha256Of(await readFile(this.pathOf(file))) === file.sha256 ? "intact" : "damaged";
  }

  get #configFile(): string {
    return join(this.#folder, "config.json");
  }

  get #snapshot(): string {
    return join(this.#folder, "snapshot");
  }
}

/** Does nothing if the archive has no copy. */
export async function harm(path: string, step: { readonly kind: string; readonly position?: number }): Promise<void> {
  if (!existsSync(path)) return;
  if (step.kind === "delete") return rm(path);
  await using file = await open(path, "r+");
  const { size } = await file.stat();
  if (step.position === undefined) return await truncate(path, Math.floor(size / 2));
  const position = Math.floor(step.position * size);
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, position);
  await file.write(Uint8Array.of((buffer[0] ?? 0) ^ 0xff), 0, 1, position);
}
