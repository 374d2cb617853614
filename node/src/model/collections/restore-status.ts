/** How far the restore of one of this archive's collections from its mirrors has come. */
import Type, { type Static } from "typebox";

export const RestoreStatusSchema = Type.Object({
  collection: Type.String(),
  state: Type.Enum(["Reading", "Blocked", "Copying", "Restored"], {
    description:
      "`Reading` the record, or `Blocked` by a problem: nothing is signed or copied. `Copying` the files. " +
      "`Restored`, but some holders are not trusted here yet",
  }),
  problem: Type.Optional(Type.String()),
  isClosed: Type.Optional(
    Type.Boolean({ description: "It is private until its latest record is restored, or an administrator reopens it" }),
  ),
  files: Type.Integer({ description: "Files that are here" }),
  totalFiles: Type.Integer({ description: "Files that the record lists, or that backups have" }),
  holders: Type.Array(Type.Object({ nodeId: Type.String(), name: Type.String(), isTrusted: Type.Boolean() })),
});
export type RestoreStatus = Static<typeof RestoreStatusSchema>;

const KeptIn = Type.Enum(["trash", "backups"], { description: "Absent: only holders may have it" });

/** What was deleted from one of this archive's collections, and may still be in its trash, backups or mirrors. */
export const RecoverableSchema = Type.Object({
  collection: Type.String(),
  isDeleted: Type.Boolean({ description: "The whole collection is deleted" }),
  keptIn: Type.Optional(KeptIn),
  keptFiles: Type.Optional(Type.Integer({ description: "Files of a deleted collection that come back from there" })),
  backupProblem: Type.Optional(Type.String({ description: "Why the backups could not be searched" })),
  isGivenUp: Type.Boolean({ description: "Its last restore was ended by an administrator. A restart resets this" }),
  holders: Type.Array(
    Type.Object({
      nodeId: Type.String(),
      name: Type.String(),
      files: Type.Integer({ description: "As the holder reports it, without withdrawn files" }),
    }),
    { description: "The trusted holders that have responded" },
  ),
  files: Type.Array(
    Type.Object({
      hash: Type.String(),
      filename: Type.Optional(Type.String()),
      withdrawnAt: Type.Optional(Type.String()),
      keptIn: Type.Optional(KeptIn),
      isTakedown: Type.Optional(Type.Boolean({ description: "Set if its content must not be shown" })),
      reason: Type.Optional(Type.String({ description: "Given with the withdrawal" })),
      author: Type.Optional(Type.String({ description: "Who withdrew it" })),
    }),
    { description: "Up to 100 withdrawn files, the latest first. Holders may have erased them" },
  ),
});
export type Recoverable = Static<typeof RecoverableSchema>;

export const RecoveredSchema = Type.Object({
  withdrawnFiles: Type.Integer({ description: "Files of the collection that stay withdrawn" }),
  missingFiles: Type.Optional(
    Type.Integer({ description: "Files that were neither backed up nor offered to holders" }),
  ),
  isInDoubt: Type.Optional(
    Type.Boolean({ description: "It is private, because its backups do not prove that its rules are the last ones" }),
  ),
  backupProblem: RecoverableSchema.properties.backupProblem,
});
export type Recovered = Static<typeof RecoveredSchema>;
