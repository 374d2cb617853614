/** Lets the background work of a thread give way to requests. */
import { constants, setPriority } from "node:os";

/** Programs that the thread starts inherit the priority. Other systems than Linux would slow down the whole node for good. */
export function lowerThreadPriority(): void {
  if (process.platform === "linux") setPriority(constants.priority.PRIORITY_LOW);
}
