/** Reads the file that an argument names. */

import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { decodeSavedText } from "../contract/input/saved-text.ts";
import { StartError } from "../platform/config/errors.ts";

/** @param file - `-` for standard input. @throws {StartError} `BAD_USAGE` */
export function readInput(file: string): Promise<Buffer> {
  return (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error: unknown) => {
    throw new StartError("BAD_USAGE", { reason: `${file} cannot be read` }, { cause: error });
  });
}

/** The same for text, in any common encoding. */
export async function readInputText(file: string): Promise<string> {
  return decodeSavedText(await readInput(file));
}
