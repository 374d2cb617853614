/**
 * SeaweedFS, the S3 server of the tests, as conda-forge builds it. It is kept in the cache. No dependencies.
 */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { logged, succeeds } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { once } from "./once.mjs";

const PACKAGE = "seaweedfs=4.18";
const FOLDER = join(CACHE, "seaweedfs");
const PROGRAM = join(FOLDER, "bin", "weed");

/** Path of the program; `undefined` on machines without `micromamba`, which installs it. */
export async function s3Program() {
  if (!existsSync(PROGRAM) && !(await succeeds("micromamba", ["--version"]))) return undefined;
  await once("seaweedfs", PACKAGE, install, { present: () => existsSync(PROGRAM) });
  return PROGRAM;
}

async function install() {
  rmSync(FOLDER, { recursive: true, force: true });
  await logged("seaweedfs", "micromamba", ["create", "-y", "-p", FOLDER, "-c", "conda-forge", PACKAGE]);
}
