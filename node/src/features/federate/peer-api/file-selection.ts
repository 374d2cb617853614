/**
 * The routes by which a mirror chooses among the files of a collection: `POST /sync/select` and `POST /sync/originals`,
 * below `/api/v1/federation`.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import { asDownloader } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import {
  FILE_SELECTION,
  OriginalsRequestSchema,
  OriginalsResponseSchema,
  SelectRequestSchema,
  SelectResponseSchema,
} from "../../../protocol/file-selection.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { SyncRoutesOptions } from "./sync-options.ts";

export interface FileSelectionRoutesOptions extends SyncRoutesOptions {
  /** @throws {HttpProblem} the caller may not copy it */
  readonly collectionFor: (request: FastifyRequest, name: string) => CollectionConfig;
}

const ROUTE = {
  config: { role: "peer", runsOn: "primary", isFenced: false },
  bodyLimit: FILE_SELECTION.requestBytes,
  validatorCompiler: strictBody,
} as const;

export const fileSelectionRoutes: FastifyPluginAsyncTypebox<FileSelectionRoutesOptions> = async (app, options) => {
  const { fileSelection, callerOf, collectionFor } = options;
  const slots = { peers: new Semaphore(SYNC_LIMITS.blobsPerPeer), untrusted: options.untrusted.files };
  app.post(
    `${FEDERATION_PATH}${FILE_SELECTION.selectPath}`,
    {
      ...ROUTE,
      schema: {
        summary: "Those of some files that have captures of given sites or of a period",
        body: SelectRequestSchema,
        response: { 200: SelectResponseSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { collection, hashes, sites, from, to } = request.body;
      const { name } = collectionFor(request, collection);
      takeSlot(request, reply, callerOf(request), slots);
      const found = await fileSelection.matching(name, hashes, { sites, from, to }, requestSignal(request));
      const restricted = await options.withdrawnPages.withHiddenCaptures(name, hashes, requestSignal(request));
      const getsAll = options.access.isUnrestricted(callerOf(request), name);
      const withheld = await withheldCopies(request, name, hashes, options);
      return {
        hashes: found.filter((hash) => (getsAll || !restricted.has(hash)) && !withheld.has(hash)),
        // In the order of the request, because that of the index would tell something about the hidden addresses.
        ...(restricted.size > 0 && { restricted: hashes.filter((hash) => restricted.has(hash)) }),
      };
    },
  );
  app.post(
    `${FEDERATION_PATH}${FILE_SELECTION.originalsPath}`,
    {
      ...ROUTE,
      schema: {
        summary: "The files with the captures that revisit records refer to",
        body: OriginalsRequestSchema,
        response: { 200: OriginalsResponseSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { name } = collectionFor(request, request.body.collection);
      takeSlot(request, reply, callerOf(request), slots);
      const found = await fileSelection.originalsOf(name, request.body.revisits, requestSignal(request));
      const hashes = [...new Set(found)].filter((hash) => hash !== undefined);
      const withheld = await withheldOf(request, name, hashes, options);
      return { files: found.map((hash) => (hash === undefined || withheld.has(hash) ? null : hash)) };
    },
  );
};

/** Naming a file with hidden captures would tell the caller what these are. */
async function withheldOf(
  request: FastifyRequest,
  collection: string,
  hashes: readonly string[],
  options: SyncRoutesOptions,
): Promise<ReadonlySet<string>> {
  const copies = await withheldCopies(request, collection, hashes, options);
  if (options.access.isUnrestricted(options.callerOf(request), collection)) return copies;
  return copies.union(await options.withdrawnPages.withHiddenCaptures(collection, hashes, requestSignal(request)));
}

function withheldCopies(
  request: FastifyRequest,
  collection: string,
  hashes: readonly string[],
  { callerOf, policyCopies }: SyncRoutesOptions,
): Promise<ReadonlySet<string>> {
  return policyCopies.withheldFrom(asDownloader(callerOf(request)), collection, hashes, requestSignal(request));
}
