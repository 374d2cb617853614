/**
 * The server and client programs of a cluster: installed where `micromamba` can do that, else compiled with
 * Go. As a script: `node tools/cluster/programs.mjs` provides what the integration tests need. No dependencies.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runScript } from "../scripts/script.mjs";
import { step } from "../scripts/steps.mjs";
import { BIN } from "./cache-folder.mjs";
import { COMPILED, compiledTools } from "./compiled-programs.mjs";
import { checkHost, isOnPath, isProgram, mustCompile } from "./host.mjs";
import { isDone, once } from "./once.mjs";
import { RELEASED, releasedTools } from "./released-programs.mjs";

/**
 * @typedef {object} ProgramSource
 * @property {string} version of Kubernetes, as in "v1.34.3"
 * @property {string} key changes when the programs do
 * @property {string} title of the step that provides them
 * @property {number} expectedMs initial estimate of its duration
 * @property {readonly string[]} names of the programs
 * @property {() => Promise<void>} provide puts them into BIN
 */

const TOOLS = ["kind", "kubectl", "helm"];

const areThere = ({ names }) => names.every((name) => isProgram(join(BIN, name)));
const isProvided = (source) => isDone("programs", source.key) && areThere(source);

/** The source of the cluster programs on this machine. */
export const programSource = () => (mustCompile() ? COMPILED : RELEASED);

/** True when every program is there: then neither Go nor `micromamba` is needed. */
export const programsAreBuilt = () => isProvided(programSource());

/** @param {ProgramSource} source */
async function provide(source) {
  const { title, expectedMs } = source;
  mkdirSync(BIN, { recursive: true });
  await once("programs", source.key, source.provide, { title, expectedMs, present: () => areThere(source) });
}

export const buildPrograms = () => provide(programSource());

/** Those of kind, kubectl and helm that were neither provided before nor installed by others. */
export const missingTools = () => TOOLS.filter((name) => !isProgram(join(BIN, name)) && !isOnPath(name));

/** Provides kind, kubectl and helm, for a cluster whose other programs are in a published image. */
export async function buildTools() {
  const missing = missingTools();
  if (missing.length === 0) await step("kind, kubectl and helm", () => "cached");
  else await provide(mustCompile() ? compiledTools(missing) : releasedTools(missing));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await runScript(async () => {
    await checkHost({ isWarm: programsAreBuilt() });
    await buildPrograms();
  });
}
