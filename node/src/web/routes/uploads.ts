/** `POST /api/v1/collections/{name}/warcs` and `.../wacz`: uploads. `ingest` stores the received files. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { parse } from "content-disposition";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { AccessPolicy } from "../../archive/access.ts";
import type { UploadReceipt, UploadService, WaczReceipt } from "../../archive/archive.ts";
import { authorOf } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { UploadSlots } from "../limits/upload-slots.ts";
import type { CallerOf } from "../requests/authenticate.ts";
import { declaredSha256 } from "../requests/digest-fields.ts";
import { sendContinueIfExpected } from "../requests/expect-continue.ts";
import { withoutIdleLimit } from "../requests/idle-limit.ts";
import { type BodyLimits, pacedBody } from "../requests/paced-body.ts";
import { requestSignal } from "../requests/request-signal.ts";
import { HttpProblem } from "../responses/problem.ts";
import { CollectionName, ProblemReplies, UploadReceiptSchema } from "../responses/schemas.ts";

/** For the API documentation only. Clients often send another type, so the format is detected from the first bytes. */
const WARC_TYPES = ["application/warc", "application/gzip", "application/zstd", "application/octet-stream"];
const WACZ_TYPES = ["application/wacz", "application/zip", "application/octet-stream"];
/** Bodies are streams with their own limit. Fastify's limit is for bodies that it reads itself. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

export interface UploadRoutesOptions {
  readonly uploads: UploadService;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly body: BodyLimits;
  readonly slots: UploadSlots;
  readonly isDraining: () => boolean;
  readonly changes?: AuditLogService | undefined;
}

const Params = Type.Object({ name: CollectionName });
const UploadQuery = Type.Object(
  {
    filename: Type.Optional(
      Type.String({ minLength: 1, maxLength: 255, description: "Name of the file in lists of captures" }),
    ),
    again: Type.Boolean({
      default: false,
      description: "Accept the file even if it was withdrawn from this collection; for administrators",
    }),
  },
  { additionalProperties: false },
);
const WaczReceiptSchema = Type.Object({
  files: Type.Array(
    Type.Object({
      filename: Type.String({ description: "Name in the package" }),
      ...UploadReceiptSchema.properties,
    }),
    { description: "Archive files that were accepted" },
  ),
  refused: Type.Array(
    Type.Object({
      filename: Type.String({ description: "Name in the package" }),
      detail: Type.String({ description: "Why it was rejected" }),
    }),
    {
      description: "Archive files that were rejected",
    },
  ),
  signature: Type.Optional(
    Type.Object(
      {
        isValid: Type.Boolean(),
        reason: Type.Optional(Type.String({ description: "Why it is not valid" })),
        created: Type.Optional(Type.String({ description: "Time of signing, according to the signer" })),
        publicKey: Type.Optional(Type.String({ description: "The key that signed, base64 SPKI" })),
        nodeId: Type.Optional(Type.String({ description: "The archive node that owns this key" })),
        domain: Type.Optional(Type.String({ description: "The website whose certificate signed" })),
      },
      { description: "Signature of the package; absent if it has none. Files are accepted even if it is invalid" },
    ),
  ),
});
/** `hash` and `size` describe the body, even for a WACZ file. The other numbers are totals over its archive files. */
const StoredSchema = Type.Object({
  ...UploadReceiptSchema.properties,
  ...Type.Partial(WaczReceiptSchema).properties,
});

export const uploadRoutes: FastifyPluginAsyncTypebox<UploadRoutesOptions> = async (app, options) => {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", (_request, _payload, done) => done(null));
  const shared = { security: [{ token: [] }], params: Params, querystring: UploadQuery };

  app.post(
    "/api/v1/collections/:name/warcs",
    {
      bodyLimit: UNLIMITED,
      schema: {
        ...shared,
        summary: "Store a WARC, ARC or WACZ file",
        description:
          "Returns when the file is on disk and its captures are indexed: 201, or 200 if the collection already " +
          "had it. The name can also be given in `Content-Disposition`. The format is detected from the content, " +
          "not from `Content-Type`. For a WACZ file, the archive stores the `files` inside it.",
        consumes: [...new Set([...WARC_TYPES, ...WACZ_TYPES])],
        response: { 200: StoredSchema, 201: StoredSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const stored = await storeBody(request, reply, options);
      const files = `/api/v1/collections/${request.params.name}/warcs`;
      if ("files" in stored) {
        return reply.header("location", files).code(statusOf(stored.files)).send(packageReply(stored));
      }
      reply.header("location", `${files}/${stored.hash}`);
      return reply.code(statusOf([stored])).send(receiptReply(stored));
    },
  );

  app.post(
    "/api/v1/collections/:name/wacz",
    {
      bodyLimit: UNLIMITED,
      schema: {
        ...shared,
        summary: "Store the WARC files of a WACZ file",
        description:
          "Returns when they are on disk and their captures are indexed. The package itself is not kept. It may " +
          "be sent again: nothing is stored twice. A WARC or ARC file is stored unchanged.",
        consumes: WACZ_TYPES,
        response: { 200: WaczReceiptSchema, 201: WaczReceiptSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const stored = await storeBody(request, reply, options);
      const { files, refused } = "files" in stored ? stored : { files: [named(stored, request)], refused: [] };
      const signature = "signature" in stored ? stored.signature : undefined;
      return reply.code(statusOf(files)).send({
        files: files.map(packedReply),
        refused: refused.map(refusedReply),
        ...(signature && { signature }),
      });
    },
  );
};

interface UploadRequest extends FastifyRequest {
  readonly params: Static<typeof Params>;
  readonly query: Static<typeof UploadQuery>;
}

async function storeBody(
  request: UploadRequest,
  reply: FastifyReply,
  options: UploadRoutesOptions,
): Promise<UploadReceipt | WaczReceipt> {
  const { again } = request.query;
  const { name } = options.access.uploadable(options.callerOf(request), request.params.name, again);
  checkUpload(request, options);
  const release = options.slots.tryTake();
  if (release === undefined) throw new HttpProblem("overloaded", "too many concurrent uploads; try again soon");
  try {
    sendContinueIfExpected(request, reply);
    const declared = {
      collection: name,
      filename: nameOf(request),
      sizeBytes: declaredLength(request),
      sha256: declaredSha256(request.headers),
      again,
    };
    // `pacedBody` enforces the minimum upload rate.
    const stored = await withoutIdleLimit(request, () =>
      options.uploads.upload(pacedBody(request.raw, options.body), declared, requestSignal(request)),
    );
    const change = { action: "upload", collection: name, subject: declared.filename ?? stored.hash } as const;
    await options.changes?.record(authorOf(options.callerOf(request)), change);
    return stored;
  } finally {
    release();
  }
}

function nameOf({ query, headers }: UploadRequest): string | undefined {
  return query.filename ?? offeredName(headers["content-disposition"]);
}

function statusOf(files: readonly Pick<UploadReceipt, "created">[]): 200 | 201 {
  return files.some(({ created }) => created) ? 201 : 200;
}

type PackedReceipt = WaczReceipt["files"][number];

/** The receipt for a plain archive file that was sent to the WACZ route. */
function named(receipt: UploadReceipt, request: UploadRequest): PackedReceipt {
  return { ...receipt, filename: nameOf(request) ?? receipt.hash };
}

function packageReply({ hash, size, files, refused, signature }: WaczReceipt) {
  const sumOf = (count: (file: PackedReceipt) => number) => files.reduce((sum, file) => sum + count(file), 0);
  return {
    hash,
    size,
    records: sumOf(({ records }) => records),
    captures: sumOf(({ captures }) => captures),
    damaged: files.flatMap(({ damaged }) => damaged),
    files: files.map(packedReply),
    refused: refused.map(refusedReply),
    ...(signature && { signature }),
  };
}

function packedReply(receipt: PackedReceipt) {
  return { filename: receipt.filename, ...receiptReply(receipt) };
}

function refusedReply({ filename, error }: WaczReceipt["refused"][number]) {
  return { filename, detail: error.message };
}

function receiptReply({ hash, size, records, captures, damaged, digests }: UploadReceipt) {
  return { hash, size, records, captures, damaged: [...damaged], ...(digests && { digests }) };
}

/** All checks that can be made before the body is read. */
function checkUpload(request: FastifyRequest, options: Pick<UploadRoutesOptions, "isDraining" | "body">): void {
  if (options.isDraining()) throw new HttpProblem("draining", "the node is shutting down; send it again later");
  const type = request.headers["content-type"]?.split(";")[0]?.trim().toLowerCase();
  if (type === "multipart/form-data") {
    const detail =
      "multipart forms (-F of curl) are not supported; send the file as the body, with -T FILE -X POST of curl";
    throw new HttpProblem("media-type-unsupported", detail);
  }
  if (request.headers["content-encoding"] !== undefined) {
    throw new HttpProblem("media-type-unsupported", "send the file itself, without a Content-Encoding");
  }
  const length = declaredLength(request);
  if (length !== undefined && length > options.body.maxBytes) {
    throw new HttpProblem("payload-too-large", `this node accepts files of up to ${options.body.maxBytes} bytes`);
  }
  declaredSha256(request.headers);
}

const MAX_NAME_CHARS = 255;

/** The last path segment of the file name in `Content-Disposition`. A malformed header is ignored. */
function offeredName(header: string | undefined): string | undefined {
  const name = header === undefined ? undefined : nameIn(header)?.split(/[/\\]/).at(-1)?.slice(0, MAX_NAME_CHARS);
  return name === "" ? undefined : name;
}

function nameIn(header: string): string | undefined {
  try {
    const { filename } = parse(header).parameters;
    return filename === undefined || /\p{Cc}/u.test(filename) ? undefined : filename;
  } catch {
    return undefined;
  }
}

function declaredLength(request: FastifyRequest): number | undefined {
  const value = request.headers["content-length"];
  return value === undefined ? undefined : Number(value);
}
