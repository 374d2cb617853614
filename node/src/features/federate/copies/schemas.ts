/** JSON schemas of the copy map in the API. */
import Type from "typebox";
import { CopyMapSchema, FileCopiesSchema, nodeIds } from "../../../contract/reports/copy-map.ts";
import { TransferProgressSchema } from "../../../contract/reports/transfer-progress.ts";
import { count, list, text } from "../../../contract/schemas/schema-fields.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { JournalCheckSchema } from "../../operate/journal/schemas.ts";

export const CopiesSchema = Type.Object({
  ...CopyMapSchema.properties,
  transfers: list(TransferProgressSchema, "What this archive is copying now"),
});

export const FilesSchema = Type.Object({
  files: Type.Array(FileCopiesSchema),
  next: Type.Optional(text("`after` for the next page; absent on the last one")),
});

export const ReceiptSchema = Type.Object({
  accepted: nodeIds("Holders that will verify their copies"),
  skipped: nodeIds("Holders that did not respond, refused, or are too old"),
});

export const Cursor = Type.String({ maxLength: 256, description: "`next` of the previous page" });

export const StoredFilesCheck = Type.Object({
  checked: count("Files that were checked; one that is in two collections counts twice"),
  found: count("Files that were missing or damaged, including those that have been repaired since"),
  damaged: list(
    Type.Object({ hash: Hash, fault: Type.Enum(["missing", "damaged"]), reason: text("What is wrong") }),
    "Files that are not repaired yet; at most a thousand",
  ),
  damagedKeys: Type.Optional(list(text("What is wrong"), "Key files that are missing or damaged, if there are any")),
  journal: Type.Optional(JournalCheckSchema),
  member: Type.Optional(Type.Literal("replica", { description: "A read replica has checked only its own files" })),
});

export const FreedRowSchema = Type.Object({
  collection: CollectionName,
  hash: Hash,
  size: Type.Integer({ minimum: 0, description: "Size of the file in bytes" }),
  freed_at: Type.String({ description: "When the copy was deleted, RFC 3339" }),
  holders: Type.Array(Type.String(), { description: "Node ids of the peers that promised to keep the file" }),
});
