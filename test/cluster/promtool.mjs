/** Installs promtool, which checks Prometheus rules. Node 20, no dependencies. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { BIN } from "./cache-folder.mjs";
import { copyFromPackage } from "./debian-package.mjs";
import { once } from "./once.mjs";

const PROGRAM = join(BIN, "promtool");

/** @returns {Promise<string>} path of the program */
export async function promtool() {
  const download = () => copyFromPackage({ packageName: "prometheus", program: "promtool" });
  await once("promtool", "debian", download, { present: () => existsSync(PROGRAM) });
  return PROGRAM;
}
