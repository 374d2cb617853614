/** Fields that address a bucket, in sources and in the storage of files. */
import Type, { type Static } from "typebox";
import { PATH } from "../settings/fields.ts";

export const ServiceUrl = { minLength: 1, maxLength: 2048 };
export const BucketName = { minLength: 1, maxLength: 255 };
export const Provider = Type.Union([Type.Literal("S3"), Type.Literal("Azure")], {
  description: "`S3`: any service with the S3 API. `Azure`: [Azure Blob Storage](azure.md).",
  "x-absent": "`S3`",
});
export type BucketProvider = Static<typeof Provider>;
export const Region = Type.Optional(
  Type.String({ minLength: 1, maxLength: 64, description: "Region of the bucket.", "x-absent": "`us-east-1`" }),
);
export const Addressing = Type.Union([Type.Literal("Path"), Type.Literal("VirtualHost")], {
  description:
    "How requests address the bucket. `Path`: in the URL path. `VirtualHost`: as a subdomain of the service, " +
    "which some services require.",
  "x-absent": "`Path`",
});
export type BucketAddressing = Static<typeof Addressing>;
export const Encryption = Type.Union([Type.Literal("AES256"), Type.Literal("aws:kms"), Type.Literal("aws:kms:dsse")], {
  description: "The [server-side encryption](object-storage.md#encryption) that uploads to S3 request.",
  "x-absent": "`aws:kms` with `kmsKey`; otherwise the default of the bucket",
});
export type BucketEncryption = Static<typeof Encryption>;
export const KmsKey = Type.String({
  pattern: "^[!-~]+$",
  maxLength: 2048,
  description: "ARN of the KMS key for uploads to S3. Not with `AES256`.",
  "x-absent": "the service chooses the key",
});
export const BucketCredentials = Type.Optional(
  Type.String({
    ...PATH,
    description:
      "Folder with the files `access-key-id` and `secret-access-key`, and optionally `session-token` and `ca.crt`. Without `access-key-id`, the files `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN` are used. Without any keys, the role of the process is used: see [Access with a role](object-storage.md#access-with-a-role). For Azure: `account-key` or `sas-token`; without them, the workload identity of the process.",
    "x-absent": "the role of the process; without a role, requests are not signed",
  }),
);

export const StorageFolder = Type.String({
  ...PATH,
  description:
    "A [folder](folders.md) in place of a bucket, for example on a file share. It needs `archive-node folder init`.",
});
export const BackupFolder = Type.Object({
  folder: StorageFolder,
  archive: Type.Optional(
    Type.String({
      pattern: "^[0-9a-f]{64}$",
      description: "Node id of the archive whose backups are restored.",
      "x-absent": "this archive",
    }),
  ),
});
/** A text is the path of a folder with the settings of a bucket. */
export type BackupLocation = string | Static<typeof BackupFolder>;
