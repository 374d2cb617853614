/**
 * Warnings about a past event, such as a replaced identity, that the node could not detect again after a restart. So each
 * warning is kept in a file in the data folder until an administrator dismisses it.
 */
import { rm } from "node:fs/promises";
import { dataFiles } from "../config/data-files.ts";
import { readIfExists, writeDurably } from "../files/durable-file.ts";
import type { NodeState } from "./node-state.ts";

export const LASTING_CODES = ["restore-in-doubt", "identity-replaced", "volume-lost"] as const;
type LastingCode = (typeof LASTING_CODES)[number];

export interface LastingWarnings {
  readonly causeOf: (code: LastingCode) => string | undefined;
  readonly raise: (code: LastingCode, cause: string) => Promise<void>;
  /** @returns false if there was no such warning */
  readonly dismiss: (code: LastingCode) => Promise<boolean>;
  readonly onDismissed: (listener: () => void) => void;
}

export async function openLastingWarnings(dataDir: string, state?: Pick<NodeState, "check">): Promise<LastingWarnings> {
  const { restoreInDoubt, identityReplaced, volumeLost } = dataFiles(dataDir);
  const files = {
    "restore-in-doubt": restoreInDoubt,
    "identity-replaced": identityReplaced,
    "volume-lost": volumeLost,
  };
  const causes = new Map<LastingCode, string>();
  const listeners: (() => void)[] = [];
  for (const code of LASTING_CODES) {
    const cause = await readIfExists(files[code]);
    if (cause !== undefined) causes.set(code, cause);
    state?.check(code, () => causes.get(code));
  }
  return {
    causeOf: (code) => causes.get(code),
    raise: async (code, cause) => {
      await writeDurably(files[code], cause);
      causes.set(code, cause);
    },
    dismiss: async (code) => {
      await rm(files[code], { force: true });
      if (!causes.delete(code)) return false;
      for (const listener of listeners) listener();
      return true;
    },
    onDismissed: (listener) => void listeners.push(listener),
  };
}
