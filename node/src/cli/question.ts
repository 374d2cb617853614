/** Asks the user of a terminal a question. */
import { createInterface } from "node:readline/promises";

export async function ask(question: string): Promise<string> {
  process.stderr.write(question);
  using lines = createInterface({ input: process.stdin, terminal: false });
  for await (const line of lines) return line.trim();
  return "";
}
