/** Why a decision about a trial is refused. */
import { errorKind } from "../../contract/coded-error.ts";

export const TrialError = errorKind("TrialError", {
  UNKNOWN: ({ id }: { id: string }) => `there is no trial "${id}"`,
  DECIDED: ({ id, state }: { id: string; state: "kept" | "discarded" }) => `the trial "${id}" has been ${state}`,
  /** The parent is deleted, not declared, a mirror, or being handed over. */
  NO_COLLECTION: ({ collection }: { collection: string }) => `the collection "${collection}" takes no new files now`,
  INCOMPLETE: ({ id }: { id: string }) => `a file of the trial "${id}" has been erased: run the trial again`,
});
export type TrialError = typeof TrialError.prototype;
