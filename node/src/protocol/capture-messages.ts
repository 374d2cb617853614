/**
 * Messages of `GET /captures?url=`, by which a node asks a peer which captures of a URL it has. The captures themselves
 * are below the same path; see `search-messages.ts`. Unknown fields are ignored.
 */
import Type from "typebox";
import { CAPTURES_PATH, FileHash } from "./search-messages.ts";

export const CAPTURE_LIST = {
  path: CAPTURES_PATH,
  /** Maximum captures per response. */
  rows: 10_000,
  /** Maximum response size. Most captures of a URL share a few spellings of it. */
  bytes: 16 * 1024 * 1024,
  urlChars: 8_192,
} as const;

const Timestamp = Type.String({ pattern: "^[0-9]{14}$" });

export const CaptureListQuery = Type.Object({
  url: Type.String({ minLength: 1, maxLength: CAPTURE_LIST.urlChars }),
  audience: Type.Optional(Type.String({ maxLength: 32, description: "As in `POST /search`" })),
  near: Type.Optional(
    Type.String({ pattern: "^[0-9]{1,14}$", description: "Only the capture that is shown for this time" }),
  ),
  use: Type.Optional(
    Type.String({ maxLength: 32, description: "`resource`: `near` is the time of the page that embeds this URL" }),
  ),
  requested_url: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 16_384,
      description: "`url` is shown in place of this URL, whose access rules apply too",
    }),
  ),
  from: Type.Optional(Timestamp),
  limit: Type.Integer({ minimum: 1, maximum: CAPTURE_LIST.rows, default: CAPTURE_LIST.rows }),
});

export const CaptureSchema = Type.Object({
  collection: Type.String({ pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 }),
  timestamp: Timestamp,
  url: Type.String({ minLength: 1, maxLength: 16_384 }),
  mime: Type.String({ maxLength: 255 }),
  status: Type.Optional(Type.Integer({ minimum: 0, maximum: 999 })),
  digest: Type.String({ maxLength: 200 }),
  file: Type.Optional(FileHash),
});

export const CaptureListSchema = Type.Object({
  /** Oldest first. */
  captures: Type.Array(CaptureSchema, { maxItems: CAPTURE_LIST.rows }),
});
