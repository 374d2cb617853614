/** Reads the file that an argument names. */

import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { decodeSavedText, evidentEncoding } from "../contract/input/saved-text.ts";
import { StartError } from "../platform/config/errors.ts";

/** @param file - `-` for standard input. @throws {StartError} `BAD_USAGE` */
export function readInput(file: string): Promise<Buffer> {
  return (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error: unknown) => {
    throw new StartError("BAD_USAGE", { reason: `${file} cannot be read` }, { cause: error });
  });
}

export const ENCODING_OPTION = {
  "--encoding NAME": "Of a list that is not UTF-8 and has no byte order mark, such as `windows-1252`.",
} as const;

/** The same for text. */
export async function readInputText(file: string): Promise<string> {
  const bytes = await readInput(file);
  if (evidentEncoding(bytes) !== undefined) return decodeSavedText(bytes);
  throw new StartError("BAD_USAGE", { reason: `${file} is not UTF-8: save it in that encoding` });
}
