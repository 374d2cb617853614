/** Installs promtool, which checks Prometheus rules. Node 20, no dependencies. */
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { BIN, CACHE } from "./cache-folder.mjs";
import { copyFromPackage } from "./debian-package.mjs";
import { once } from "./once.mjs";

const PROGRAM = join(BIN, "promtool");

/** @returns {Promise<string>} path of the program */
export async function promtool() {
  await once("promtool", "debian", download, { present: () => existsSync(PROGRAM) });
  return PROGRAM;
}

async function download() {
  const folder = join(CACHE, "prometheus");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await copyFromPackage({ packageName: "prometheus", program: "promtool", folder });
}
