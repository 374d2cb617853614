/** JSON schemas of `/api/v1`. The OpenAPI document is generated from them, too. */
import Type from "typebox";
import { count } from "../../contract/schemas/schema-fields.ts";
import { FileOriginSchema } from "./file-origin-schema.ts";
import { PROBLEM_TYPE, PROBLEMS } from "./problem.ts";

export const COLLECTION_NAME_PATTERN = "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
export const CollectionName = Type.String({
  pattern: COLLECTION_NAME_PATTERN,
  maxLength: 63,
  description: "Name of a collection",
});
const hash = (description: string) => Type.String({ pattern: "^[0-9a-f]{64}$", description });
export const Hash = hash("SHA-256 of the file, lower-case hex");
/** In the path of a request. Peers send only lower case. */
export const TypedHash = Type.String({ pattern: "^[0-9a-fA-F]{64}$", description: "SHA-256 of the file, in hex" });
export const ListCursor = hash("`next` of the previous page");

const DamagedRangeSchema = Type.Object({
  offset: Type.Integer({ minimum: 0, description: "First byte" }),
  length: Type.Integer({ minimum: 0, description: "Number of bytes" }),
  reason: Type.String({ description: "Description of the damage" }),
});

const Size = count("Size of the file in bytes");
const Records = count("Records in the file");
const Captures = count("Captures that were indexed");
const DigestCountsSchema = Type.Object(
  {
    verified: count("Digests that match their record"),
    mismatched: count("Digests that do not match"),
    unsupported: count("Digests with an unsupported algorithm"),
    chunked: count("Of the verified ones: payload digests of the body while it was still chunked"),
    block: count("Of the verified ones: payload digests of the whole block"),
    segments: Type.Optional(count("Segments of records, whose payload digests cannot be checked")),
  },
  { description: "Result of checking the digests that the records declare" },
);

export const UploadReceiptSchema = Type.Object({
  hash: Hash,
  size: Size,
  records: Records,
  captures: Captures,
  damaged: Type.Array(DamagedRangeSchema, { description: "Ranges that cannot be read" }),
  digests: Type.Optional(DigestCountsSchema),
});

export const FileFaultSchema = Type.Union([Type.Literal("missing"), Type.Literal("damaged")], {
  description:
    "Present while the stored file is missing or damaged. It does not count as held, and cannot be downloaded",
});

export const BlobInfoSchema = Type.Object({
  hash: Hash,
  filename: Type.Optional(Type.String({ description: "File name given by the uploader" })),
  size: Size,
  format: Type.Union([Type.Literal("warc"), Type.Literal("arc"), Type.Literal("unknown")], {
    description: "Format of the file",
  }),
  compression: Type.Union([Type.Literal("none"), Type.Literal("gzip"), Type.Literal("zstd")], {
    description: "Compression of the file",
  }),
  state: Type.Union([Type.Literal("captured"), Type.Literal("searchable"), Type.Literal("failed")], {
    description: "`captured`: can be found by URL. `searchable`: can also be found by its text. `failed`: see `reason`",
  }),
  records: Records,
  captures: Captures,
  damaged: Type.Array(DamagedRangeSchema, {
    description: "Ranges that cannot be read; in file lists, only the first hundred",
  }),
  damagedRanges: count("Number of these ranges"),
  damagedBytes: count("Bytes in these ranges"),
  digests: Type.Optional(DigestCountsSchema),
  fault: Type.Optional(FileFaultSchema),
  reason: Type.Optional(Type.String({ description: "The fault, or why the text could not be indexed completely" })),
  receivedAt: Type.String({ description: "When the file was received" }),
  origin: FileOriginSchema,
  inPlaceAt: Type.Optional(
    Type.String({ description: "The source from which the file is read; absent if the archive has its own copy" }),
  ),
});

const ProblemSchema = Type.Object(
  {
    type: Type.String(),
    title: Type.String(),
    status: Type.Integer(),
    detail: Type.String(),
    instance: Type.String(),
    code: Type.String({
      enum: Object.keys(PROBLEMS),
      description: "Error code. docs/reference/errors.md says what to do about each",
    }),
    retryable: Type.Boolean(),
    retry_after_ms: Type.Optional(Type.Integer({ minimum: 0 })),
  },
  { description: "RFC 9457 problem" },
);

const problemReply = { description: "A problem", content: { [PROBLEM_TYPE]: { schema: ProblemSchema } } };

/** For the `response` of every route. */
export const ProblemReplies = { "4xx": problemReply, "5xx": problemReply };

/** Replies that are not JSON, by media type. */
export function textReply(description: string, ...mediaTypes: readonly string[]) {
  const schema = Type.String();
  return { description, content: Object.fromEntries(mediaTypes.map((type) => [type, { schema }])) };
}
