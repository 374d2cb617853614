/**
 * Preloaded into a process whose standard input is a pipe from its parent. If the parent is killed, the process is too, so that it
 * does not use files that the next run needs.
 */
if (require("node:worker_threads").isMainThread) {
  process.stdin.once("close", () => process.kill(process.pid, "SIGKILL"));
  process.stdin.resume().unref();
}
