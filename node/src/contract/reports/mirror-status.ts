/** The state of mirrors and the offers of peers, as pages, commands and the admin API show them. */
import Type, { type Static } from "typebox";
import { CollectionRulesSchema } from "../collections/collection-rules.ts";
import { NodeIdSchema } from "../documents/documents.ts";

const Count = Type.Integer({ minimum: 0 });
const Copies = Type.Object({ minCopies: Count, targetCopies: Count, maxCopies: Count });

const consent = <K extends string, P extends Type.TProperties>(kind: K, details: P) =>
  Type.Object({
    kind: Type.Literal(kind),
    /** Identifies exactly this change. It is no longer valid once the owner changes it. */
    id: Type.String(),
    /** The change in one English sentence. */
    summary: Type.String(),
    ...details,
  });

const ReplacementSchema = Type.Object(
  {
    files: Type.Integer({ minimum: 0, description: "How many of the withdrawn files are replaced" }),
    keptCaptures: Type.Integer({ minimum: 0, description: "Their captures that the replacements have unchanged" }),
    erasedCaptures: Type.Integer({ minimum: 0, description: "Their other captures, all of withdrawn pages" }),
    addresses: Type.Array(Type.String(), {
      description: "The first 20 addresses of the records that go, with their page in brackets if it is not obvious",
    }),
    hasMoreAddresses: Type.Boolean(),
  },
  { description: "Present if this archive has verified that it stores some of the files without erased pages" },
);
export type Replacement = Static<typeof ReplacementSchema>;

export const PendingConsentSchema = Type.Union([
  /** Withdrawn files that are hidden and still stored. `examples` has the names of the first few. */
  consent("deletions", {
    files: Count,
    bytes: Count,
    examples: Type.Array(Type.String()),
    replacement: Type.Optional(ReplacementSchema),
  }),
  consent("fewerCopies", { from: Copies, to: Copies }),
  /** `pages` and `files` count what would be shown besides. `examples` has the first few. */
  consent("opening", {
    from: CollectionRulesSchema,
    to: CollectionRulesSchema,
    fromTrash: Type.Optional(
      Type.Boolean({
        description:
          "The owner restored the collection from its trash, or declared it again. `from` applied before that.",
      }),
    ),
    mayBeLost: Type.Optional(
      Type.Boolean({ description: "The owner did not know all restrictions in force here, so it may not want this." }),
    ),
    pages: Count,
    files: Count,
    restrictedFiles: Type.Optional(
      Type.Integer({ minimum: 0, description: "Those of the files that this archive restricts or has taken down." }),
    ),
    examples: Type.Array(Type.String()),
  }),
  consent("custodians", { added: Type.Array(NodeIdSchema) }),
  /** The new owner, and its name for the collection. */
  consent("handover", { peer: NodeIdSchema, collection: Type.String() }),
]);
export type PendingConsent = Static<typeof PendingConsentSchema>;

/** Whether the change deletes a file whose records no other file of the mirror is known to have. */
export function mayDeleteLastCopy(change: PendingConsent): boolean {
  return change.kind === "deletions" && change.replacement?.files !== change.files;
}

const MirrorHolderSchema = Type.Object({
  nodeID: NodeIdSchema,
  /** Its own name for the collection. */
  collection: Type.String(),
});
export type MirrorHolder = Static<typeof MirrorHolderSchema>;

export const MirrorStatusSchema = Type.Object({
  /** Of the local collection. */
  name: Type.String(),
  /** The owner. */
  peer: NodeIdSchema,
  /** The owner's name for the collection. */
  collection: Type.String(),
  /**
   * - `Waiting`: no record has arrived yet, so the collection is closed.
   * - `Following`: the owner has confirmed the record in force.
   * - `OwnerUnreachable`: the last record applies, and other holders are asked for newer ones.
   * - `Refused`: the owner does not offer the collection to this archive, or cannot be mirrored.
   * - `Closed`: the record has a rule that this version does not know, the owner has deleted the collection or has
   *   left, or a new owner hides more.
   * - `Conflict`: the entry has no effect, because its name belongs to another collection.
   * - `Removed`: the entry is gone. The files are kept, and the owner's restrictions still apply.
   */
  state: Type.Enum(["Waiting", "Following", "OwnerUnreachable", "Refused", "Closed", "Conflict", "Removed"]),
  reason: Type.Optional(
    Type.Enum(
      [
        "trashed",
        "deleted",
        "undeclared",
        "owner-left",
        "new-owner",
        "revoked",
        "unknown-rule",
        "unsupported",
        "not-custodian",
      ],
      { description: "Why it is closed or copies nothing, where the state does not tell. Releases add new ones." },
    ),
  ),
  /** In English: what is wrong, and what to do. */
  message: Type.Optional(Type.String()),
  suspended: Type.Boolean(),
  /** Whether it keeps content that the public may not see. */
  dark: Type.Boolean(),
  /** Present if it keeps only captures and texts. `files` and `bytes` are then those of its index files. */
  indexOnly: Type.Optional(Type.Boolean()),
  fullText: Type.Optional(
    Type.Enum(["Off", "Required"], {
      description:
        "`Off`: its text is not indexed here. `Required`: its group's setting `fullText: false` does not apply, because the collection is divided",
    }),
  ),
  /** Of the record in force. */
  version: Type.Optional(Count),
  /** RFC 3339: when the owner last confirmed it, since this node started. */
  confirmedAt: Type.Optional(Type.String()),
  /** What this archive stores. */
  files: Count,
  bytes: Count,
  /** The numbers in force. */
  copies: Type.Optional(Copies),
  /** The others, the owner first. */
  holders: Type.Array(MirrorHolderSchema),
  pending: Type.Array(PendingConsentSchema),
  /** Changes that the holder has declined. It can still consent to them. */
  declined: Type.Optional(Type.Array(PendingConsentSchema)),
  /** The local collection to which a take-over moved the files that the owner lacks. */
  ownFilesIn: Type.Optional(Type.String()),
});
export type MirrorStatus = Static<typeof MirrorStatusSchema>;

/** A collection that this archive may mirror. Its texts come from the peer. */
export const MirrorOfferSchema = Type.Object({
  owner: Type.String({ description: "Differs from the peer that was asked if that one holds a mirror itself" }),
  collection: Type.String({ description: "The owner's name for the collection" }),
  title: Type.String(),
  text: Type.String(),
  files: Count,
  bytes: Count,
  dark: Type.Boolean({ description: "Whether the mirror would keep content that the public may not see" }),
  mirroredAs: Type.Optional(Type.String({ description: "The local name, if this archive mirrors it already" })),
  suggestedName: Type.String({ description: "A local name that is free" }),
});
export type MirrorOffer = Readonly<Static<typeof MirrorOfferSchema>>;
