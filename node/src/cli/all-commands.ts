/** All commands at once, for tests and the reference page. The program loads only the group that it needs. */
import type { Commands } from "./declaration.ts";
import { loadCommands } from "./groups.ts";
import { type Invocation, parse } from "./program.ts";

export const COMMANDS: Commands = await loadCommands();

/** @throws {StartError} `BAD_USAGE` */
export function parseArguments(args: readonly string[]): Invocation {
  return parse(COMMANDS, args);
}
