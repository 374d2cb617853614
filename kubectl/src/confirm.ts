/** Asks before a change that can lose data or stop an archive. */
import { createInterface } from "node:readline/promises";
import { UserError } from "./cluster.ts";

/**
 * Asks a yes-or-no question in the terminal. Without a terminal, it fails and tells the user to add `--yes`.
 *
 * @param purpose - the end of that message, such as "to stop the archive" in "add --yes to stop the archive"
 * @throws {UserError} unless the user agrees
 */
export async function confirm(question: string, purpose: string): Promise<void> {
  if (!process.stdin.isTTY) throw new UserError(`nothing was changed; add --yes ${purpose}`);
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const response = await terminal.question(`${question} [y/N] `).finally(() => terminal.close());
  if (!/^y(es)?$/i.test(response.trim())) throw new UserError("nothing was changed");
}
