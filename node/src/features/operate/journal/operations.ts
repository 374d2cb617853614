/** The operations that check the journal, repair it, and accept damage that cannot be repaired. */
import Type from "typebox";
import type { JournalFixity } from "../../../archive/journal-fixity/journal-fixity.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { JournalAcceptanceSchema, JournalCheckSchema, JournalRepairSchema } from "./schemas.ts";

const operation = operationsWith<{ readonly journalFixity: Pick<JournalFixity, "check" | "repair" | "accept"> }>();
const ON_JOURNAL = { whenStopped: "journal", timeoutMs: 30 * 60_000 } as const;

export const JOURNAL_OPERATIONS = {
  "journal-check": operation.readOnly({
    ...ON_JOURNAL,
    summary: "Compare the journal with its digests and with the catalog's restrictions",
    output: JournalCheckSchema,
    run: ({ journalFixity }, _input, { signal }) => journalFixity.check(signal),
    http: "POST /api/v1/journal/check",
  }),
  "journal-repair": operation({
    ...ON_JOURNAL,
    summary: "Repair the damaged lines of the journal from read replicas and backups",
    description: "All other lines stay. The result has `damage` if some is left.",
    input: Type.Object({ requireIntact: Type.Optional(Type.Boolean({ description: "Fail if damage is left" })) }),
    output: JournalRepairSchema,
    run: async ({ journalFixity }, { requireIntact = false }, { signal }) => {
      const result = await journalFixity.repair(signal);
      if (!requireIntact || result.damage === undefined) return result;
      throw new OperationError("REFUSED", { message: "no intact copy of some lines was found: review them" });
    },
    audit: (_input, { repaired }) =>
      repaired.length === 0 ? undefined : { action: "repair-journal", subject: String(repaired.length) },
    http: "POST /api/v1/journal/repair",
  }),
  "journal-accept": operation({
    ...ON_JOURNAL,
    summary: "Accept reviewed lines of the journal of which no intact copy exists",
    description:
      "Unreadable lines are dropped, and the catalog's restrictions and files are written to the journal again.",
    input: Type.Object({ id: Type.String({ maxLength: 64, description: "Of the damage that was reviewed" }) }),
    output: JournalAcceptanceSchema,
    run: async ({ journalFixity }, { id }, { signal }) => {
      const result = await journalFixity.accept(id, signal);
      if (result !== undefined) return result;
      throw new OperationError("REFUSED", { message: "the journal has no damage with this id: check it again" });
    },
    audit: ({ id }) => ({ action: "accept-journal", subject: id }),
    http: "POST /api/v1/journal/accept",
  }),
};
