/** Provides Prometheus, and promtool, which checks its rules. No dependencies. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "./cache-folder.mjs";
import { unpackPackage } from "./debian-package.mjs";
import { once } from "./once.mjs";

const FOLDER = join(CACHE, "prometheus");
const PROGRAMS = { prometheus: join(FOLDER, "prometheus"), promtool: join(FOLDER, "promtool") };

/** @returns {Promise<{ prometheus: string, promtool: string }>} the paths of the programs */
export async function prometheusPrograms() {
  const download = () => unpackPackage({ packageName: "prometheus", path: "usr/bin" }, FOLDER);
  await once("prometheus", "debian", download, { present: () => Object.values(PROGRAMS).every(existsSync) });
  return PROGRAMS;
}
