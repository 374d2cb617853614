/** The response to an accepted upload, in one request or resumable. Pure. */
import Type from "typebox";
import type { WaczReceipt } from "../../../archive/archive.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { warningsOf } from "../../../model/files/upload-warnings.ts";
import { UploadReceiptSchema } from "../../../web/responses/schemas.ts";

const SIGNATURE = {
  isValid: Type.Boolean({ description: "The signature is correct, and the package has exactly the signed files" }),
  reason: Type.Optional(Type.String({ description: "Why it is not valid" })),
  created: Type.Optional(Type.String({ description: "Time of signing, according to the signer" })),
  publicKey: Type.Optional(Type.String({ description: "The key that signed, base64 SPKI" })),
  nodeId: Type.Optional(Type.String({ description: "The archive node that owns this key" })),
  domain: Type.Optional(Type.String({ description: "The website whose certificate signed" })),
};
const PackedName = Type.String({ description: "Name in the package" });

export const WaczReceiptSchema = Type.Object({
  files: Type.Array(Type.Object({ filename: PackedName, ...UploadReceiptSchema.properties }), {
    description: "Archive files that were accepted",
  }),
  refused: Type.Array(
    Type.Object({ filename: PackedName, detail: Type.String({ description: "Why it was rejected" }) }),
    { description: "Archive files that were rejected, or that the package lists but lacks" },
  ),
  signature: Type.Optional(
    Type.Object(SIGNATURE, {
      description:
        "Signature of the package; absent if it has none. Invalid also if that of a nested package is. Files are " +
        "accepted even if it is invalid",
    }),
  ),
  nested: Type.Optional(
    Type.Array(
      Type.Object({ filename: PackedName, signature: Type.Object(SIGNATURE, { description: "Its signature" }) }),
      { description: "Signed packages inside the package" },
    ),
  ),
  complete: Type.Optional(Type.Boolean({ description: "`false`: a part was rejected or cannot be read" })),
  warnings: Type.Optional(
    Type.Array(Type.String(), { description: "Rejected and unreadable parts, wrong digests, an invalid signature" }),
  ),
});

/** `hash` and `size` describe the body, even for a WACZ file. The other numbers are totals over its archive files. */
export const StoredSchema = Type.Object({
  ...UploadReceiptSchema.properties,
  ...Type.Partial(WaczReceiptSchema).properties,
});

export function storedReply(stored: IngestReceipt | WaczReceipt) {
  if (!("files" in stored)) return { ...receiptReply(stored), ...warningsReply(stored) };
  const { hash, size, files } = stored;
  const sumOf = (count: (file: IngestReceipt) => number) => files.reduce((sum, file) => sum + count(file), 0);
  return {
    hash,
    size,
    records: sumOf(({ records }) => records),
    captures: sumOf(({ captures }) => captures),
    damaged: files.flatMap(({ damaged }) => damaged),
    ...packageReply(stored),
  };
}

export function packageReply(stored: WaczReceipt) {
  const { files, refused, signature, nested = [] } = stored;
  return {
    files: files.map((file) => ({ filename: file.filename, ...receiptReply(file) })),
    refused: refused.map(({ filename, error }) => ({ filename, detail: error.message })),
    ...(signature && { signature }),
    ...(nested.length > 0 && { nested: [...nested] }),
    ...warningsReply(stored),
  };
}

function warningsReply(stored: IngestReceipt | WaczReceipt) {
  const { isComplete, warnings } = warningsOf(stored);
  return warnings.length === 0 ? {} : { complete: isComplete, warnings: [...warnings] };
}

function receiptReply({ hash, size, records, captures, damaged, digests }: IngestReceipt) {
  return { hash, size, records, captures, damaged: [...damaged], ...(digests && { digests }) };
}
