/** Lets the background work of a thread give way to requests. */
import { constants, setPriority } from "node:os";

/**
 * The thread gets a tenth of the share of others. With the lowest priority, a seventieth, it could delay the stop of a node on a
 * busy machine by a minute.
 *
 * Programs that the thread starts inherit the priority. Outside Linux, the call would permanently lower that of the whole process.
 */
export function lowerThreadPriority(): void {
  if (process.platform === "linux") setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
}
