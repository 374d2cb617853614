/**
 * `GET|HEAD /api/v1/federation/blob/{hash}`: sends a stored file by its hash, if the caller may read whole files of a
 * collection that holds it.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import type { BlobInfo } from "../../../archive/archive.ts";
import { asDownloader, type Caller } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { type SignedPieceList, SignedPieceListSchema } from "../../../protocol/piece-list.ts";
import { pieceBytesOf, pieceDigests } from "../../../protocol/pieces.ts";
import { BLOB_NAME_HEADER, SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { liftIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { restrictedFor, whileFilesAllowed } from "../../../web/requests/whole-files.ts";
import { FileReplies } from "../../../web/responses/file-replies.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash, ProblemReplies } from "../../../web/responses/schemas.ts";
import { sendBlob } from "../../../web/responses/send-blob.ts";
import { sendHeadOnly, sendStream } from "../../../web/responses/stream-reply.ts";
import { blobBatchRoute } from "./blob-batch.ts";
import { availabilityRoute, counted, readablePart, sendPart } from "./partial.ts";
import { noteHolder, type SyncRoutesOptions } from "./sync-options.ts";

const JSON_TYPE = "application/json";
const PiecesReply = {
  description: "The concatenated digests, or the signed list",
  content: {
    "application/octet-stream": { schema: Type.String() },
    [JSON_TYPE]: { schema: SignedPieceListSchema },
  },
};
const Params = Type.Object({ hash: Hash });

export const blobRoute: FastifyPluginAsyncTypebox<SyncRoutesOptions> = async (app, options) => {
  const slots = { peers: new Semaphore(SYNC_LIMITS.blobsPerPeer), untrusted: options.untrusted.files };
  await app.register(piecesRoute, options);
  await app.register(availabilityRoute, options);
  await app.register(blobBatchRoute, { ...options, slots });
  app.get(
    `${FEDERATION_PATH}/blob/:hash`,
    {
      config: { role: "anyone", runsOn: "primary" },
      schema: {
        summary: "A file by its hash, byte for byte as received",
        params: Params,
        response: FileReplies,
      },
    },
    async (request, reply) => {
      const caller = asDownloader(options.callerOf(request));
      liftIdleLimit(reply, caller);
      const held =
        (await downloadableBlob(request, request.params.hash, caller, options)) ??
        (await quarantinedBlob(request, request.params.hash, caller, options));
      const part = held === undefined ? readablePart(request, request.params.hash, options) : undefined;
      if (part !== undefined && request.method !== "HEAD") {
        takeSlot(request, reply, caller, slots);
        whileFilesAllowed(request, [{ collection: part.collection, hash: request.params.hash }], options);
        return sendPart(request, reply, part, options);
      }
      const { collection, blob } = held ?? (await refuseBlob(request, request.params.hash, caller, options));
      takeSlot(request, reply, caller, slots);
      whileFilesAllowed(request, [{ collection, hash: blob.hash }], options);
      await noteHolder(caller, [collection], options);
      // A caller that knows the file from an offer, not from a list, learns its name only from this header.
      if (blob.filename !== undefined) reply.header(BLOB_NAME_HEADER, encodeURIComponent(blob.filename));
      return sendBlob(request, reply, {
        blob,
        etag: `"${blob.hash}"`,
        cacheControl: "private, max-age=31536000, immutable, no-transform",
        read: async (range) => {
          const signal = requestSignal(request);
          const bytes = await options.contents.read(collection, blob.hash, range, signal);
          return bytes === undefined ? undefined : counted(bytes, options, signal);
        },
      });
    },
  );
};

/**
 * The node must read the whole file to return 32 bytes per piece. So only trusted peers may request this, and for one
 * file at a time unless the result is cached.
 */
const piecesRoute: FastifyPluginAsyncTypebox<SyncRoutesOptions> = async (app, options) => {
  const untrusted = options.untrusted.files;
  const slots = { peers: new Semaphore(1), untrusted };
  // Signed lists are cached and built one at a time, so a peer may wait for the lists of all files that it is fetching.
  const listSlots = { peers: new Semaphore(SYNC_LIMITS.blobsPerPeer), untrusted };
  app.get(
    `${FEDERATION_PATH}/blob/:hash/pieces`,
    {
      config: { role: "trusted", runsOn: "primary" },
      schema: {
        summary: "SHA-256 of each piece of a file, 32 bytes each",
        description:
          "A piece is a mebibyte, doubled until there are at most 8192. With `Accept: application/json` the list is signed. For trusted peers.",
        params: Params,
        response: { 200: PiecesReply, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const caller = options.callerOf(request);
      const { collection, blob } = await readableBlob(request, request.params.hash, caller, options);
      if (request.headers.accept?.includes(JSON_TYPE) === true && request.method !== "HEAD") {
        takeSlot(request, reply, caller, listSlots);
        return reply.type(JSON_TYPE).send(JSON.stringify(await signedPieceList(blob, options)));
      }
      reply.type("application/octet-stream");
      // Otherwise HEAD would read the whole file, without a concurrency limit.
      if (request.method === "HEAD") return sendHeadOnly(reply);
      takeSlot(request, reply, caller, slots);
      const bytes = await options.contents.read(collection, blob.hash, undefined, requestSignal(request));
      if (bytes === undefined) throw new HttpProblem("blob-unknown", "the file was withdrawn just now");
      return sendStream(reply, pieceDigests(bytes, pieceBytesOf(blob.size)));
    },
  );
};

async function signedPieceList(blob: BlobInfo, { vouching }: SyncRoutesOptions): Promise<SignedPieceList> {
  const list = await vouching.pieceList(blob);
  if (list === "busy") throw new HttpProblem("overloaded", "the list of pieces is being built: try again later");
  if (list === "damaged") throw new HttpProblem("blob-unknown", "this node's copy is damaged: use another holder");
  return list;
}

interface HeldFile {
  readonly collection: string;
  readonly blob: BlobInfo;
}

export type BlobAccess = Pick<SyncRoutesOptions, "access" | "holdings" | "policyCopies" | "withdrawnPages">;

export async function readableBlob(
  request: FastifyRequest,
  hash: string,
  caller: Caller,
  options: BlobAccess,
): Promise<HeldFile> {
  return (await downloadableBlob(request, hash, caller, options)) ?? refuseBlob(request, hash, caller, options);
}

async function downloadableBlob(
  request: FastifyRequest,
  hash: string,
  caller: Caller,
  options: BlobAccess,
): Promise<HeldFile | undefined> {
  const signal = requestSignal(request);
  for (const held of await heldBlobs(request, hash, caller, options)) {
    const restricted = await restrictedFor(caller, held.collection, [hash], { ...options, signal });
    if (!restricted.has(hash)) return held;
  }
  return undefined;
}

/** Only for downloads: such a copy waits for its deletion, so it passes no audit and is promised to nobody. */
async function quarantinedBlob(
  request: FastifyRequest,
  hash: string,
  caller: Caller,
  { access, holdings }: BlobAccess,
): Promise<HeldFile | undefined> {
  const names = access.quarantinesOf(caller);
  const holders = names.length === 0 ? [] : await holdings.holders(hash, requestSignal(request));
  return holders.find(({ collection, blob }) => names.includes(collection) && blob.fault === undefined);
}

/** For requests whose response reveals nothing of the file's content. */
export async function heldBlob(...args: Parameters<typeof heldBlobs>): Promise<HeldFile | undefined> {
  const [first] = await heldBlobs(...args);
  return first;
}

/** The file in each collection that the caller may copy; none while it is damaged. */
async function heldBlobs(
  request: FastifyRequest,
  hash: string,
  caller: Caller,
  { access, holdings }: Pick<SyncRoutesOptions, "access" | "holdings">,
): Promise<readonly HeldFile[]> {
  const readable = new Set(access.allCopyable(caller).map(({ name }) => name));
  const holders = await holdings.holders(hash, requestSignal(request));
  return holders.filter(({ collection, blob }) => readable.has(collection) && blob.fault === undefined);
}

/**
 * A file that the caller may not read gets the same response as one that does not exist. The exception is a peer that
 * may hold the collection: it finds the file in the list, and would otherwise report it as lost.
 */
async function refuseBlob(request: FastifyRequest, hash: string, caller: Caller, options: BlobAccess): Promise<never> {
  options.access.requireOpen(caller);
  const held = caller.kind === "peer" ? await options.holdings.holders(hash, requestSignal(request)) : [];
  if (
    held.some(({ collection, blob }) => blob.fault === undefined && options.access.isPossibleHolder(caller, collection))
  ) {
    // Not `content-restricted`: after a 401, the peer would repeat the handshake.
    throw new HttpProblem("role-too-low", "this file is restricted: only custodians and the archive's staff get it");
  }
  throw new HttpProblem("blob-unknown", "no collection that you may copy holds this file");
}
