/** Waits for work that the archives do in the background. */
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../node/src/contract/coded-error.ts";
import { PlainError } from "../../tools/scripts/steps.mjs";

/**
 * Repeats `check` until it returns something other than false. One that throws is repeated too, and one that hangs does not
 * delay the deadline.
 *
 * @param what - ends the sentence "Waited N s for …"
 * @throws {PlainError} the deadline passed
 */
export async function poll<T>(
  what: string,
  check: () => Promise<T | false>,
  { deadlineMs, everyMs }: { readonly deadlineMs: number; readonly everyMs: number },
): Promise<T> {
  const deadline = AbortSignal.timeout(deadlineMs);
  const expired = new Promise<false>((resolve) => deadline.addEventListener("abort", () => resolve(false)));
  let reason = "";
  while (!deadline.aborted) {
    try {
      const result = await Promise.race([check(), expired]);
      if (result !== false) return result;
    } catch (error) {
      reason = ` Last failure: ${messageOf(error)}`;
    }
    await delay(everyMs);
  }
  throw new PlainError(`Waited ${deadlineMs / 1_000} s for ${what}.${reason}`);
}
