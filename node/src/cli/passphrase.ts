/** Reads a passphrase from a file or the terminal. An argument would be visible to other users of the machine. */
import { createInterface } from "node:readline/promises";
import { StartError } from "../platform/config/errors.ts";
import { readInput } from "./input-file.ts";

/**
 * @param file - its first line counts, as with `openssl -passin file:`
 * @param prompts - one for each time that it must be typed
 * @throws {StartError} `BAD_USAGE`
 */
export async function readPassphrase(file: string | undefined, prompts: readonly string[]): Promise<string> {
  if (file !== undefined) return (await readInput(file)).toString().split(/\r?\n/, 1)[0] ?? "";
  if (!process.stdin.isTTY) {
    throw new StartError("BAD_USAGE", { reason: "--passphrase-file FILE is missing, and there is no terminal to ask" });
  }
  // Without an output, the terminal shows nothing of what is typed.
  using terminal = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  const typed = new Set<string>();
  for (const prompt of prompts) {
    process.stderr.write(`${prompt}: `);
    typed.add(await terminal.question(""));
    process.stderr.write("\n");
  }
  if (typed.size > 1) throw new StartError("BAD_USAGE", { reason: "the passphrases differ" });
  return [...typed].join("");
}
