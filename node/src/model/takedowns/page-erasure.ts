/** The status of the erasure of a page, for the API, the web pages and the command line. */

import Type from "typebox";
import type { ValueOf } from "../../contract/schemas/schema-fields.ts";
import { PageWithdrawalSchema } from "./page-withdrawal.ts";

const optionalText = (description: string) => Type.Optional(Type.String({ description }));

const ErasedFileSchema = Type.Object({
  hash: Type.String({ description: "SHA-256 of the original" }),
  filename: optionalText("The name of the original, and of its copy"),
  copy: optionalText("SHA-256 of the copy without the page. Absent if the file had no other record"),
  records: Type.Integer({ description: "Records that the copy lacks" }),
  takenDownAt: optionalText("When this archive erased the original. Absent until then"),
});

/**
 * An erasure replaces a file by a copy without the page, and erases the original only once the read replicas, the backup and
 * the holders have that copy. These values say which of them the erasure is waiting for.
 */
export const ERASURE_WAITS = ["replica", "backup", "holder"] as const;
/**
 * The reasons why an erasure cannot rewrite a file without the page. `growing`: its source may still append to it.
 * `unsupported`: it is compressed with a zstd dictionary, which may itself quote the page.
 */
const REFUSALS = ["damaged", "growing", "in-place", "freed", "unsupported"] as const;
export type ErasureRefusal = (typeof REFUSALS)[number];

const ObstacleSchema = Type.Object({
  kind: Type.Enum([
    ...ERASURE_WAITS,
    ...REFUSALS,
    "index",
    "object-store",
    "trash",
    "shorter-version",
    "other-collection",
    "mirror",
    "crawl",
    "closed",
    "copy-missing",
    "failed",
    "unconfirmed",
    "other-history",
    "spare-volume",
    "unattributed",
    "unread",
    "unmerged",
    "deletions",
    "unknown-files",
    "text",
  ]),
  collection: optionalText("The collection that has the file. Absent unless the caller manages it"),
  hash: optionalText("The file that it concerns"),
  subject: optionalText(
    "The name of the file, holder, replica or volume claim, the message of a failure, or the number of `unread` files",
  ),
});
export type ErasureObstacle = ValueOf<typeof ObstacleSchema>;

const { address, from, to, reason } = PageWithdrawalSchema.properties;

export const ErasureStatusSchema = Type.Object({
  id: Type.String({ description: "That of the page's withdrawal" }),
  collection: Type.String({ description: "The collection from which the page is erased" }),
  address,
  from,
  to,
  reason,
  author: Type.String({ description: "Who asked for it, as given at the login" }),
  requestedAt: Type.String({ description: "When it was asked for" }),
  state: Type.Enum(["working", "waiting", "incomplete", "complete", "ended"], {
    description:
      "`complete`: no file of this archive has the page; holders and older backups may. `ended`: the withdrawal was lifted",
  }),
  completedAt: optionalText("Set while it is complete"),
  skipsHolders: Type.Boolean({ description: "Whether originals are taken down before the holders have the copies" }),
  isStalled: Type.Boolean({ description: "Whether it is reported as a problem" }),
  files: Type.Array(ErasedFileSchema, { description: "The files that were rewritten" }),
  obstacles: Type.Array(ObstacleSchema, { description: "Why it is not complete" }),
});
export type ErasureStatus = ValueOf<typeof ErasureStatusSchema>;
