/** What backups and restores on request have in common: where requests come from, and how results are recorded. */

import type { Static, TSchema } from "typebox";
import Value from "typebox/value";
import type { BackupRequests } from "../../contract/admin/backup-requests.ts";
import { messageOf } from "../../contract/coded-error.ts";

/** The requests in the federation document. */
export interface RequestSource {
  readonly current: () => BackupRequests | undefined;
  readonly onChange: (listener: () => void) => void;
}

/** Limit of `message` in the contract. */
const MESSAGE_CHARS = 1_024;

export function reportedMessage(error: unknown): string {
  return messageOf(error).slice(0, MESSAGE_CHARS);
}

/** How the task that was to be cancelled has ended. `idle`: none was running. */
export const ENDINGS = ["cancelled", "completed", "failed", "idle"] as const;
export type Ending = (typeof ENDINGS)[number];

/** @returns `undefined` when the text is absent or damaged */
export function parseReport<S extends TSchema>(schema: S, text: string | undefined): Static<S> | undefined {
  try {
    const value: unknown = JSON.parse(text ?? "null");
    return Value.Check(schema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}
