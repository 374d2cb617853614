/** `POST /api/v1/collections/{name}/warcs` and `.../wacz`: uploads. `ingest` stores the received files. */

import { parse } from "content-disposition";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { UploadService, WaczReceipt } from "../../../archive/archive.ts";
import { authorOf } from "../../../archive/caller.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { uploadedBy } from "../../../model/files/file-origin.ts";
import type { UploadSlots } from "../../../web/limits/upload-slots.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { declaredSha256 } from "../../../web/requests/digest-fields.ts";
import { sendContinueIfExpected } from "../../../web/requests/expect-continue.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { type BodyLimits, pacedBody } from "../../../web/requests/paced-body.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";
import { onPrimary } from "../../member-routes.ts";
import { handedOverOrigin, type MemberCheck } from "../../operate/replicas/member-check.ts";
import { packageReply, StoredSchema, storedReply, WaczReceiptSchema } from "./upload-receipt.ts";

/** For the API documentation only. Clients often send another type, so the format is detected from the first bytes. */
const WARC_TYPES = ["application/warc", "application/gzip", "application/zstd", "application/octet-stream"];
const WACZ_TYPES = ["application/wacz", "application/zip", "application/octet-stream"];
/** Bodies are streams with their own limit. Fastify's limit is for bodies that it reads itself. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

export interface UploadRoutesOptions extends MemberCheck {
  readonly uploads: UploadService;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly body: BodyLimits;
  readonly slots: UploadSlots;
  readonly isDraining: () => boolean;
  readonly changes: AuditLogService;
}

export const UPLOADING = { role: "contributor", in: "params.name", runsOn: "primary" } as const;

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

export const uploadRoutes = onPrimary<UploadRoutesOptions>(async (app, options) => {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", (_request, _payload, done) => done(null));
  const shared = { security: [{ token: [] }], params: Params, querystring: UploadQuery };

  app.post(
    "/api/v1/collections/:name/warcs",
    {
      config: UPLOADING,
      bodyLimit: UNLIMITED,
      schema: {
        ...shared,
        summary: "Store a WARC, ARC or WACZ file",
        description:
          "Returns when the file is on disk and its captures are indexed: 201, or 200 if the collection already " +
          "had it. The name can also be given in `Content-Disposition`. The format is detected from the content, " +
          "not from `Content-Type`. For a WACZ file, the archive stores the `files` inside it. A file that is " +
          "accepted only in part has `complete: false` and `warnings`.",
        consumes: [...new Set([...WARC_TYPES, ...WACZ_TYPES])],
        response: { 200: StoredSchema, 201: StoredSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const stored = await storeBody(request, reply, options);
      const files = `/api/v1/collections/${request.params.name}/warcs`;
      if ("files" in stored) {
        return reply.header("location", files).code(statusOf(stored.files)).send(storedReply(stored));
      }
      reply.header("location", `${files}/${stored.hash}`);
      return reply.code(statusOf([stored])).send(storedReply(stored));
    },
  );

  app.post(
    "/api/v1/collections/:name/wacz",
    {
      config: UPLOADING,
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
      const receipt = "files" in stored ? stored : asPackage(stored, request);
      return reply.code(statusOf(receipt.files)).send(packageReply(receipt));
    },
  );
});

interface UploadRequest extends FastifyRequest {
  readonly params: Static<typeof Params>;
  readonly query: Static<typeof UploadQuery>;
}

async function storeBody(
  request: UploadRequest,
  reply: FastifyReply,
  options: UploadRoutesOptions,
): Promise<IngestReceipt | WaczReceipt> {
  const { again } = request.query;
  const { name } = options.access.uploadable(options.callerOf(request), request.params.name, again);
  checkUpload(request, options);
  const release = options.slots.tryTake();
  if (release === undefined) throw new HttpProblem("overloaded", "too many concurrent uploads; try again soon");
  try {
    sendContinueIfExpected(request, reply);
    const handedOver = handedOverOrigin(request, options);
    const declared = {
      collection: name,
      filename: nameOf(request),
      sizeBytes: declaredLength(request),
      sha256: declaredSha256(request.headers),
      again,
      origin: handedOver ?? uploadedBy(authorOf(options.callerOf(request))),
      isExempt: handedOver !== undefined,
    };
    // `pacedBody` enforces the minimum upload rate.
    const stored = await withoutIdleLimit(request, () =>
      options.uploads.upload(pacedBody(request.raw, options.body), declared, requestSignal(request)),
    );
    const change = { action: "upload", collection: name, subject: declared.filename ?? stored.hash } as const;
    await options.changes.record(authorOf(options.callerOf(request)), change);
    return stored;
  } finally {
    release();
  }
}

function nameOf({ query, headers }: UploadRequest): string | undefined {
  return query.filename ?? offeredName(headers["content-disposition"]);
}

function statusOf(files: readonly Pick<IngestReceipt, "created">[]): 200 | 201 {
  return files.some(({ created }) => created) ? 201 : 200;
}

/** The receipt for a plain archive file that was sent to the WACZ route. */
function asPackage(receipt: IngestReceipt, request: UploadRequest): WaczReceipt {
  const { hash, size } = receipt;
  return { hash, size, files: [{ ...receipt, filename: nameOf(request) ?? hash }], refused: [] };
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
