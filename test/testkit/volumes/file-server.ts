/** A real FUSE mount whose server can be paused, like a file server that hangs. It needs root and `bindfs`. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rmdir } from "node:fs/promises";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";

export interface FileServer extends AsyncDisposable {
  /** The mount point. The test must not use it while the server is paused. */
  readonly path: string;
  /** Until the result is disposed of. */
  readonly pause: () => Disposable;
}

/** @param folder - what it serves, without caches */
export async function fileServer(folder: string, mode: "ro" | "rw" = "ro"): Promise<FileServer> {
  const { path } = await tempDir("file-server");
  const bindfs = ["bindfs", "-f", "-o", `${mode},attr_timeout=0,entry_timeout=0`, folder, path];
  // A paused server must not outlive a test that is killed.
  const server = spawn("setpriv", ["--pdeathsig", "KILL", ...bindfs], { stdio: ["ignore", "ignore", "inherit"] });
  const exited = once(server, "exit");
  const isMounted = async () => (await readFile("/proc/self/mountinfo", "utf8")).includes(path);
  await waitUntil("the mount", isMounted, { deadlineMs: 30_000 });
  return {
    path,
    pause: () => {
      server.kill("SIGSTOP");
      return { [Symbol.dispose]: () => void server.kill("SIGCONT") };
    },
    [Symbol.asyncDispose]: async () => {
      server.kill("SIGCONT");
      execFileSync("umount", ["-l", path]);
      server.kill("SIGKILL");
      await exited;
      await rmdir(path);
    },
  };
}
