/** The operations on the files that a restore has found in the bucket, but not in the journal. */

import Type from "typebox";
import { BucketError } from "../../../../archive/bucket/errors.ts";
import { OffloadError } from "../../../../buckets/offload/errors.ts";
import { UnknownFileSchema } from "../../../../buckets/offload/restore/unknown-list.ts";
import { Sha256Hex } from "../../../../contract/cryptography/sha256.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { operationsWith } from "../../../../operations/operation.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";

const operation = operationsWith<FeatureNeeds>();

export const DEFAULT_TARGET = "found-files";
const PATH = "/api/v1/unknown-files";

export const UNKNOWN_FILE_OPERATIONS = {
  "unknown-files": operation.readOnly({
    summary: "The files in the archive's bucket that it does not know after a restore or a failover",
    output: Type.Array(UnknownFileSchema),
    run: ({ unknownFiles }, _input, { signal }) => unknownFiles.list(signal),
    http: { route: `GET ${PATH}`, list: { name: "files", keyOf: ({ hash }) => hash } },
  }),
  "unknown-files-import": operation({
    summary: "Import the unknown files into a private collection",
    description: `The collection, by default \`${DEFAULT_TARGET}\`, is created if necessary, and gets the page withdrawals of all others. A repeated call continues an interrupted one.`,
    input: Type.Object({ collection: Type.Optional(CollectionName) }),
    output: Type.Object({
      collection: Type.String(),
      imported: Type.Integer({ minimum: 0 }),
      failed: Type.Array(Sha256Hex, { description: "Files whose objects are gone or damaged" }),
    }),
    timeoutMs: 30 * 60_000,
    run: async ({ unknownFiles }, { collection = DEFAULT_TARGET }, { author, signal }) => ({
      collection,
      ...(await unknownFiles.importInto(collection, author, signal).catch(refuse)),
    }),
    audit: (_input, { collection, imported }) =>
      imported === 0 ? undefined : { action: "import-unknown-files", collection, subject: String(imported) },
    http: `POST ${PATH}/import`,
  }),
  "unknown-files-dismiss": operation({
    summary: "Stop listing the unknown files",
    description: "Their objects stay in the bucket, except those that the backup records as deleted or freed.",
    output: Type.Object({ dismissed: Type.Integer({ minimum: 0 }) }),
    run: async ({ unknownFiles }, _input, { signal }) => ({ dismissed: await unknownFiles.dismiss(signal) }),
    audit: (_input, { dismissed }) =>
      dismissed === 0 ? undefined : { action: "dismiss-unknown-files", subject: String(dismissed) },
    http: `POST ${PATH}/dismiss`,
  }),
};

function refuse(error: unknown): never {
  const isRefusal = error instanceof OffloadError || error instanceof BucketError;
  throw isRefusal ? new OperationError("REFUSED", { message: error.message }) : error;
}
