/** Failures of starting a node. Codes are log-stable: add, never rename. Each maps to an exit code in `cli/`. */
import { errorKind } from "../../contract/coded-error.ts";

export const StartError = errorKind("StartError", {
  /** The command line is invalid. */
  BAD_USAGE: (details: { reason: string }) => details.reason,
  /** The configuration file, a key file or a document is missing or wrong. */
  BAD_CONFIG: (details: { file: string; reason: string }) => `${details.file}: ${details.reason}`,
  /** The data folder is read-only, full, or belongs to someone else. */
  DATA_UNUSABLE: (details: { path: string; reason: string }) => `${details.path}: ${details.reason}`,
});
export type StartError = typeof StartError.prototype;

export function badUsage(reason: string): StartError {
  return new StartError("BAD_USAGE", { reason });
}
