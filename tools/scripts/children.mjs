/**
 * The child processes of an entry script. When the script is stopped (Ctrl-C, SIGTERM, a closed terminal, its own
 * deadline), they and their descendants are terminated. No dependencies.
 */
import { spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";

/** An option of Node, for a child whose standard input is a pipe. */
export const END_WITH_PARENT = `--require=${fileURLToPath(new URL("end-with-parent.cjs", import.meta.url))}`;

/** Grace period for programs that save state on exit. */
const GRACE_MS = 15_000;
const CHECK_INTERVAL_MS = 50;
/** One Ctrl-C can arrive twice: from the terminal, and forwarded by npm. */
const SAME_SIGNAL_MS = 1_000;

const running = new Set();
let isManaged = false;
let isStopping = false;

/**
 * Like `spawn`. Under a script that called `endChildrenOnSignals`, the program leads a process group of its own: Ctrl-C then
 * reaches this script alone, which ends the whole group.
 */
export function startChild(program, args, options) {
  if (isStopping) throw new Error(`${program} was not started: this script is exiting`);
  const child = spawn(program, args, { ...options, detached: isManaged });
  running.add(child);
  const forget = () => running.delete(child);
  child.once("exit", forget).once("error", forget);
  return child;
}

/** Sends a signal to a program and, where it leads a group, to all in that. */
export function signalChild(child, signal) {
  try {
    if (isManaged) process.kill(-child.pid, signal);
    else child.kill(signal);
  } catch {
    // it has just exited
  }
}

/** True once `endChildren` was called: later failures are caused by it. */
export const areChildrenEnding = () => isStopping;

/** Whether the program, or another of the group that it led, still runs. */
function isAlive(child) {
  try {
    process.kill(isManaged ? -child.pid : child.pid, 0);
    return true;
  } catch {
    return false;
  }
}

/**
 * Terminates every program with its group: SIGTERM, then SIGKILL after `GRACE_MS`. No program starts afterwards. A
 * group can outlive its leader: debootstrap still unmounts what it had mounted.
 */
export async function endChildren() {
  isStopping = true;
  const ending = [...running];
  for (const child of ending) signalChild(child, "SIGTERM");
  const deadline = performance.now() + GRACE_MS;
  while (ending.some(isAlive)) {
    if (performance.now() > deadline) {
      for (const child of ending) signalChild(child, "SIGKILL");
      return;
    }
    await delay(CHECK_INTERVAL_MS);
  }
}

/** From now on a signal ends all programs, then this process, by `leave(signal)`; a second one does not wait for them. */
export function endChildrenOnSignals(leave) {
  isManaged = true;
  let firstMs;
  const onSignal = (signal) => {
    if (firstMs === undefined) endChildren().then(() => leave(signal));
    firstMs ??= performance.now();
    if (performance.now() - firstMs > SAME_SIGNAL_MS) for (const child of running) signalChild(child, "SIGKILL");
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, onSignal);
}
