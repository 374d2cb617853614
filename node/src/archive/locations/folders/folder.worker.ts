/** A thread that makes one system call at a time. Its first message says that it is ready. */
import { parentPort } from "node:worker_threads";
import { type FolderCall, perform } from "./system-calls.ts";

parentPort?.on("message", (call: FolderCall) => parentPort?.postMessage(perform(call)));
parentPort?.postMessage({ value: undefined });
