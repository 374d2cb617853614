/** The part of the archive's status that says how many files still wait to be indexed for full-text search. */
import Type, { type Static } from "typebox";
import { count } from "../../contract/schemas/schema-fields.ts";

export const TextBacklogSchema = Type.Object(
  {
    files: count("Files whose text is still to be indexed"),
    bytes: count("Their size, without the parts that are indexed"),
    remainingSeconds: Type.Optional(
      count("An estimate from the pace of the last ten minutes. Absent while it is unknown"),
    ),
  },
  { description: "Absent while no file waits. Collections whose full text is switched off do not count" },
);
export type TextBacklog = Static<typeof TextBacklogSchema>;
