/**
 * Bench `sync`: copies over a distance by a policy, a mirror and a group, compared with `rsync --fsync`. The measurement
 * runs in a network namespace of its own, so it needs root.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { installPackages } from "../../tools/cluster/host.mjs";
import { canLosePackets } from "../testkit/networks/lossy-link.ts";

export async function run(): Promise<void> {
  if (!canLosePackets()) throw new Error("the bench sync needs Linux, root, /dev/net/tun and Python 3");
  await installPackages(["rsync"]);
  const program = join(import.meta.dirname, "sync", "measure.worker.ts");
  const measuring = spawn("unshare", ["--net", process.execPath, program], { stdio: "inherit" });
  await once(measuring, "exit");
  if (measuring.exitCode !== 0) throw new Error(`the bench sync ended with ${measuring.exitCode}`);
}
