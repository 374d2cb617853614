/** Copies of a page or a site from an archive that speaks Memento or CDX: what is asked for, and the progress. */
import Type, { type Static } from "typebox";
import { MAX_DATE_CHARS } from "../../contract/input/date-input.ts";
import { count } from "../../contract/schemas/schema-fields.ts";

export const COPY_SCOPES = ["page", "site"] as const;
export const COPY_VERSIONS = ["latest", "all"] as const;
export const COPY_LIMITS = {
  captures: { default: 10_000, maximum: 100_000 },
  bytes: { default: 1024 ** 3, maximum: 100 * 1024 ** 3 },
} as const;

const date = (description: string) => Type.Optional(Type.String({ maxLength: MAX_DATE_CHARS, description }));

export const CopyRequestSchema = Type.Object({
  archive: Type.String({ minLength: 1, maxLength: 128, description: "Id of the other archive" }),
  url: Type.String({ minLength: 1, maxLength: 2048, description: "Address of the page or site" }),
  collection: Type.String({ minLength: 1, maxLength: 63, description: "Receives the captures" }),
  scope: Type.Optional(
    Type.Enum([...COPY_SCOPES], { description: "`page` (default) with its resources, or `site`: all pages below it" }),
  ),
  versions: Type.Optional(
    Type.Enum([...COPY_VERSIONS], {
      description: "Of each page in the period: the `latest` capture (default), or `all`",
    }),
  ),
  from: date("Pages that were captured earlier are left out"),
  to: date("Pages that were captured later are left out"),
  max_captures: Type.Optional(
    Type.Integer({ minimum: 1, maximum: COPY_LIMITS.captures.maximum, description: "Default: 10,000" }),
  ),
  max_bytes: Type.Optional(
    Type.Integer({ minimum: 1, maximum: COPY_LIMITS.bytes.maximum, description: "Default: 1 GiB" }),
  ),
});
export type CopyRequest = Static<typeof CopyRequestSchema>;

export const ArchiveCopySchema = Type.Object({
  id: Type.String(),
  ...CopyRequestSchema.properties,
  ...Type.Required(Type.Pick(CopyRequestSchema, ["scope", "versions", "max_captures", "max_bytes"])).properties,
  archive_name: Type.String(),
  started_at: Type.String({ description: "RFC 3339" }),
  state: Type.Enum(["waiting", "running", "finished", "limited", "cancelled", "failed"], {
    description: "`waiting`: for other copies to end. `limited`: a limit was reached before everything was copied",
  }),
  problem: Type.Optional(Type.String({ description: "Why it failed, or why it makes no progress now" })),
  stored: count("Captures that were added to the collection, durably"),
  received: count("Further captures that have arrived and are not stored yet"),
  bytes: count("Size of the stored and received captures"),
  held: count("Captures that the collection had already"),
  excluded: count("Captures that this archive excludes or has withdrawn"),
  missing: count("Addresses that the other archive does not have, or has only as errors"),
  failed: count("Addresses that could not be read, or that the other archive refuses"),
  left: count("Addresses that are known and not handled yet"),
  gaps: Type.Array(Type.Object({ url: Type.String(), reason: Type.String() }), {
    description: "The first 50 addresses that are missing, failed or were read only in part",
  }),
});
export type ArchiveCopy = Static<typeof ArchiveCopySchema>;

export const isCopyActive = ({ state }: Pick<ArchiveCopy, "state">): boolean =>
  state === "waiting" || state === "running";
