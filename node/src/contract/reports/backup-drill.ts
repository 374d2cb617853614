/** The result of a restore drill. */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";

const count = (description: string) => Type.Integer({ minimum: 0, description });
const Time = Type.String({ maxLength: 20, description: "When the drill began, RFC 3339" });

const DrillEvidenceSchema = Type.Object({
  time: Time,
  backup: Type.String({ maxLength: 20, description: "Name of the backup" }),
  files: count("Files that the backup has with their right size"),
  secrets: count("Secrets that were decrypted"),
  sample: Type.Array(Sha256Hex, { maxItems: 1_000, description: "The files that were read and matched their hash" }),
  sampledBytes: count("Their size"),
  replayedCaptures: count("Captures of these files that were looked up and read"),
});
export type DrillEvidence = Static<typeof DrillEvidenceSchema>;

export const DrillReportSchema = Type.Object({
  time: Time,
  result: Type.Union([Type.Literal("Succeeded"), Type.Literal("Failed"), Type.Literal("Untested")], {
    description: "`Untested`: it lacked memory, or the node was killed",
  }),
  message: Type.Optional(Type.String({ maxLength: 1024, description: "Why it did not succeed" })),
  /** Every drill reads this file, until one succeeds. */
  damagedFile: Type.Optional(Sha256Hex),
  lastSuccess: Type.Optional(DrillEvidenceSchema),
});
export type DrillReport = Static<typeof DrillReportSchema>;
