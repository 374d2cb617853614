/**
 * Messages by which a copy follows its source, the archive that first had the file: `POST /sync/sources` names the
 * sources of files, and `POST /sync/withheld` says what a source allows for them now.
 */
import Type, { type Static } from "typebox";
import { AccessSchema } from "./sync-messages.ts";

export const COPY_SOURCES = {
  sourcesPath: "/sync/sources",
  withheldPath: "/sync/withheld",
  files: 1_000,
  partners: 3_000,
  ranges: 10_000,
  requestBytes: 128 * 1024,
  responseBytes: 8 * 1024 ** 2,
} as const;

/** A hash or a node id. */
const Hex = Type.String({ pattern: "^[0-9a-f]{64}$" });
const Hashes = Type.Array(Hex, { maxItems: COPY_SOURCES.files });
const Name = Type.String({ pattern: "^[a-z0-9_-]{1,63}$" });
const Token = Type.String({ maxLength: 64 });
const Time = Type.String({ pattern: "^[0-9]{14}$" });

export const SourcesRequestSchema = Type.Object({ collection: Name, hashes: Hashes });

export const FileSourceSchema = Type.Object({
  /** Absent: the called node. */
  node_id: Type.Optional(Hex),
  /** The source's name for the collection; absent: the same. */
  collection: Type.Optional(Name),
  /** The files are in a mirror, whose owner may have copied them in turn. */
  mirrored: Type.Optional(Type.Boolean()),
  access: AccessSchema,
  hashes: Hashes,
});

export const SourcesResponseSchema = Type.Object({
  sources: Type.Array(FileSourceSchema, { maxItems: COPY_SOURCES.files }),
  /** Copies that their sources do not allow for the caller. */
  withheld: Hashes,
});
export type SourcesResponse = Static<typeof SourcesResponseSchema>;

export const HolderReportSchema = Type.Object({
  /** The `version` that the caller has applied to all its copies. */
  applied: Token,
  /** Its administrator has restored a page or file that the source withholds. */
  overruled: Type.Boolean(),
  /** Its administrator has lifted the source's level and list of partners. */
  widened: Type.Boolean(),
  /** It still stores files that the source withholds. */
  keeps: Type.Boolean(),
});
export type HolderReport = Static<typeof HolderReportSchema>;

export const WithheldRequestSchema = Type.Object({
  collection: Name,
  /** Asks what the called node has heard from this source; absent: asks the called node itself. */
  source: Type.Optional(Hex),
  hashes: Hashes,
  report: Type.Optional(HolderReportSchema),
});
export type WithheldRequest = Static<typeof WithheldRequestSchema>;

export const HiddenRangeSchema = Type.Object({
  key_from: Type.String(),
  key_to: Type.String(),
  time_from: Time,
  time_to: Time,
});

/** A file in none of the three lists is unknown to the source, which means nothing. */
export const WithheldResponseSchema = Type.Object({
  /** Changes whenever the source may withhold more. */
  version: Token,
  /** Changes whenever a file may have come back. */
  newest: Token,
  access: Type.Optional(AccessSchema),
  /** Who may have the files of a `Federation` collection. Only from the source, for one of them. */
  partners: Type.Optional(Type.Array(Hex, { maxItems: COPY_SOURCES.partners })),
  offered: Hashes,
  /** They may have hidden captures. */
  partly: Hashes,
  withheld: Hashes,
  /** Withheld files of which only `hidden` captures were erased, with the files that have the others. */
  replaced: Type.Optional(Type.Array(Type.Object({ hash: Hex, by: Hex }), { maxItems: COPY_SOURCES.files })),
  /** The hidden captures. Only for partners. */
  hidden: Type.Optional(Type.Array(HiddenRangeSchema, { maxItems: COPY_SOURCES.ranges })),
});
export type WithheldResponse = Static<typeof WithheldResponseSchema>;
