/** Entries of the kind `sources`. */

import Type, { type Static } from "typebox";
import { Addressing, BucketCredentials, BucketName, Region, ServiceUrl } from "../config/bucket-fields.ts";
import { ScheduleZoneSchema } from "../config/time-zone.ts";
import type { Allowance } from "./allowances.ts";
import type { EntryKind, FieldProblem } from "./entry-kind.ts";
import { NAME, PATH, SCHEDULE, urlListProblem, urlProblem } from "./fields.ts";

/** Of a configuration file or an ArchiveNode. */
export const MAX_DECLARED_SOURCES = 64;

/** A location from which the node imports archive files automatically. */
export const SourceConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the source." }),
  collection: Type.String({ ...NAME, description: "Collection in which the files are stored." }),
  schedule: Type.Optional(
    Type.String({
      ...SCHEDULE,
      description: "When to check for new files: cron with five fields.",
      "x-absent": "every five minutes, or less often for a large source with `inPlace`",
    }),
  ),
  timeZone: ScheduleZoneSchema,
  inPlace: Type.Optional(
    Type.Boolean({
      description:
        "Index the files and serve them from where they are, without a copy. The location is only read. Not for `wasapi`.",
      "x-absent": "the files are copied into the archive",
    }),
  ),
  copy: Type.Optional(
    Type.Boolean({
      description:
        "With `inPlace`: also copy the files into the archive's own storage, in the background. Each is served from the source until its copy is verified.",
      "x-absent": "false",
    }),
  ),
  from: Type.Union(
    [
      Type.Object({
        folder: Type.String({ ...PATH, description: "Archive files in this folder and its subfolders." }),
      }),
      Type.Object({
        urls: Type.Array(Type.String(ServiceUrl), { minItems: 1, maxItems: 64, description: "URLs of archive files." }),
      }),
      Type.Object({
        wasapi: Type.String({ ...ServiceUrl, description: "URL of the `webdata` endpoint of a WASAPI service." }),
        sourceCollection: Type.Optional(
          Type.String({
            minLength: 1,
            maxLength: 253,
            description: "Collection of that service.",
            "x-absent": "all that the credentials can read",
          }),
        ),
        credentials: Type.Optional(
          Type.String({
            ...PATH,
            description:
              "Folder with the files `username` and `password`, or `token`; and `host`, the host name of the service.",
            "x-absent": "none are sent",
          }),
        ),
      }),
      Type.Object({
        s3: Type.String({ ...ServiceUrl, description: "URL of an S3 service." }),
        bucket: Type.String({ ...BucketName, description: "Bucket with archive files." }),
        prefix: Type.Optional(
          Type.String({ maxLength: 1024, description: "Key prefix.", "x-absent": "the whole bucket" }),
        ),
        region: Region,
        addressing: Type.Optional(Addressing),
        credentials: BucketCredentials,
      }),
      Type.Object({
        azure: Type.String({ ...ServiceUrl, description: "URL of an Azure storage account." }),
        bucket: Type.String({ ...BucketName, description: "Container with archive files." }),
        prefix: Type.Optional(
          Type.String({ maxLength: 1024, description: "Prefix of the blob names.", "x-absent": "the whole container" }),
        ),
        credentials: Type.Optional(
          Type.String({
            ...PATH,
            description: "Folder with the file `account-key` or `sas-token`: see [Azure](azure.md).",
            "x-absent": "the workload identity of the process; without one, requests are anonymous",
          }),
        ),
      }),
    ],
    { description: "The location: `folder`, `urls`, `wasapi`, `s3` or `azure`, with its related fields." },
  ),
});
export type SourceConfig = Static<typeof SourceConfigSchema>;

/** A source that the operator declares for somebody who may not change the archive. It is restricted like one of users. */
export type ConfinedSource = SourceConfig & { readonly confinedTo: Allowance };

/** Users cannot grant themselves anything with this member. */
export function confinementOf(entry: { readonly owner: string; readonly value: SourceConfig }): Allowance | undefined {
  return entry.owner === "operator" ? (entry.value as Partial<ConfinedSource>).confinedTo : undefined;
}

export const SOURCES: EntryKind<SourceConfig> = {
  schema: SourceConfigSchema,
  editKind: "source",
  keyOf: ({ name }) => name,
  collectionOf: ({ collection }) => collection,
  problemOf: locationProblem,
};

function locationProblem({ from, inPlace, copy }: SourceConfig): FieldProblem | undefined {
  if (copy === true && inPlace !== true)
    return { path: "/copy", problem: "a source without inPlace copies its files anyway: remove copy" };
  if (inPlace === true && "wasapi" in from)
    return { path: "/inPlace", problem: "files of a WASAPI service cannot stay in place: remove inPlace" };
  if ("urls" in from) return urlListProblem("/from/urls", from.urls);
  if ("s3" in from) return urlProblem("/from/s3/0", from.s3);
  if ("azure" in from) return urlProblem("/from/azure", from.azure);
  return "wasapi" in from ? urlProblem("/from/wasapi/0", from.wasapi) : undefined;
}

/** Without queries, which may be signatures. */
export function locationText({ from }: SourceConfig): string {
  if ("folder" in from) return from.folder;
  const plain = (url: string) => url.replace(/[?#].*/s, "");
  if ("urls" in from) return `${plain(from.urls[0] ?? "")}${from.urls.length > 1 ? ` (+${from.urls.length - 1})` : ""}`;
  if ("wasapi" in from) return plain(from.wasapi);
  const service = plain("s3" in from ? from.s3 : from.azure).replace(/\/$/, "");
  return `${service}/${from.bucket}/${from.prefix ?? ""}`;
}
