/** `/api/v1/collections/{name}/warcs`: lists, downloads and withdraws files. */

import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { originFor, placeFor } from "../../../archive/access.ts";
import type { BlobInfo } from "../../../archive/archive.ts";
import type { Caller } from "../../../archive/caller.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import { originalSources } from "../../../archive/original-sources.ts";
import type { OtherFiles } from "../../../archive/withdrawals/other-files.ts";
import { holdsNoFile } from "../../../contract/message-phrases.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { currentCaller } from "../../../web/requests/authenticate.ts";
import { adminIn, PUBLIC } from "../../../web/requests/declarations.ts";
import { withSlowChunks } from "../../../web/requests/idle-limit.ts";
import { removalHeaders } from "../../../web/requests/perform.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { checkWholeCollection, checkWholeFile, whileFilesAllowed } from "../../../web/requests/whole-files.ts";
import { FileReplies } from "../../../web/responses/file-replies.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { whileAllowed } from "../../../web/responses/running-permission.ts";
import {
  BlobInfoSchema,
  CollectionName,
  Hash,
  ListCursor,
  ProblemReplies,
  TypedHash,
  textReply,
} from "../../../web/responses/schemas.ts";
import { sendBlob } from "../../../web/responses/send-blob.ts";
import { sendHeadOnly, sendStream } from "../../../web/responses/stream-reply.ts";
import { callsOf, tokenRoute } from "../../calls.ts";
import { type OnAnyMember, onPrimary, type Routes } from "../../member-routes.ts";
import { isFromMember } from "../../operate/replicas/member-check.ts";
import { REMOVAL_FIELDS } from "../trash/deletions.ts";
import type { FeatureNeeds } from "./needs.ts";
import { FILE_OPERATIONS, showsFileNames } from "./operations.ts";
import { openSelection, packageName, SELECTION, selectionOf } from "./selected-package.ts";

const { call, describedAs } = callsOf(FILE_OPERATIONS);

const WACZ_TYPE = "application/wacz";
/** For each trusted peer. */
const CONCURRENT_EXPORTS = 2;
const Params = Type.Object({ name: CollectionName });
const BlobParams = Type.Object({ name: CollectionName, hash: TypedHash });
const ListQuery = Type.Object(
  {
    limit: Type.Integer({ minimum: 1, maximum: 1000, default: 100, description: "Number of files" }),
    after: Type.Optional(ListCursor),
  },
  { additionalProperties: false },
);
const BlobPage = Type.Object({
  blobs: Type.Array(BlobInfoSchema, { description: "The files" }),
  next: Type.Optional(Type.String({ description: "`after` of the next page, if there is one" })),
});

export const warcRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, blobs } = options;
  await app.register(withdrawRoute, options);
  await app.register(packageRoute, options);

  app.get(
    "/api/v1/collections/:name/warcs",
    {
      config: { ...PUBLIC, ...COSTLY },
      schema: {
        summary: "Files of a collection, newest first",
        params: Params,
        querystring: ListQuery,
        response: { 200: BlobPage, ...ProblemReplies },
      },
    },
    async (request) => {
      const { name } = access.readable(options.callerOf(request), request.params.name);
      const { limit, after } = request.query;
      const page = await blobs.blobs(name, { limit, after }, requestSignal(request));
      if (page === undefined)
        throw new HttpProblem("blob-unknown", "`after` does not name a known file; start with the first page");
      const files = page.blobs.map((blob) => blobReply(blob, request, options));
      return { blobs: files, ...(page.next === undefined ? {} : { next: page.next }) };
    },
  );

  app.get(
    "/api/v1/collections/:name/warcs/:hash",
    {
      config: PUBLIC,
      schema: {
        summary: "State of one file",
        params: BlobParams,
        response: { 200: BlobInfoSchema, ...ProblemReplies },
      },
    },
    async (request) => blobReply(await findBlob(request, request.params, options), request, options),
  );

  app.get(
    "/api/v1/collections/:name/warcs/:hash/content",
    {
      config: PUBLIC,
      schema: {
        summary: "The file, byte for byte as received",
        description:
          "Needs a contributor if the collection has an embargo or exclusions, and an administrator if the file has withdrawn pages. " +
          "Readers without the token get 16 files at a time per network, and 64 in total.",
        params: BlobParams,
        response: FileReplies,
      },
    },
    async (request, reply) => {
      const caller = options.callerOf(request);
      access.downloadable(caller, request.params.name);
      const blob = await findBlob(request, request.params, options);
      const file = { collection: request.params.name, hash: blob.hash };
      whileFilesAllowed(request, [file], options);
      await checkWholeFile(caller, file, options, requestSignal(request));
      takeSlot(request, reply, caller, { untrusted: options.untrusted.files });
      return sendBlob(request, reply, {
        blob,
        etag: `"sha256:${blob.hash}"`,
        cacheControl: "private, max-age=31536000, immutable",
        read: (range) => options.contents.read(request.params.name, blob.hash, range, requestSignal(request)),
      });
    },
  );
};

const packageRoute: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const slots = { peers: new Semaphore(CONCURRENT_EXPORTS), untrusted: options.untrusted.packages };
  app.get(
    "/api/v1/collections/:name/wacz",
    {
      config: { ...PUBLIC, ...COSTLY, isFormTarget: true },
      schema: {
        summary: "The collection, or one of its sites or periods, as a WACZ file",
        description:
          "Its files as they were received, with an index, a list of pages, and the originals of its revisits from " +
          "other collections that the caller may read. `datapackage.json` says whether it is `complete`, and lists " +
          "what is lacking, such as files that the volume has lost, and captures that ReplayWeb.page cannot open. Needs a contributor if the collection has an embargo " +
          "or exclusions, and an administrator if it has files with withdrawn pages. At most two exports at a time per trusted peer; for readers without " +
          "the token, two per network and eight in total. With `site`, `from` or `to`, it has single records instead " +
          "of whole files: the selected captures that are not hidden, and the resources and originals that they need.",
        params: Params,
        querystring: Type.Object(SELECTION),
        response: {
          200: textReply("Streamed, so its length is not known in advance", WACZ_TYPE),
          ...ProblemReplies,
        },
      },
    },
    async (request, reply) => {
      const caller = options.callerOf(request);
      const { name } = options.access.downloadable(caller, request.params.name);
      const signal = requestSignal(request);
      const selection = selectionOf(name, request.query);
      if (selection !== undefined) {
        takeSlot(request, reply, caller, slots);
        const bytes = await openSelection(options, selection, () => currentCaller(request, options.callerOf), signal);
        reply.headers({
          "content-type": WACZ_TYPE,
          "content-disposition": `attachment; filename="${packageName(selection)}"`,
          "cache-control": "private, no-store",
        });
        return request.method === "HEAD" ? sendHeadOnly(reply) : sendStream(reply, withSlowChunks(request, bytes));
      }
      whileExportAllowed(request, name, options);
      takeSlot(request, reply, caller, slots);
      await checkWholeCollection(caller, name, options, signal);
      reply.headers({ "content-type": WACZ_TYPE, "content-disposition": `attachment; filename="${name}.wacz"` });
      if (request.method === "HEAD") return sendHeadOnly(reply);
      const sources = originalSources(options.access, () => currentCaller(request, options.callerOf));
      // A file with a withdrawn page may have arrived since the first check.
      const check = (hash: string) => checkWholeFile(caller, { collection: name, hash }, options, signal);
      // Nothing is sent while the originals of many revisits are looked up.
      return sendStream(reply, withSlowChunks(request, options.packages.wacz(name, sources, signal, check)));
    },
  );
};

/** A withdrawn file ends the export for everyone, a withdrawn page only for those who may not have whole files then. */
function whileExportAllowed(request: FastifyRequest, name: string, options: OnAnyMember<FeatureNeeds>): void {
  const { access, callerOf, withdrawals } = options;
  const withdrawnFiles = withdrawals.countsIn(name).files;
  const confirm = async (caller: Caller): Promise<boolean> => {
    await checkWholeCollection(caller, name, options, requestSignal(request));
    return withdrawals.countsIn(name).files === withdrawnFiles;
  };
  whileAllowed(request, { access, callerOf, collections: [name], isWholeFiles: true, confirm });
}

const Withdrawn = Type.Object({
  hash: Hash,
  withdrawnAt: Type.String({ description: "When it was withdrawn" }),
  detail: Type.String({ description: "What is still to be done" }),
});

const withdrawRoute = onPrimary<FeatureNeeds>(async (app, options) => {
  const route = tokenRoute(
    { ...adminIn("params.name"), in: "any-collection" },
    {
      ...describedAs("withdraw"),
      description:
        "It needs `trash` or `erase`. With status 204, its captures and its text are gone. With `erase`, and unless another collection holds it, its bytes are " +
        "deleted. The archive remembers the withdrawal: sync from peers does not restore the file, and an " +
        "upload does only with `again`. The request is idempotent. The header `Archive-Still-In` lists the " +
        "other collections that the caller may read and that hold the file. The bytes of a file that stays in " +
        "place are not deleted: the header `Archive-Remains-At` names its source. `Archive-Lost-Revisits` counts " +
        "the revisits that lost their content, with `+` if there may be more. `Archive-Other-Files` lists " +
        "other files that still show some of its captures, as `COLLECTION/HASH`, and ends with `*` if there may be more.",
      params: BlobParams,
      querystring: Type.Object(REMOVAL_FIELDS),
      response: { 202: Withdrawn, 204: { description: "The file is withdrawn", type: "null" } },
    },
  );
  app.delete("/api/v1/collections/:name/warcs/:hash", route, async (request, reply) => {
    const hash = request.params.hash.toLowerCase();
    const { name } = request.params;
    if (options.isDraining()) throw new HttpProblem("draining", "the node is shutting down; try again later");
    const {
      stillIn,
      otherFiles = [],
      areOtherFilesCut = false,
      ...withdrawn
    } = await call(options, request, "withdraw", {
      collection: name,
      hash,
      // A former primary hands over a takedown that it has made.
      ...(isFromMember(request, options) ? { erase: true } : request.query),
    }).catch((error: unknown) => {
      // After 404, a former primary sends its takedown to the route for members, which cannot refuse it.
      const isReturned = error instanceof IngestError && error.code === "REPLACED" && isFromMember(request, options);
      throw isReturned ? new HttpProblem("blob-unknown", "a longer file has replaced it", { cause: error }) : error;
    });
    const found = { files: otherFiles, isCut: areOtherFilesCut };
    if (isFromMember(request, options)) await options.withdrawals.reportOtherFiles(hash, found);
    reply.headers({ ...listHeader("archive-still-in", stillIn), ...listHeader("archive-other-files", namesOf(found)) });
    reply.headers({ ...revisitsHeader(withdrawn), ...removalHeaders(request) });
    if (withdrawn.remainsAt !== undefined) reply.header("archive-remains-at", withdrawn.remainsAt);
    if (withdrawn.isTextOut) return reply.code(204).send(null);
    const detail = "searches may find its text until the indexer has removed it: repeat the request to wait for that";
    return reply.code(202).send({ hash, withdrawnAt: withdrawn.withdrawnAt, detail });
  });
});

const listHeader = (name: string, values: readonly string[]): Record<string, string> =>
  values.length === 0 ? {} : { [name]: values.join(", ") };

function revisitsHeader({ revisits = 0, areRevisitsCut = false }): Record<string, string> {
  if (revisits === 0 && !areRevisitsCut) return {};
  return { "archive-lost-revisits": `${revisits}${areRevisitsCut ? "+" : ""}` };
}

function namesOf({ files, isCut }: OtherFiles): readonly string[] {
  return [...files.map(({ collection, hash }) => `${collection}/${hash}`), ...(isCut ? ["*"] : [])];
}

async function findBlob(
  request: FastifyRequest,
  params: { readonly name: string; readonly hash: string },
  options: OnAnyMember<FeatureNeeds>,
): Promise<BlobInfo> {
  const { name } = options.access.readable(options.callerOf(request), params.name);
  const hash = params.hash.toLowerCase();
  const blob = await options.blobs.blob(name, hash, requestSignal(request));
  if (blob !== undefined) return blob;
  const { withdrawal } = await options.history.state({ collection: name, hash }, requestSignal(request));
  if (withdrawal === undefined) throw new HttpProblem("blob-unknown", `${holdsNoFile(name)} with this hash`);
  const time = withdrawal.isDateUnknown ? "an unknown time" : withdrawal.at;
  throw new HttpProblem("blob-withdrawn", `it was withdrawn from collection "${name}" at ${time}`);
}

function blobReply(
  blob: BlobInfo,
  request: FastifyRequest & { readonly params: { readonly name: string } },
  { access, callerOf }: OnAnyMember<FeatureNeeds>,
) {
  const caller = callerOf(request);
  const showsName = showsFileNames(access, caller, request.params.name);
  const { filename, reason, damaged, digests, ...rest } = blob;
  const { package: packedIn, ...origin } = originFor(caller, blob.origin);
  return {
    ...rest,
    origin: { ...origin, ...(packedIn !== undefined && showsName && { package: packedIn }) },
    ...placeFor(caller, blob),
    damaged: [...damaged],
    ...(digests && { digests }),
    ...(filename === undefined || !showsName ? {} : { filename }),
    ...(reason === undefined ? {} : { reason }),
  };
}
