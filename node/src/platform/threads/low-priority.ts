/** Lets the background work of a thread give way to requests. */
import { constants, setPriority } from "node:os";

/** Programs that the thread starts inherit the priority. Outside Linux, the call would permanently lower that of the whole process. */
export function lowerThreadPriority(): void {
  if (process.platform === "linux") setPriority(constants.priority.PRIORITY_LOW);
}
