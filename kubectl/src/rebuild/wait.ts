/** Polls the cluster, and tells the user what the command waits for. */
import { setTimeout as delay } from "node:timers/promises";
import { UserError } from "../cluster.ts";
import { print } from "../terminal.ts";

const POLL_MS = 2_000;
/** The time limit for pods to stop or start. The rebuild itself has no limit. */
const WAIT_MS = 10 * 60_000;

/**
 * Calls `pending` repeatedly until nothing is left to wait for.
 *
 * @param pending - returns the text to print after "Waiting for", or `undefined` when the wait is over
 * @throws {UserError} after the time limit
 */
export async function waitFor(pending: () => Promise<string | undefined>, limitMs = WAIT_MS): Promise<void> {
  const deadline = Date.now() + limitMs;
  let printed: string | undefined;
  for (let missing = await pending(); missing !== undefined; missing = await pending()) {
    if (Date.now() > deadline) throw new UserError(`timed out waiting for ${missing}`);
    if (missing !== printed) print(`Waiting for ${missing}`);
    printed = missing;
    await delay(POLL_MS);
  }
}
