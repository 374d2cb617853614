/**
 * The container of an archive's pod as a process. A mount namespace gives it the pod's own `/etc`, `/run` and data
 * volume, so the node reads the operator's configuration byte for byte. Needs root.
 */
import { execFileSync } from "node:child_process";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { PORTS } from "@archivestream/node/contract";
import { MOUNTS } from "../../../operator/src/controllers/archive-node/resources/mounts.ts";
import { type ServerProcess, startServer } from "../../testkit/api-server/server-process.ts";
import { type SmallVolume, smallVolume } from "../../testkit/volumes/small-volume.ts";
import type { Pod } from "./pod-files.ts";

const PROGRAM = resolve(import.meta.dirname, "../../../node/bin/archive-node");
const PRELOAD = new URL("pod-preload.mjs", import.meta.url).href;
const ENTER = `mount -t tmpfs none /run && mkdir -p ${MOUNTS.credentials} && mount -t tmpfs none ${dirname(MOUNTS.data)} && mkdir ${MOUNTS.data} && mount --bind "$1" ${MOUNTS.data} && mount --bind "$2" /etc && shift 2 && exec env "$@"`;
const PROBE_MS = 15_000;
const GRACE_MS = 10_000;

/** Outlives a Pod object, as the name and the volume of a StatefulSet's pod do. */
export class PodProcess implements AsyncDisposable {
  readonly address: string;
  readonly volume: SmallVolume;
  /** While true, the process is not started. */
  isDown = false;
  readonly #root: string;
  readonly #written = new Map<string, Buffer>();
  #server: ServerProcess | undefined;
  #aheadMs = 0;

  /** @param root - a folder for the pod's files */
  constructor(root: string, address: string, volumeBytes: number) {
    this.#root = root;
    this.address = address;
    this.volume = smallVolume(volumeBytes);
  }

  get isRunning(): boolean {
    return this.#server !== undefined && this.#server.ended === undefined;
  }

  /** Writes a file of the container if it has changed. */
  async write(path: string, content: Buffer): Promise<void> {
    if (this.#written.get(path)?.equals(content) === true) return;
    const target = join(this.#root, path);
    await mkdir(dirname(target), { recursive: true });
    await writeFile(join(this.#root, "next"), content, { mode: 0o440 });
    await rename(join(this.#root, "next"), target);
    this.#written.set(path, content);
  }

  async start({ metadata: { name }, spec }: Pod): Promise<void> {
    const environment = [
      ...(spec.containers[0].env ?? []).flatMap(({ name, value }) => (value === undefined ? [] : `${name}=${value}`)),
      `ARCHIVE_MEMBER=${name}`,
      `ARCHIVE_POD_IP=${this.address}`,
      `ARCHIVE_TEST_AHEAD_FILE=${join(this.#root, "ahead")}`,
      `NODE_OPTIONS=--import=${PRELOAD}`,
    ];
    const command = [process.execPath, PROGRAM, ...spec.containers[0].command.slice(2)];
    const folders = [this.volume.path, join(this.#root, "etc")];
    const args = ["--mount", "sh", "-c", ENTER, "sh", ...folders, ...environment, ...command];
    this.#aheadMs = 0;
    this.#server = await startServer({ name, program: "unshare", args, logPath: join(this.#root, "log") });
  }

  async stop(): Promise<void> {
    if (this.isRunning) this.signal("SIGCONT");
    await this.#server?.stop(GRACE_MS);
  }

  signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#server?.signal(name);
  }

  isReady(): Promise<boolean> {
    return fetch(`http://${this.address}:${PORTS.metrics}/readyz`, { signal: AbortSignal.timeout(PROBE_MS) }).then(
      async (response) => (await response.text()) !== "" && response.ok,
      () => false,
    );
  }

  /** Lets time pass for the node, which must be ready. */
  async skip(ms: number): Promise<void> {
    if (this.#server === undefined) throw new Error("the pod does not run");
    this.#aheadMs += ms;
    await this.write("ahead", Buffer.from(String(this.#aheadMs)));
    process.kill(this.#server.pid, "SIGUSR2");
  }

  resizeVolume(bytes: number): void {
    execFileSync("mount", ["-o", `remount,size=${bytes}`, this.volume.path]);
  }

  /** Stops the process and empties its volume. It stays down. */
  async loseVolume(): Promise<void> {
    this.isDown = true;
    await this.stop();
    for (const name of await readdir(this.volume.path)) await rm(join(this.volume.path, name), { recursive: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    this.volume[Symbol.dispose]();
  }
}
