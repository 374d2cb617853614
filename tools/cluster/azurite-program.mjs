/**
 * Azurite, Microsoft's emulator of Azure Blob Storage. It has 370 packages and 160 MB, so it is installed into the cache
 * from its own lock file, and not by `npm install`. No dependencies.
 */
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { keyOf, once } from "./once.mjs";

const MANIFESTS = fileURLToPath(new URL("./azurite", import.meta.url));
const FOLDER = join(CACHE, "azurite");
const PROGRAM = join(FOLDER, "node_modules/azurite/dist/src/blob/main.js");

/** Path of the script that starts the blob service. */
export async function azuriteProgram() {
  const key = keyOf([join(MANIFESTS, "package-lock.json")]);
  await once("azurite", key, install, { present: () => existsSync(PROGRAM) });
  return PROGRAM;
}

async function install() {
  rmSync(FOLDER, { recursive: true, force: true });
  cpSync(MANIFESTS, FOLDER, { recursive: true });
  await logged("azurite", "npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix", FOLDER]);
}
