/**
 * The routes by which a peer looks up this node's captures, to show them to its own users: `GET /captures?url=`, and
 * those of the feature `read`. They never leave the archive.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Static } from "typebox";
import type {
  CaptureListService,
  ListedCapture,
  RawCapture,
  RawCaptureService,
} from "../../../archive/services/raw-capture-service.ts";
import { localView, type View } from "../../../archive/services/view.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { CAPTURE_LIST, CaptureListQuery, CaptureListSchema } from "../../../protocol/capture-messages.ts";
import {
  IndexPageSchema,
  type IndexRequest,
  IndexRequestSchema,
  type LookupHead,
  LookupQuery,
  READ,
  type Validity,
} from "../../../protocol/read-messages.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { indexPage } from "./index-rows.ts";
import { type PeerRead, runOnAnyMember, sendJson } from "./peer-read.ts";
import { type VersionRouteOptions, validityFor, versionRoute } from "./read-version.ts";
import { admitSearch, readableFor } from "./search.ts";
import { ShownVersions, type VersionServices } from "./shown-versions.ts";

export interface CaptureListRoutesOptions extends Omit<VersionRouteOptions, "versions">, VersionServices {
  readonly captureLists: CaptureListService;
  readonly captures: RawCaptureService;
}

type Query = Static<typeof LookupQuery>;
type Services = Pick<CaptureListRoutesOptions, "captureLists" | "captures">;

interface AdmittedLookup {
  readonly view: View;
  readonly query: Query;
}

/** Peers follow the primary's version, so a replica repeats that. */
interface Versioned {
  readonly validity: Validity;
}

const DEADLINE_MS = 10_000;
const CONFIG = { role: "anyone", runsOn: "primary" } as const;

/** Far above the time of a look-up, also in a bucket, and well below the time that peers wait for one. */
const HEDGE_MS = 400;
const OF_CATALOG = { needsText: false, hedgeMs: () => HEDGE_MS } as const;

const LIST_READ: PeerRead<Services, AdmittedLookup> = {
  ...OF_CATALOG,
  name: "list",
  schema: CaptureListSchema,
  run: async (services, { view, query }, signal) => ({
    captures: (await list(services, view, query, signal)).map(message),
  }),
};

const LOOKUP_READ: PeerRead<Services, AdmittedLookup & Versioned> = {
  ...OF_CATALOG,
  name: "lookup",
  run: async (services, { view, query, validity }, signal) => {
    const found = await list(services, view, query, signal);
    const [first] = found;
    // If the file is damaged, the caller learns that when it requests the capture.
    const { content, chunks = [] } = (first && (await contentOf(services, first, query, signal).catch(() => {}))) ?? {};
    const head: LookupHead = { captures: found.map(message), ...validity, ...(content && { content }) };
    return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...chunks]);
  },
};

const INDEX_READ: PeerRead<Services, { readonly range: IndexRequest } & Versioned> = {
  ...OF_CATALOG,
  name: "index",
  schema: IndexPageSchema,
  run: async ({ captureLists }, { range, validity }, signal) => ({
    ...(await indexPage(captureLists, range, signal)),
    ...validity,
  }),
};

export const CAPTURE_READS = [LIST_READ, LOOKUP_READ, INDEX_READ] as const;

export const captureListRoutes: FastifyPluginAsyncTypebox<CaptureListRoutesOptions> = async (app, services) => {
  const options = { ...services, versions: new ShownVersions(services) };
  await app.register(versionRoute, options);
  app.get(
    `${FEDERATION_PATH}${CAPTURE_LIST.path}`,
    {
      config: { ...CONFIG, ...COSTLY },
      schema: {
        summary: "This node's captures of a URL, for another node",
        querystring: CaptureListQuery,
        response: { 200: CaptureListSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const view = viewFor(request, { audience: request.query.audience }, options);
      const signal = deadlineSignal(request, DEADLINE_MS);
      return sendJson(reply, await runOnAnyMember(LIST_READ, options, { view, query: request.query }, signal));
    },
  );

  app.get(
    `${FEDERATION_PATH}${READ.paths.captures}`,
    {
      config: { ...CONFIG, ...COSTLY },
      schema: {
        summary: "This node's captures of a URL, with the content of the nearest one, for another node",
        querystring: LookupQuery,
        response: { 200: textReply("A line of JSON, and then the body", READ.capturesType), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const { query } = request;
      const validity = await validityFor(request, options);
      const signal = deadlineSignal(request, DEADLINE_MS);
      const input = { view: viewFor(request, query, options), query, validity };
      return sendLookup(reply, await runOnAnyMember(LOOKUP_READ, options, input, signal));
    },
  );

  app.post(
    `${FEDERATION_PATH}${READ.paths.index}`,
    {
      config: { ...CONFIG, ...COSTLY, isFenced: false },
      bodyLimit: 16 * READ.textChars,
      validatorCompiler: strictBody,
      schema: {
        summary: "A range of the capture index of one collection, for another node",
        body: IndexRequestSchema,
        response: { 200: IndexPageSchema, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const validity = await validityFor(request, options);
      viewFor(request, request.body, options);
      const signal = deadlineSignal(request, DEADLINE_MS);
      return sendJson(reply, await runOnAnyMember(INDEX_READ, options, { range: request.body, validity }, signal));
    },
  );
};

function sendLookup(reply: FastifyReply, body: object): FastifyReply {
  return reply.headers({ "content-type": READ.capturesType, "cache-control": "no-store" }).send(body);
}

/** @throws {HttpProblem} `collection-unknown`, also for a collection that the audience may not read */
function viewFor(
  request: FastifyRequest,
  { audience, collection }: { readonly audience?: string | undefined; readonly collection?: string },
  { callerOf, access }: CaptureListRoutesOptions,
): View {
  const readable = readableFor(audience, callerOf(request), access, collection);
  if (collection !== undefined && !readable.includes(collection)) {
    throw new HttpProblem("collection-unknown", `no collection "${collection}" to read here`);
  }
  return { name: ALL_ARCHIVES, collections: collection === undefined ? readable : [collection], audience: undefined };
}

async function list(
  { captureLists }: Services,
  readable: View,
  { url, near, use, from, limit, requested_url: requestedUrl }: Query,
  signal: AbortSignal,
): Promise<readonly ListedCapture[]> {
  const view = { ...readable, requestedUrl };
  if (near === undefined) return captureLists.list(view, url, { from, limit }, signal);
  const best = await captureLists.best(view, url, near, signal, use === "resource" ? use : "page");
  return best === undefined ? [] : [best];
}

async function contentOf(
  { captures }: Services,
  listed: ListedCapture,
  { url, near, use, content: maxBytes }: Query,
  signal: AbortSignal,
) {
  if (near === undefined || maxBytes === undefined) return undefined;
  await using capture = await captures.nearest(
    localView(listed.collection),
    near,
    url,
    signal,
    use === "resource" ? use : "page",
  );
  // A substitute may be of the same second.
  const isListed = capture?.timestamp === listed.timestamp && capture.url === listed.url && !capture.insteadOf;
  if (!isListed || !fits(capture, maxBytes)) return undefined;
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of capture.body) {
    length += chunk.length;
    if (length > maxBytes) return undefined;
    chunks.push(Buffer.from(chunk));
  }
  return { content: { status: capture.status, headers: capture.headers.map((field) => [...field]), length }, chunks };
}

function fits({ status, headers, length = 0 }: RawCapture, maxBytes: number): boolean {
  const areHeadersShort = headers.length <= 1_000 && JSON.stringify(headers).length <= READ.headerChars;
  return length <= maxBytes && status >= 0 && status <= 999 && areHeadersShort;
}

function message({ status, file, redirect: _redirect, ...capture }: ListedCapture) {
  return { ...capture, ...(status === undefined ? {} : { status }), ...(file === undefined ? {} : { file }) };
}
