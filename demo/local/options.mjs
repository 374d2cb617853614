/** The command line of `npm start`. Pure. No dependencies. */
import { parseArgs } from "node:util";
import { PlainError } from "../../tools/scripts/steps.mjs";

export const DEFAULT_PORT = 8481;
/** Lower ones need root. */
const LOWEST_PORT = 1024;
/** The archives use ports up to six above the first. */
const HIGHEST_PORT = 65_535 - 6;

export const USAGE = `usage: npm start [-- [--data DIR] [--port PORT]]

Runs a group of three archives with sample sites on this machine, until Ctrl-C.

  --data DIR    keeps their data. Default: the folder sample-archives of the project.
  --port PORT   They serve their pages on PORT to PORT+2, and each other on PORT+4 to PORT+6.
                Default: ${DEFAULT_PORT}, with other ports in place of those that are in use.`;

/** @param {string[]} args */
function valuesOf(args) {
  try {
    return parseArgs({ args, options: { data: { type: "string" }, port: { type: "string" } } }).values;
  } catch {
    throw new PlainError(USAGE);
  }
}

/**
 * @param {string[]} args
 * @returns {{data: string | undefined, port: number | undefined}}
 * @throws {PlainError}
 */
export function optionsOf(args) {
  const { data, port } = valuesOf(args);
  if (data === "") throw new PlainError(USAGE);
  if (port === undefined) return { data, port };
  if (!/^\d+$/.test(port) || Number(port) < LOWEST_PORT || Number(port) > HIGHEST_PORT)
    throw new PlainError(`--port must be a number from ${LOWEST_PORT} to ${HIGHEST_PORT}, not "${port}".`);
  return { data, port: Number(port) };
}
