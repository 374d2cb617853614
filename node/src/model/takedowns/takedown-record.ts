/** The record of a takedown: what was hidden or erased, and where the content may remain. */
import Type from "typebox";
import type { ValueOf } from "../../contract/schemas/schema-fields.ts";
import { ErasureStatusSchema } from "./page-erasure.ts";
import { FirstWithdrawalSchema, PageWithdrawalSchema } from "./page-withdrawal.ts";

export const TakedownId = Type.String({
  pattern: "^([0-9a-f]{16}|[0-9a-f]{64})$",
  description: "`id` of a page's withdrawal, or SHA-256 of a withdrawn file",
});

/**
 * The places where traces of the content can remain after any takedown, or which the archive cannot check. Every record of a
 * takedown lists all of them as a caveat.
 */
export const REMAINS = [
  "journal",
  "fragments",
  "sources",
  "bucket-versions",
  "snapshots",
  "proxies",
  "policy-copies",
  "quotations",
] as const;

const optionalText = (description: string) => Type.Optional(Type.String({ description }));
const { from, to } = PageWithdrawalSchema.properties;

const ItemSchema = Type.Object({
  collection: Type.String({ description: "The collection from which it was withdrawn" }),
  id: TakedownId,
  subject: Type.String({ description: "The address of the page, or the name of the file" }),
  from,
  to,
  state: Type.Enum(["hidden", "erased", "lifted"], {
    description:
      "In this archive. `hidden`: a stored file may still have it. `lifted`: the withdrawal of an erased page has ended",
  }),
  at: optionalText("When it was withdrawn, if known"),
  author: optionalText("Who withdrew it, if known"),
  reason: optionalText("Why, if known"),
  first: Type.Optional(FirstWithdrawalSchema),
  erasure: Type.Optional(ErasureStatusSchema),
  stillIn: Type.Array(Type.String(), {
    description: "Other collections that the caller may read and that still have it",
  }),
});
export type TakedownItem = ValueOf<typeof ItemSchema>;

export const TakedownRecordSchema = Type.Object({
  checkedAt: Type.String({ description: "When the record was made" }),
  items: Type.Array(ItemSchema, { description: "The page or file, and the pages that were taken down with it" }),
  holders: Type.Array(
    Type.Object({
      collection: Type.String(),
      nodeId: Type.String(),
      name: Type.String(),
      state: Type.Enum(["hidden", "reportedly-erased", "overruled", "unknown"]),
    }),
    { description: "What each holder has last reported" },
  ),
  backups: Type.Object(
    {
      state: Type.Enum(["not-configured", "none", "kept", "unknown"]),
      names: Type.Array(Type.String()),
    },
    { description: "Whether the destination of backups has the bytes, and in which backups" },
  ),
  remains: Type.Array(Type.Enum(REMAINS), { description: "What remains, or cannot be checked" }),
});
export type TakedownRecord = ValueOf<typeof TakedownRecordSchema>;

/** The takedown of a file has the file's hash as its id. */
export const isFileId = (id: string): boolean => id.length === 64;
