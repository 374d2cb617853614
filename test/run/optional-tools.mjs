/** What tests use where this machine has it, and what a run reports where it does not. Needs no root. No dependencies. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { mustCompile } from "../../tools/cluster/host.mjs";
import { buildPrograms, programsAreBuilt } from "../../tools/cluster/programs.mjs";
import { output, succeeds } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";

/**
 * @typedef {object} Missing
 * @property {string} skipped what did not run
 * @property {string} remedy the cause, and how to get the tool
 */

/** Creates an empty network namespace, in which tests can reach only each other. */
export const CLOSED_NETWORK = ["unshare", "--net", "--mount"];

/** @returns {boolean} */
export const hasFixtures = () => existsSync(resolve(ROOT, process.env.ARCHIVE_FIXTURES ?? "../shared/fixtures"));

/**
 * @param {Record<string, string>} env
 * @returns {Promise<Missing | undefined>}
 */
export async function missingChromium(env) {
  const remedy = await output("node", ["test/run/try-chromium.ts"], { cwd: ROOT, env });
  return remedy === "" ? undefined : { skipped: "the tests of pages and crawls in a browser", remedy };
}

/**
 * Installs the API server into the cache if that takes seconds. Compiling it takes minutes, and is left to the user.
 *
 * @returns {Promise<Missing | undefined>}
 */
export async function missingApiServer() {
  const skipped = "the tests of the operator and the chart against an API server";
  if (programsAreBuilt()) return undefined;
  if (process.platform !== "linux") return { skipped, remedy: "They run on Linux only." };
  if (mustCompile()) {
    const remedy =
      "Put micromamba on PATH, or compile the server once with Go: node tools/cluster/programs.mjs. Neither needs root.";
    return { skipped, remedy };
  }
  return await buildPrograms().then(
    () => undefined,
    ({ message }) => ({ skipped, remedy: `The server could not be installed: ${message}` }),
  );
}

/** @returns {Promise<Missing | undefined>} */
export async function missingClosedNetwork() {
  const [program, ...args] = CLOSED_NETWORK;
  if (await succeeds(program, [...args, "sh", "-c", "ip link set lo up && python3 --version"])) return undefined;
  return {
    skipped: "the check that no test sends a packet to another machine",
    remedy: "It needs root on Linux, with iproute2 and Python.",
  };
}
