/**
 * Reads journal lines from the archive's other processes (its primary and replicas), to repair damaged lines of this process's
 * journal. It uses the request by which replicas follow the journal, so processes of every release can answer.
 */
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { journalPosition } from "../catalog/journal-page.ts";
import type { JournalCopy } from "../journal-fixity/repair-lines.ts";
import type { Primary } from "./primary.ts";
import { isNameUnknown } from "./primary-recovery.ts";

const RESPONSE_MS = 5_000;

/**
 * The journal of another process of this archive, as a source of intact lines. A request includes a hash of our bytes before
 * the wanted line, and is answered only if the other journal has the same. So damaged lines must be repaired from first to
 * last.
 */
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
