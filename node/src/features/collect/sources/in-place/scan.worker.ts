/** The thread of one scan. A million files, or a network volume that hangs, must not block the node. */
import { storageErrorOf } from "../../../../archive/storage/errors.ts";
import { threadMain } from "../../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../../platform/threads/worker-calls.ts";
import { type ScanCalls, scan } from "./scan.ts";

export const main = await threadMain(() => {
  handleCalls((): ScanCalls => ({ scan }), {
    name: "source listing",
    errorOf: (error) => storageErrorOf(error, "in-place.db"),
  });
});
