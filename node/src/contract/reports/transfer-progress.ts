/** The progress of the transfers that a policy or a mirror is running for one collection. */
import Type, { type Static } from "typebox";
import { count } from "../schemas/schema-fields.ts";

/** Counts start when the transfers start, after a time without any. A file that several peers have counts once. */
export const TransferProgressSchema = Type.Object({
  kind: Type.Enum(["policy", "mirror"]),
  name: Type.String({ maxLength: 253, description: "Name of the policy or the mirror." }),
  collection: Type.String({ maxLength: 63, description: "The local collection." }),
  filesDone: count("Files that were stored."),
  filesLeft: count("Files that are still to be copied."),
  bytesDone: count("Bytes that were received."),
  bytesLeft: count("Bytes that are still to be copied, without files of unknown size."),
  bytesPerSecond: count("The rate during the last 10 seconds."),
  remainingSeconds: Type.Optional(
    count("Estimated from the rate. Absent if the rate or the size of a file is unknown."),
  ),
});
export type TransferProgress = Static<typeof TransferProgressSchema>;
