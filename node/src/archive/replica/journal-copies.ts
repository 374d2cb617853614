/** Reads the journals of an archive's other members, to repair this member's journal. Members of every release serve them. */
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { journalPosition } from "../catalog/journal-page.ts";
import type { JournalCopy } from "../journal-fixity/repair-lines.ts";
import type { Primary } from "./primary.ts";
import { isNameUnknown } from "./primary-recovery.ts";

const RESPONSE_MS = 5_000;

/** A member serves a line only if the lines just before it equal ours, so lines must be repaired in their order. */
export function memberCopy(
  journal: string,
  name: string,
  member: Pick<Primary, "page">,
  signal: AbortSignal,
): JournalCopy {
  let isAbsent = false;
  return {
    name,
    read: async ({ start }) => {
      if (isAbsent) return undefined;
      const within = anySignal([signal, AbortSignal.timeout(RESPONSE_MS)]);
      try {
        return (await member.page({ ...journalPosition(journal, start), isProbe: true }, false, within))?.lines;
      } catch (error) {
        isAbsent = isNameUnknown(error);
        if (isAbsent) return undefined;
        throw error;
      }
    },
  };
}
