/**
 * Messages of `GET /sync/index`, by which an index-only mirror reads the captures and texts of one file instead of its
 * bytes. Unknown fields are ignored.
 */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { NAME } from "../contract/settings/fields.ts";
import { CaptureSchema } from "./capture-messages.ts";

export const FILE_INDEX = {
  feature: "file-index",
  /** Its sender never omits a capture or text for lack of time without marking the page as partial. */
  version2Feature: "file-index-2",
  path: "/sync/index",
  captures: 500,
  responseBytes: 16 * 1024 ** 2,
  /** Captures with a longer URL, redirect or request body are not sent. Longer texts are cut. */
  chars: { url: 16_384, title: 1_000, headings: 20_000, body: 1_000_000, language: 35 },
} as const;

const text = (maxLength: number) => Type.String({ maxLength });
const { timestamp, url, mime, status, digest } = CaptureSchema.properties;
const { chars } = FILE_INDEX;
const Position = Type.Integer({ minimum: 0, maximum: 2 ** 31 });

export const FileIndexQuery = Type.Object({
  collection: Type.String(NAME),
  hash: Sha256Hex,
  from: Type.Optional(Type.Integer({ ...Position, description: "The `next` of the previous page" })),
});

const TextSchema = Type.Object({
  /** The type that the content really has. */
  mime,
  title: text(chars.title),
  /** Shown in place of `title`, but not indexed. */
  shown_title: Type.Optional(text(chars.title)),
  headings: text(chars.headings),
  body: text(chars.body),
  /** Text that the page's styles hide. It matches, but does not add to the score. */
  concealed: Type.Optional(text(chars.body)),
  language: Type.Optional(text(chars.language)),
  /** Where the main text ends in `body`, in UTF-16 code units. Menus follow. */
  main_chars: Type.Optional(Position),
  /** Why some or all of the text is missing. */
  omission: Type.Optional(text(35)),
});
export type IndexedText = Static<typeof TextSchema>;

/** It has no key: the receiver derives that from the URL, so that its rules cannot be evaded. */
export const IndexedCaptureSchema = Type.Object({
  url,
  timestamp,
  mime,
  status,
  digest,
  type: Type.Enum(["response", "revisit", "resource", "metadata", "conversion"]),
  method: Type.Optional(Type.Enum(["POST", "PUT", "PATCH", "DELETE"])),
  request_body: Type.Optional(text(chars.url)),
  redirect: Type.Optional(text(chars.url)),
  /** The URL that a revisit names as its original. */
  refers_to: Type.Optional(url),
  /** Absent for revisits, and for what is not searchable. */
  text: Type.Optional(TextSchema),
});
export type IndexedCapture = Static<typeof IndexedCaptureSchema>;

export const FileIndexPageSchema = Type.Object({
  /** In the order of the file. */
  captures: Type.Array(IndexedCaptureSchema, { maxItems: FILE_INDEX.captures }),
  /** Captures were left out, because the collection does not show them to the public, or they were not read. */
  partial: Type.Boolean(),
  /** Absent on the last page. */
  next: Type.Optional(Position),
});
export type FileIndexPage = Static<typeof FileIndexPageSchema>;
