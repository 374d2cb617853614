/** A thread that makes one system call at a time. Its first message says that it is ready. */

import { threadMain } from "../../../platform/threads/this-thread.ts";
import { type FolderCall, perform } from "./system-calls.ts";

export const main = await threadMain((_data, port) => {
  port.on("message", (call: FolderCall) => port.postMessage(perform(call)));
  port.postMessage({ value: undefined });
});
