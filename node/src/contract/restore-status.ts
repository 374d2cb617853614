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
  totalFiles: Type.Integer({ description: "Files that the record lists" }),
  holders: Type.Array(Type.Object({ nodeId: Type.String(), name: Type.String(), isTrusted: Type.Boolean() })),
});
export type RestoreStatus = Static<typeof RestoreStatusSchema>;

/** What was deleted from one of this archive's collections, and may still be at its mirrors. */
export const RecoverableSchema = Type.Object({
  collection: Type.String(),
  isDeleted: Type.Boolean({ description: "The whole collection is deleted" }),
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
    }),
    { description: "Up to 100 withdrawn files, the latest first. Holders may have erased them" },
  ),
});
export type Recoverable = Static<typeof RecoverableSchema>;
