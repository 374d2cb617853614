/** The results of checking and repairing the journal. */
import Type from "typebox";

const count = (description: string) => Type.Integer({ minimum: 0, description });
const RANGE = { start: count("Offset of the first byte"), end: count("Offset after the last byte") };

const Damage = Type.Object({
  id: Type.String({ description: "Identifies what there is to review" }),
  lineCount: count("Lines that do not match their digests"),
  differenceCount: count("Restrictions and files on which the journal and the catalog differ"),
  lines: Type.Array(Type.Object({ ...RANGE, text: Type.String() }), { description: "The first 100, as they are now" }),
  differences: Type.Array(Type.Object({ journal: Type.String(), catalog: Type.String() }), {
    description: "The first 100",
  }),
  hasCatalog: Type.Boolean({ description: "Whether the catalog knows what the lines have restricted" }),
});

export const JournalCheckSchema = Type.Object({
  bytes: count("Length of the journal"),
  unverifiedBytes: count("Bytes that got no digest when they were written, for example by an earlier release"),
  catalogFaults: count("Restrictions in which the catalog differs from intact lines. `rebuild` corrects them"),
  lostBytes: Type.Optional(
    count("Bytes that are missing at the end. `rebuild` restores their restrictions from the catalog"),
  ),
  damage: Type.Optional(Damage),
});

export const JournalRepairSchema = Type.Object({
  ...JournalCheckSchema.properties,
  repaired: Type.Array(Type.Object({ ...RANGE, source: Type.String() })),
  failures: Type.Array(Type.String(), { description: "Why some backups or replicas could not be read" }),
});

export const JournalAcceptanceSchema = Type.Object({
  ...JournalCheckSchema.properties,
  restated: count("Lines that were written again from the catalog"),
});
