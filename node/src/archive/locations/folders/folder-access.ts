/**
 * The way to the folders of sources and buckets, from any thread. They must never be used with `node:fs/promises`: the
 * whole process shares its four threads, and a file server that hangs would block them all.
 *
 * Workers pass their calls to the main thread, because a worker cannot end while a thread that it started is blocked.
 */
import { randomUUID } from "node:crypto";
import {
  getEnvironmentData,
  isMainThread,
  MessageChannel,
  type MessagePort,
  postMessageToThread,
  setEnvironmentData,
} from "node:worker_threads";
import { perThread } from "../../../platform/threads/this-thread.ts";
import { FolderGate } from "./folder-gate.ts";
import { FolderThreads } from "./folder-threads.ts";
import {
  type CallName,
  type FolderCall,
  failureOf,
  type InputOf,
  type Outcome,
  type ResultOf,
  unwrap,
} from "./system-calls.ts";

const RELAY = "archive-node/folder-relay";
const MAIN_THREAD = 0;
const EXIT_CHECK_MS = 500;

/** One for the process, because blocked threads outlive a node that is created again. */
export const folderGate = perThread(() => new FolderGate());
const threads = perThread(() => new FolderThreads());
/** A second relay with this id would close each file descriptor twice, even if it has been reused. */
const ownRelayId = perThread(startRelay);
let send: ((call: FolderCall) => Promise<Outcome>) | undefined;

/** @throws {SourceError} `UNREACHABLE` if the folder does not respond; the system's error */
export async function callFolder<N extends CallName>(name: N, input: InputOf<N>): Promise<ResultOf<N>> {
  send ??= isMainThread || getEnvironmentData(RELAY) === undefined ? runHere : connectToMainThread();
  return unwrap(await send({ name, input } as FolderCall)) as ResultOf<N>;
}

/** Call before starting workers that read folders. */
export function relayFolderCalls(): void {
  if (isMainThread) setEnvironmentData(RELAY, ownRelayId());
}

/** @returns an id that distinguishes this relay from those of other copies of this module */
function startRelay(): string {
  const relayId = randomUUID();
  process.on("workerMessage", (message: { readonly relayId: unknown; readonly port: MessagePort }) => {
    if (message.relayId === relayId) relay(message.port);
  });
  // Node waits for all threads when it exits. Replacing the program ends them, and keeps the exit code.
  process.on("exit", (code) => {
    if (folderGate().hasBlockedThreads) process.execve?.(process.execPath, ["node", "-e", `process.exit(${code})`], {});
  });
  return relayId;
}

/** Call when the node has stopped. The thread of a listing that hangs would keep the process running. */
export function exitDespiteHangingFolders(): void {
  setInterval(() => folderGate().hasBlockedThreads && process.exit(), EXIT_CHECK_MS).unref();
}

/** For the node's status. */
export function hangingFoldersNote(): string | undefined {
  const { hanging } = folderGate();
  return hanging.length === 0 ? undefined : `no response from ${hanging.join(", ")}: check the file server`;
}

const KINDS: Partial<Record<CallName, "listing" | "cleanup">> = {
  list: "listing",
  listKeys: "listing",
  close: "cleanup",
};

function runHere(call: FolderCall): Promise<Outcome> {
  const { root, path } = call.input;
  let progress = 0;
  const start = () =>
    threads().run(call, () => {
      progress = 1;
    });
  const discard = (outcome: Outcome) => close(fileOpenedBy(call, outcome));
  const kind = KINDS[call.name] ?? "read";
  return folderGate()
    .run({ root, path, kind, start, discard, progress: () => progress })
    .catch(failureOf);
}

function fileOpenedBy({ name, input }: FolderCall, outcome: Outcome): InputOf<"close"> | undefined {
  return name === "open" && "value" in outcome ? { ...input, fd: (outcome.value as ResultOf<"open">).fd } : undefined;
}

function close(file: InputOf<"close"> | undefined): void {
  if (file !== undefined) void runHere({ name: "close", input: file });
}

/** Runs the calls of one worker, and closes the files that it leaves open. */
function relay(port: MessagePort): void {
  const openFiles = new Map<number, InputOf<"close">>();
  let pending = 0;
  let hasEnded = false;
  const cleanUp = (): void => {
    if (hasEnded && pending === 0) for (const file of openFiles.values()) close(file);
  };
  const answer = async (id: number, call: FolderCall): Promise<void> => {
    if (call.name === "close") openFiles.delete(call.input.fd);
    pending += 1;
    const outcome = await runHere(call);
    pending -= 1;
    const file = fileOpenedBy(call, outcome);
    if (file !== undefined) openFiles.set(file.fd, file);
    port.postMessage([id, outcome]);
    cleanUp();
  };
  port.on("message", ([id, call]: [number, FolderCall]) => void answer(id, call));
  port.on("close", () => {
    hasEnded = true;
    cleanUp();
  });
  port.unref();
}

function connectToMainThread(): (call: FolderCall) => Promise<Outcome> {
  const { port1: port, port2: remote } = new MessageChannel();
  const connected = postMessageToThread(MAIN_THREAD, { relayId: getEnvironmentData(RELAY), port: remote }, [remote]);
  const waiting = new Map<number, (outcome: Outcome) => void>();
  let lastId = 0;
  port.on("message", ([id, outcome]: [number, Outcome]) => {
    waiting.get(id)?.(outcome);
    waiting.delete(id);
    if (waiting.size === 0) port.unref();
  });
  return async (call) => {
    await connected;
    lastId += 1;
    port.postMessage([lastId, call]);
    // Closing has no time limit, and must not keep the worker running.
    if (call.name === "close") return { value: undefined };
    port.ref();
    return new Promise((resolve) => waiting.set(lastId, resolve));
  };
}
