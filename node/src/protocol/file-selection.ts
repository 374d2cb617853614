/**
 * Messages by which a mirror chooses among the files of a collection: `POST /sync/select` and `POST /sync/originals`.
 * Unknown fields are ignored.
 */
import Type, { type Static } from "typebox";
import { SYNC_LIMITS } from "./sync-messages.ts";

export const FILE_SELECTION = {
  selectPath: "/sync/select",
  originalsPath: "/sync/originals",
  /** Files or revisits in one request. */
  items: 100,
  sites: 100,
  urlChars: 8_192,
  digestChars: 256,
  requestBytes: 4 * 1024 * 1024,
  responseBytes: SYNC_LIMITS.requestBytes,
} as const;

const Collection = Type.String({ minLength: 1, maxLength: 63 });
const Hash = Type.String({ pattern: "^[0-9a-f]{64}$" });
const Hashes = Type.Array(Hash, { maxItems: FILE_SELECTION.items });
const Bound = Type.String({ pattern: "^[0-9]{4,14}$" });

export const SelectRequestSchema = Type.Object({
  collection: Collection,
  hashes: Hashes,
  /** Hosts, each with its subdomains. Absent: all. */
  sites: Type.Optional(
    Type.Array(Type.String({ pattern: "^[^\\s/*?#@]+$", maxLength: 253 }), { maxItems: FILE_SELECTION.sites }),
  ),
  /** The first digits of a timestamp, inclusive. */
  from: Type.Optional(Bound),
  to: Type.Optional(Bound),
});
export type SelectRequest = Static<typeof SelectRequestSchema>;

export const SelectResponseSchema = Type.Object({
  /** Those of the files that have a capture of one of the sites within the period. */
  hashes: Hashes,
  /** Those of the files that only custodians get, whatever the sites and the period. */
  restricted: Type.Optional(Hashes),
});

export const OriginalsRequestSchema = Type.Object({
  collection: Collection,
  revisits: Type.Array(
    Type.Object({
      url: Type.String({ minLength: 1, maxLength: FILE_SELECTION.urlChars }),
      timestamp: Type.String({ pattern: "^[0-9]{14}$" }),
      /** Absent if it does not identify the content: the latest capture up to `timestamp` is meant. */
      digest: Type.Optional(Type.String({ maxLength: FILE_SELECTION.digestChars })),
    }),
    { maxItems: FILE_SELECTION.items },
  ),
});

/** For each revisit the file with its original, or `null`. */
export const OriginalsResponseSchema = Type.Object({
  files: Type.Array(Type.Union([Hash, Type.Null()]), { maxItems: FILE_SELECTION.items }),
});
