/**
 * `/api/v1/collections/{name}/uploads`: resumable uploads, using the core protocol of tus 1.0.0 with its extensions
 * `creation` and `termination`.
 *
 * @see https://tus.io/protocols/resumable-upload
 */

import type { FastifyRequest } from "fastify";
import Type from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import { authorOf } from "../../../archive/caller.ts";
import type { PartialUploads } from "../../../archive/ingest/partial-uploads.ts";
import { warningsOf } from "../../../model/files/upload-warnings.ts";
import type { UploadSlots } from "../../../web/limits/upload-slots.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { type BodyLimits, pacedBody } from "../../../web/requests/paced-body.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { TUS_VERSION } from "../../../web/requests/tus-protocol.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";
import { onPrimary } from "../../member-routes.ts";
import { UPLOADING } from "./api.ts";
import { StoredSchema, storedReply } from "./upload-receipt.ts";

export interface PartialUploadRoutesOptions {
  readonly partialUploads: PartialUploads;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly body: BodyLimits;
  readonly slots: UploadSlots;
  readonly isDraining: () => boolean;
}

const PART_TYPE = "application/offset+octet-stream";
const PATH = "/api/v1/collections/:name/uploads";
/** Bodies are streams with a limit of their own. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;
const MAX_NAME_CHARS = 255;

const Params = Type.Object({ name: CollectionName });
const UploadParams = Type.Object({ name: CollectionName, id: Type.String({ description: "From `Location`" }) });
const Length = Type.Integer({ minimum: 1, description: "Size of the whole file in bytes" });
const Offset = Type.Integer({ minimum: 0, description: "Bytes received so far" });
const emptyReply = (description: string) => ({ description, type: "null" });

export const partialUploadRoutes = onPrimary<PartialUploadRoutesOptions>(async (app, options) => {
  const { partialUploads, access, callerOf, body } = options;
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", (_request, _payload, done) => done(null));
  app.addHook("onRequest", async (_request, reply) => {
    reply.header("cache-control", "no-store");
  });
  const security = [{ token: [] }];

  const offer = { "tus-version": TUS_VERSION, "tus-extension": "creation,termination", "tus-max-size": body.maxBytes };
  for (const path of [PATH, `${PATH}/:id`]) {
    app.options(
      path,
      { config: { role: "anyone", runsOn: "primary" }, schema: { hide: true } as object },
      async (_request, reply) => reply.code(204).headers(offer).send(),
    );
  }

  app.post(
    PATH,
    {
      config: UPLOADING,
      schema: {
        summary: "Start a resumable upload",
        description:
          "Uses the [tus](https://tus.io/protocols/resumable-upload) protocol 1.0.0. `Location` is the URL of " +
          "the upload. `Upload-Metadata` can have a `filename`, in base64. `X-HTTP-Method-Override` replaces the " +
          "method of any request of an upload.",
        security,
        params: Params,
        headers: Type.Object({ "upload-length": Length, "upload-metadata": Type.Optional(Type.String()) }),
        querystring: Type.Object({
          again: Type.Boolean({
            default: false,
            description: "Accept the file even if it was withdrawn; for administrators",
          }),
        }),
        response: { 201: emptyReply("Begun"), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { again } = request.query;
      const { name: collection } = access.uploadable(callerOf(request), request.params.name, again);
      refuseWhileDraining(options);
      const sizeBytes = request.headers["upload-length"];
      if (sizeBytes > body.maxBytes) {
        throw new HttpProblem("payload-too-large", `this node accepts files of up to ${body.maxBytes} bytes`);
      }
      const metadata = request.headers["upload-metadata"];
      const author = authorOf(callerOf(request));
      const upload = { collection, filename: filenameIn(metadata), metadata, sizeBytes, again, author };
      const id = await partialUploads.create(upload);
      // Relative, so that the client stays at the address by which it reached the archive.
      return reply.code(201).header("location", `/api/v1/collections/${collection}/uploads/${id}`).send();
    },
  );

  // tus clients use HEAD. GET also returns the reason why a file was rejected.
  app.get(
    `${PATH}/:id`,
    {
      // The final offset tells a client that the file is accepted.
      config: { ...UPLOADING, isFenced: true },
      schema: {
        summary: "Progress of an upload",
        description: "Once the file is accepted, `result` is the response that an upload in one request gets.",
        security,
        params: UploadParams,
        response: {
          200: Type.Object({
            offset: Offset,
            size: Length,
            result: Type.Optional(StoredSchema),
            created: Type.Optional(Type.Boolean({ description: "`false`: the collection already had the file" })),
          }),
          ...ProblemReplies,
        },
      },
    },
    async (request, reply) => {
      const { name, id } = request.params;
      const status = await withoutIdleLimit(request, () => partialUploads.status(name, id));
      if (status === undefined) throw unknownUpload();
      const { offset, sizeBytes: size } = status;
      const metadata = partialUploads.metadataOf(name, id);
      if (metadata !== undefined) reply.header("upload-metadata", metadata);
      const receipt = partialUploads.receiptOf(name, id);
      const created =
        receipt !== undefined && ("files" in receipt ? receipt.files : [receipt]).some((file) => file.created);
      return reply
        .headers({ "upload-offset": offset, "upload-length": size, ...warningHeader(receipt) })
        .send({ offset, size, ...(receipt && { result: storedReply(receipt), created }) });
    },
  );

  app.patch(
    `${PATH}/:id`,
    {
      config: UPLOADING,
      bodyLimit: UNLIMITED,
      // tus asks for 415, whereas the schema would give 400.
      preValidation: async ({ headers }) => {
        const type: unknown = headers["content-type"];
        if (type === PART_TYPE) return;
        throw new HttpProblem("media-type-unsupported", `send Content-Type: ${PART_TYPE}`);
      },
      schema: {
        summary: "Send a part of an upload",
        description:
          "The part starts at `Upload-Offset`. The request with the last byte returns when the file is on disk " +
          "and its captures are indexed. If it has the header `Archive-Upload-Warnings`, `GET` lists them.",
        consumes: [PART_TYPE],
        security,
        params: UploadParams,
        headers: Type.Object({ "upload-offset": Offset, "content-type": Type.Literal(PART_TYPE) }),
        response: { 204: emptyReply("`Upload-Offset` is the number of bytes received so far"), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { name, id } = request.params;
      refuseWhileDraining(options);
      const upload = { collection: name, id, offset: request.headers["upload-offset"] };
      const offset = await appendPart(request, upload, options);
      if (offset === undefined) throw unknownUpload();
      return reply
        .code(204)
        .headers({ "upload-offset": offset, ...warningHeader(partialUploads.receiptOf(name, id)) })
        .send();
    },
  );

  app.delete(
    `${PATH}/:id`,
    {
      config: UPLOADING,
      schema: {
        summary: "Cancel an upload",
        description: "The status is 409 if the file is already in the archive. It then stays there.",
        security,
        params: UploadParams,
        response: { 204: emptyReply("The received data is deleted"), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { name, id } = request.params;
      const result = await withoutIdleLimit(request, () => partialUploads.remove(name, id));
      if (result === "unknown") throw unknownUpload();
      if (result === "stored")
        throw new HttpProblem("operation-refused", "the file is already in the archive: withdraw it instead");
      return reply.code(204).send();
    },
  );
});

/** tus allows no body in the response to a part. */
function warningHeader(receipt: ReturnType<PartialUploads["receiptOf"]>): Readonly<Record<string, number>> {
  const count = receipt === undefined ? 0 : warningsOf(receipt).warnings.length;
  return count === 0 ? {} : { "archive-upload-warnings": count };
}

function appendPart(
  request: FastifyRequest,
  upload: Parameters<PartialUploads["append"]>[0],
  { partialUploads, slots, body }: PartialUploadRoutesOptions,
): Promise<number | undefined> {
  const release = slots.tryTake();
  if (release === undefined) throw new HttpProblem("overloaded", "too many concurrent uploads; try again soon");
  const bytes = pacedBody(request.raw, body);
  return withoutIdleLimit(request, () => partialUploads.append(upload, bytes, requestSignal(request))).finally(release);
}

function refuseWhileDraining({ isDraining }: Pick<PartialUploadRoutesOptions, "isDraining">): void {
  if (isDraining()) throw new HttpProblem("draining", "the node is shutting down; resume the upload later");
}

function unknownUpload(): HttpProblem {
  return new HttpProblem("upload-unknown", "begin again");
}

/** Parses `filename d2FyYw==,filetype ...`. An invalid name is ignored. */
function filenameIn(metadata = ""): string | undefined {
  const pairs = metadata.split(",").map((pair) => pair.trim().split(" "));
  const encoded = pairs.find(([key]) => key === "filename")?.[1] ?? "";
  const name = Buffer.from(encoded, "base64").toString("utf8").split(/[/\\]/).at(-1)?.slice(0, MAX_NAME_CHARS);
  return name === undefined || name === "" || /\p{Cc}/u.test(name) ? undefined : name;
}
