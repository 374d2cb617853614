/** Forwards a port on loopback to the web port of an archive's primary, for as long as this process needs it. */
import { type ChildProcess, spawn } from "node:child_process";
import { PORTS } from "@archivestream/node/contract";
import { type Cluster, type KubeObject, NO_KUBECTL, UserError } from "./cluster.ts";
import { primaryPod } from "./promote.ts";

const START_MS = 30_000;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;
const running = new Set<ChildProcess>();

export class PortForward {
  readonly #cluster: Cluster;
  readonly #archive: KubeObject;
  #child: ChildProcess | undefined;
  #origin: Promise<string> | undefined;

  constructor(cluster: Cluster, archive: KubeObject) {
    this.#cluster = cluster;
    this.#archive = archive;
  }

  /**
   * Ask before each request. kubectl ends when it loses the pod, and any program could then take over its port.
   *
   * @throws {UserError}
   */
  origin(): Promise<string> {
    this.#origin ??= this.#open();
    return this.#origin;
  }

  close(): void {
    if (this.#child !== undefined) stop(this.#child);
  }

  #open(): Promise<string> {
    const args = ["port-forward", "--address=127.0.0.1", `pod/${primaryPod(this.#archive)}`, `:${PORTS.web}`];
    // In its own process group, because a command still needs it after Ctrl-C, for example to stop its crawl.
    const child = spawn("kubectl", [...this.#cluster.options, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
      windowsHide: true,
    });
    this.#child = child;
    watch(child);
    child.once("exit", () => {
      this.#origin = undefined;
    });
    let [out, errors] = ["", ""];
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      errors += chunk;
    });
    const deadline = setTimeout(() => stop(child), START_MS);
    return new Promise<string>((resolve, reject) => {
      child.once("error", () => reject(new UserError(NO_KUBECTL)));
      child.once("close", () => reject(unreachable(this.#archive, errors.trim() || "no port was forwarded in time")));
      child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
        out = out.slice(-100) + chunk;
        const [, address] = /Forwarding from (127\.0\.0\.1:\d+) /.exec(out) ?? [];
        if (address !== undefined) resolve(`http://${address}`);
      });
    }).finally(() => clearTimeout(deadline));
  }
}

export function unreachable(archive: KubeObject, reason: string): UserError {
  if (/\bforbidden\b/i.test(reason)) return new UserError(reason, { code: "forbidden" });
  const advice = `kubectl archive why ${archive.metadata.name} shows the cause`;
  return new UserError(`pod ${primaryPod(archive)} cannot be reached: ${reason}; ${advice}`, { code: "unreachable" });
}

function watch(child: ChildProcess): void {
  if (!process.listeners("exit").includes(stopAll)) {
    process.on("exit", stopAll);
    for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  }
  running.add(child);
  child.once("exit", () => running.delete(child));
}

function onSignal(signal: NodeJS.Signals): void {
  // The command handles it, and closes its forward when it has ended.
  if (process.listenerCount(signal) > 1) return;
  stopAll();
  process.off(signal, onSignal).kill(process.pid, signal);
}

function stopAll(): void {
  for (const child of running) stop(child);
}

/** Ends its whole group, because `kubectl` may be a wrapper script. Windows has no groups. */
function stop(child: ChildProcess): void {
  if (!running.delete(child) || child.pid === undefined) return;
  try {
    process.kill(-child.pid, "SIGKILL");
  } catch {
    child.kill("SIGKILL");
  }
}
