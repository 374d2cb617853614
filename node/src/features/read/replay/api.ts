/**
 * `GET /{collection}/{timestamp}id_/{url}`: the capture as it was recorded. With `mp_` or another modifier in place of
 * `id_`, it is rewritten so that a browser replays it from this archive.
 *
 * Archived content is untrusted: it runs in a sandboxed origin and cannot set cookies. Its headers are returned with
 * the prefix `X-Archive-Orig-`, as in the Wayback Machine and pywb; only those that describe the body keep their names.
 * A redirect leads to the archived target, never to the live web.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { ANONYMOUS, isKnownOrMember } from "../../../archive/caller.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { MissingArchive } from "../../../archive/services/archive-outcomes.ts";
import type { PageService } from "../../../archive/services/page-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { archivedPath, PEER_ARCHIVES, type Purpose, WAYBACK } from "../../../contract/collections/replay-path.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { SUBSTITUTE_HEADER } from "../../../model/replay/substitution.ts";
import {
  CAPTURE_PUBLIC_HEADER,
  CAPTURE_REPLAY_HEADER,
  CAPTURE_USE_HEADER,
  REQUESTED_URL_HEADER,
  SAME_URL,
} from "../../../model/replicas/member-api.ts";
import { chooseCoding } from "../../../replay/accepted-coding.ts";
import {
  findRequestedCapture,
  findResponse,
  outcomeOf,
  sentIn,
} from "../../../replay/lookup/find-requested-capture.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import type { UntrustedLimits } from "../../../web/limits/untrusted-slots.ts";
import { keepLocation, originOf } from "../../../web/links.ts";
import type { Logins } from "../../../web/login/logins.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { archivedUrl } from "../../../web/requests/archived-url.ts";
import { clientAddressOf } from "../../../web/requests/client-address.ts";
import { PUBLIC, PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { deadlineSignal, requestSignal } from "../../../web/requests/request-signal.ts";
import { requestedView, type ViewOptions } from "../../../web/requests/requested-view.ts";
import { PRIVATE } from "../../../web/responses/cache-control.ts";
import { type PathForm, replayHeaders, replayPolicy, type ShownAs } from "../../../web/responses/capture-headers.ts";
import { fitsHeader } from "../../../web/responses/header-budget.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { sendMissingPage } from "../../../web/responses/missing-page.ts";
import { countPageView } from "../../../web/responses/page-views.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { describeChoice, sendNotModified, validate, varyByCoding } from "../../../web/responses/replay-caching.ts";
import { isConfined, needsPeerView, widerView } from "../../../web/responses/restricted-page.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { requireStillShown, sendCaptureBody, whileCaptureAllowed } from "../../../web/responses/send-capture.ts";
import { needsRefreshPage, sendRedirect } from "../../../web/responses/send-redirect.ts";
import { wholeCapture } from "../../../web/responses/whole-capture.ts";
import { CAPTURE_PATH, pagePath, TICKET_PATH } from "../../../web/ui/paths.ts";
import { replayTexts } from "../../../web/ui/replay-texts.ts";
import type { Lookup } from "../../collect/checks/failed-requests.ts";
import { redirectToNearest } from "../memento/api.ts";
import { asDownload, documentTypeOf, isAttachment, sendDocumentCard } from "./document-card.ts";
import { linkedCapture } from "./linked-capture.ts";
import { memoryDatabaseRoutes } from "./memory-database.ts";

export interface CaptureRoutesOptions extends ViewOptions {
  readonly pages: Pick<PageService, "browsable" | "build" | "requestUrl">;
  readonly logins?: Pick<Logins, "readTicket"> | undefined;
  readonly untrusted: Pick<UntrustedLimits, "peerCaptures" | "longPages" | "waiting">;
  /** Default: that of the listener. */
  readonly pathPrefix?: string;
  /** Bytes that the headers of a capture may take. Default: what proxies accept. */
  readonly headerBudgetBytes?: number;
  /** The listener has no pages of the archive itself, and so none with the toolbar. */
  readonly isContentOnly?: boolean;
  /** Tells the quality check what a replayed page requested. */
  readonly onLookup?: ((lookup: Lookup) => void) | undefined;
}

/**
 * A body in memory up to this size takes no slot. Otherwise a page with many images and styles would take all slots.
 */
const SHORT_BYTES = 1024 ** 2;
/** Bytes per slot for a larger body. Rewriting all URLs can triple the size of a page. */
const BYTES_PER_SLOT = 16 * 1024 ** 2;
/** The buffers of a socket take a response of this length. */
const SENT_AT_ONCE_BYTES = 64 * 1024;
/** The redirect that keeps method and body. */
const SAME_REQUEST = 307;
const STAMP = /^(\d{1,14})([a-z]{2,3})_$/;
/** The stamps of requests that may have a body. The router tells this from other patterns by the `_` after the parameter. */
const SENT_STAMP = ":stamp(^\\d{1,14}(?:mp|if|xhr))_";
/** Modifiers, including aliases that other archives use. */
const PURPOSES: Readonly<Record<string, Purpose | "id">> = {
  id: "id",
  dl: "id",
  mp: "mp",
  if: "if",
  cs: "cs",
  js: "js",
  im: "im",
  oe: "oe",
  wkr: "wkr",
  xhr: "xhr",
  fr: "if",
  fw: "if",
  ce: "cs",
  sw: "wkr",
};

export const captureRoutes: FastifyPluginAsyncTypebox<CaptureRoutesOptions> = async (app, options) => {
  /** Number of slashes in the path before the collection. */
  const slashes = app.prefix.split("/").length;
  const sendOfCollection = async (request: RequestWith<"collection">, reply: FastifyReply) => {
    const { stamp, collection } = request.params;
    const { timestamp, purpose } = parseStamp(stamp);
    const isBareUrl = /^https?:$/i.test(stamp);
    if (purpose === undefined && !isBareUrl) return refuseStamp(reply, stamp);
    const isForPublic = request.headers[CAPTURE_PUBLIC_HEADER] !== undefined;
    const view = requestedView(request, collection, isForPublic ? { ...options, callerOf: () => ANONYMOUS } : options);
    if (purpose === undefined) return sendLatest(reply, { view, slashes: slashes + 1 }, options);
    // A top-level navigation is redirected to the reader's view of the page. Programs and frames get the page itself.
    if (purpose === "mp" && request.body === undefined && options.sites?.areFor(request) === true) {
      return sendRedirect(reply, pagePath(collection, timestamp, archivedUrl(request.originalUrl, slashes + 2)));
    }
    const waybackForm = app.prefix === "" ? waybackFormOf(request, view, purpose) : undefined;
    return sendCapture(
      request,
      reply,
      { view, collection: view.name, timestamp, purpose, slashes: slashes + 2, waybackForm },
      options,
    );
  };
  const sendOfTicket = async (request: RequestWith<"ticket">, reply: FastifyReply) => {
    const { stamp, ticket } = request.params;
    const { timestamp, purpose } = parseStamp(stamp);
    if (purpose === undefined) return refuseStamp(reply, stamp);
    const collection = collectionOfTicket(ticket, request, options);
    if (collection === undefined) {
      throw new HttpProblem("auth-required", "this page has been open for too long: reload it");
    }
    const url = archivedUrl(request.originalUrl, slashes + 2);
    // Opened in its own window, for example from a link: redirect to the reader's view, which needs a login.
    if (request.headers["sec-fetch-dest"] === "document")
      return sendRedirect(reply, pagePath(collection, timestamp, url));
    const holder = options.access.pageLoader(collection);
    // URLs in the page also carry the ticket.
    const view = requestedView(request, collection, { ...options, callerOf: () => holder }).narrowed({
      name: `~${ticket}`,
    });
    reply.header("cache-control", PRIVATE);
    return sendCapture(request, reply, { view, collection, timestamp, purpose, slashes: slashes + 2 }, options);
  };

  app.get(
    CAPTURE_PATH,
    {
      config: PUBLIC_VIEW,
      schema: {
        summary: "A capture as it was recorded",
        description:
          "`stamp` is 1 to 14 digits and `id_`; the nearest capture is returned. With `mp_`, the page is " +
          "rewritten for replay in a browser, and its resources use `cs_`, `js_`, `im_`, `if_`, `oe_` or `wkr_`. " +
          "Requests of its scripts use `xhr_`, and `dl_` downloads the capture that replay shows, unchanged. With `mp_`, `if_` and `xhr_`, a request with another method gets the " +
          "response that was recorded for the same method and body. " +
          "Below `/web/`, another time than that of the capture redirects to it. " +
          "A URL without a stamp redirects to the capture nearest to `Accept-Datetime`, and a browser to its replay.",
        params: Type.Object({ collection: CollectionName, stamp: Type.String(), "*": Type.String() }),
        response: { "2xx": textReply("As recorded", "*/*"), "3xx": textReply("As recorded", "*/*"), ...ProblemReplies },
      },
    },
    sendOfCollection,
  );

  app.get(TICKET_PATH, { config: PUBLIC, schema: { hide: true, params: TicketParams } as const }, sendOfTicket);

  // Peers ask only for recorded captures.
  if (app.prefix !== "") return;
  await app.register(memoryDatabaseRoutes);
  await app.register(async (withBodies) => {
    acceptBodies(withBodies);
    const method = ["DELETE", "OPTIONS", "PATCH", "POST", "PUT"];
    const shape = { method, schema: { hide: true } as object };
    const config = { ...PUBLIC_VIEW, extendsPath: true };
    withBodies.route({ ...shape, url: `/:collection/${SENT_STAMP}/*`, config, handler: sendOfCollection });
    withBodies.route({ ...shape, url: `/~:ticket/${SENT_STAMP}/*`, config, handler: sendOfTicket });
  });
};

/** Forms and scripts of a rewritten page send requests with a body. These change nothing: they only look up a response. */
function acceptBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.addHook("onRequest", async (request, reply) => {
    reply.headers({
      "access-control-allow-origin": "*",
      "access-control-allow-headers": "Accept, Accept-Datetime, Content-Type, Range",
      "access-control-allow-methods": "DELETE, GET, HEAD, PATCH, POST, PUT",
    });
    (request.params as { stamp: string }).stamp += "_";
    return request.method === "OPTIONS" ? reply.code(204).send() : undefined;
  });
}

type RequestWith<Name extends string> = FastifyRequest<{ Params: Record<Name | "stamp", string> }>;

/** A collection may be named `web`. Read replicas, and its pages for their resources, then ask it as any other. */
function waybackFormOf(
  request: RequestWith<"collection">,
  view: ViewReader,
  purpose: Purpose | "id",
): PathForm | undefined {
  const isWayback = view.spansArchives || (purpose === "id" && request.headers[CAPTURE_USE_HEADER] === undefined);
  return request.params.collection === WAYBACK && isWayback
    ? { collection: WAYBACK, modifier: modifierOf(request, purpose) }
    : undefined;
}

function collectionOfTicket(
  ticket: string,
  request: FastifyRequest,
  { logins, access }: CaptureRoutesOptions,
): string | undefined {
  const { collection, isOfReadingRoom } = logins?.readTicket(ticket) ?? {};
  if (collection === undefined || !access.has(access.parentOfTrial(collection) ?? collection)) return undefined;
  const hasLeft = isOfReadingRoom && !access.isViewable({ kind: "anonymous", ...clientAddressOf(request) }, collection);
  return hasLeft ? undefined : collection;
}

const TicketParams = Type.Object({ ticket: Type.String(), stamp: Type.String(), "*": Type.String() });

function parseStamp(stamp: string): { readonly timestamp: string; readonly purpose: Purpose | "id" | undefined } {
  const [, timestamp = "", modifier = ""] = STAMP.exec(stamp) ?? [];
  return { timestamp, purpose: Object.hasOwn(PURPOSES, modifier) ? PURPOSES[modifier] : undefined };
}

/** Every otherwise unmatched path with three segments ends up here, so it may not be meant as a capture. */
function refuseStamp(reply: FastifyReply, stamp: string): FastifyReply {
  if (!/^\d/.test(stamp)) {
    reply.callNotFound();
    return reply;
  }
  throw new HttpProblem("not-found", "expected /{collection}/{timestamp}mp_/{url}, or id_ for the page as recorded");
}

/** Some libraries accept HTML too. Over plain HTTP, browsers send only the second header. */
const DESTINATION_HEADERS = ["Sec-Fetch-Dest", "Upgrade-Insecure-Requests"];

/** Where a browser will show the response; `undefined` for a resource of a page, and for a program. */
function destinationOf({ headers }: FastifyRequest): string | undefined {
  const destination = headers["sec-fetch-dest"] ?? (headers["upgrade-insecure-requests"] === "1" ? "document" : "");
  return /^(?:document|i?frame|object)$/.test(destination) ? destination : undefined;
}

/** A link without a time leads a reader to the replay of the latest capture. For programs, it is a TimeGate. */
function sendLatest(
  reply: FastifyReply,
  { view, slashes }: Pick<CaptureRequest, "view" | "slashes">,
  options: CaptureRoutesOptions,
): FastifyReply | Promise<FastifyReply> {
  const { request } = reply;
  const { headers } = request;
  const destination = destinationOf(request);
  const vary = DESTINATION_HEADERS;
  const isReader = headers["accept-datetime"] === undefined && destination !== undefined;
  if (!isReader) return redirectToNearest(request, reply, { view, slashes, vary }, options);
  // The page with the toolbar cannot be shown in a frame.
  const place = timestampOf(new Date()) + (destination === "document" && options.isContentOnly !== true ? "" : "mp_");
  reply.header("vary", ["accept-datetime", ...vary].join(", "));
  return sendRedirect(reply, archivedPath(view.name, place, archivedUrl(request.originalUrl, slashes)));
}

interface CaptureRequest {
  readonly view: ViewReader;
  /** The collection name that is shown to users. */
  readonly collection: string;
  readonly timestamp: string;
  readonly purpose: Purpose | "id";
  /** Number of slashes in the path before the URL. */
  readonly slashes: number;
  /** Set below `/web/`. Clients of the Wayback Machine read the time of a capture from its address, so they are redirected to it. */
  readonly waybackForm?: PathForm | undefined;
}

export async function sendCapture(
  request: FastifyRequest,
  reply: FastifyReply,
  { view, collection, timestamp, purpose, slashes, waybackForm }: CaptureRequest,
  options: CaptureRoutesOptions,
): Promise<FastifyReply> {
  const { pages, deadlineMs, pathPrefix = request.pathPrefix } = options;
  const url = archivedUrl(request.originalUrl, slashes);
  const use = purpose === "mp" || purpose === "if" || isDownload(request) ? "page" : "resource";
  const recorded = recordedChoice(request, reply);
  const { accept } = request.headers;
  const find = async (signal: AbortSignal): Promise<RawCapture | undefined> => {
    // A download is the capture that its card has described.
    if (purpose === "id" && !isDownload(request))
      return openRecorded(view, { url, timestamp, accept, ...recorded }, signal);
    const response = await findResponse(pages, view, { url, timestamp, use, accept, sent: sentIn(request) }, signal);
    return response && wholeCapture(response);
  };
  const texts = replayTexts(appearanceOf(request));
  const show = async (one: RawCapture, signal: AbortSignal): Promise<RawCapture> => {
    // Only a read replica that asks on behalf of a browser gets a recorded capture with echoes.
    if (purpose === "id" && one.echoes === undefined) return one;
    const shown = { collection: view.name, pathPrefix, requested: { url, timestamp } };
    const coding = chooseCoding(one, purpose, request);
    return pages.browsable(one, { ...shown, texts, coding, purpose: purpose === "id" ? "xhr" : purpose }, signal);
  };
  const open = async (): Promise<RawCapture | undefined> => {
    const signal = deadlineSignal(request, deadlineMs);
    const again = await find(signal);
    return again && show(again, signal);
  };
  const deadline = deadlineSignal(request, deadlineMs);
  const found = await find(deadline);
  options.onLookup?.({ method: request.method, url, headers: request.headers, ...outcomeOf(found) });
  const missing = reportArchives(reply, view);
  if (found === undefined) return sendAbsent(reply, { view, collection, timestamp, purpose, url, missing }, options);
  if (await leavesView(request, found, { view, purpose }, options)) {
    const path = archivedPath(PEER_ARCHIVES, timestamp + modifierOf(request, purpose), url);
    return reply.header("cache-control", "no-store").redirect(path, SAME_REQUEST);
  }
  const isExact = found.timestamp === timestamp;
  if (waybackForm !== undefined && !isExact) {
    await found[Symbol.asyncDispose]();
    return redirectUncached(reply, archivedPath(waybackForm.collection, found.timestamp + waybackForm.modifier, url));
  }
  countPageView(request, { collection, status: found.status, isPage: purpose === "mp" }, options);
  whileCaptureAllowed(request, found, open);
  const form = formOf(request, found, purpose);
  if (form === "card") return sendDocumentCard(reply, { view, capture: found, isPage: purpose === "mp" });
  const shownAs = {
    collection: view.name,
    purpose,
    pathPrefix,
    isConfined: isConfined(view),
    redirectsBelow: waybackForm,
    mementoUrl: waybackForm && waybackLink(request, found, waybackForm),
  };
  describeChoice(
    reply,
    found,
    { view, isPage: use === "page", isExact, ...variation(request, shownAs, found) },
    options,
  );
  const coding = chooseCoding(found, purpose, request);
  if (coding !== undefined) varyByCoding(reply);
  if (validate(reply, found, [pages.build, texts.digest, shownAs, replayPolicy(shownAs), coding]))
    return sendNotModified(reply, found);
  const shown = await show(found, deadline);
  return sendShown(reply, { capture: form === "download" ? asDownload(shown) : shown, shownAs, use, open }, options);
}

async function sendAbsent(
  reply: FastifyReply,
  absent: Omit<CaptureRequest, "slashes"> & { readonly url: string; readonly missing: readonly MissingArchive[] },
  options: CaptureRoutesOptions,
): Promise<FastifyReply> {
  const { request } = reply;
  const { view, purpose, ...page } = absent;
  if (purpose !== "mp" && purpose !== "if") throw notFound(page.missing.length > 0);
  const link = { view, url: page.url, archive: originOf(request) };
  const isFollowed = request.method === "GET" && destinationOf(request) !== undefined;
  const linked = isFollowed && (await linkedCapture(link, options, deadlineSignal(request, options.deadlineMs)));
  if (linked) return sendRedirect(reply, archivedPath(linked.collection, `${linked.timestamp}${purpose}_`, linked.url));
  return sendMissingPage(reply, { ...page, wider: widerView(view) });
}

const isDownload = ({ params }: FastifyRequest): boolean =>
  (params as { stamp?: string }).stamp?.endsWith("dl_") === true;

const modifierOf = (request: FastifyRequest, purpose: Purpose | "id"): string =>
  isDownload(request) ? "dl_" : `${purpose}_`;

const mayNeedCard = (capture: RawCapture, purpose: Purpose | "id"): boolean =>
  /^(?:mp|if|oe)$/.test(purpose) && capture.status < 300 && documentTypeOf(capture) !== undefined;

/** Programs, and viewers that are scripts, get a document as it is. */
function formOf(request: FastifyRequest, capture: RawCapture, purpose: Purpose | "id"): "body" | "card" | "download" {
  if (isDownload(request)) return "download";
  if (destinationOf(request) === undefined || !mayNeedCard(capture, purpose)) return "body";
  // No link leads to the response to a form, and pages start downloads in hidden frames.
  return request.body !== undefined || (purpose !== "mp" && isAttachment(capture)) ? "download" : "card";
}

/** The client `wayback` expects the link to a capture to be absolute, and below `/web/`. */
function waybackLink(request: FastifyRequest, { url, timestamp }: RawCapture, form: PathForm): string {
  return originOf(request) + archivedPath(form.collection, timestamp + form.modifier, URL.parse(url)?.href ?? url);
}

/** What caches must know. Without a public address, an absolute link is built from the headers of the request. */
function variation({ publicUrl }: FastifyRequest, { purpose, mementoUrl }: ShownAs, capture: RawCapture) {
  const ofPage = purpose === "mp" ? ["Sec-Fetch-Dest"] : [];
  const vary = mayNeedCard(capture, purpose) ? DESTINATION_HEADERS : ofPage;
  return { vary, isForBrowserOnly: mementoUrl !== undefined && publicUrl === undefined };
}

function redirectUncached(reply: FastifyReply, path: string): FastifyReply {
  return reply
    .header("cache-control", "no-store")
    .redirect(path, reply.request.body === undefined ? 302 : SAME_REQUEST);
}

/** The only headers of an image or a script that its page can read (`in-page-requests.js`). That page has an opaque origin. */
const TOLD_TO_PAGE = { "server-timing": SUBSTITUTE_HEADER, "timing-allow-origin": "*" } as const;

interface ShownCapture {
  readonly capture: RawCapture;
  readonly shownAs: Required<ShownAs>;
  readonly use: "page" | "resource";
  readonly open: () => Promise<RawCapture | undefined>;
}

async function sendShown(
  reply: FastifyReply,
  { capture, shownAs, use, open }: ShownCapture,
  options: CaptureRoutesOptions,
): Promise<FastifyReply> {
  const { request } = reply;
  await requireStillShown(request, capture);
  // A cache would take a recorded 304 as a confirmation of its own copy, which may have been withdrawn.
  if (
    capture.status === 304 &&
    (request.headers["if-none-match"] ?? request.headers["if-modified-since"]) !== undefined
  ) {
    await capture[Symbol.asyncDispose]();
    throw new HttpProblem("capture-unknown", "the nearest capture of this URL has no content");
  }
  const headers = replayHeaders(capture, shownAs, options.headerBudgetBytes);
  const isPageRedirect = use === "page" && capture.status >= 300 && capture.status < 400;
  const target = isPageRedirect ? fieldOf(headers, "location") : undefined;
  // The response then depends on `Accept`.
  if (target !== undefined && !fitsHeader(target)) reply.header("cache-control", PRIVATE);
  if (target !== undefined && needsRefreshPage(reply, target)) {
    await capture[Symbol.asyncDispose]();
    return sendRedirect(reply, target.slice(shownAs.pathPrefix.length));
  }
  await takeCaptureSlots(request, reply, capture, options);
  if (use === "resource" && shownAs.purpose !== "id" && reply.hasHeader(SUBSTITUTE_HEADER)) reply.headers(TOLD_TO_PAGE);
  keepLocation(reply);
  setStatus(reply, capture.status);
  for (const [name, value] of headers) appendHeader(reply, name, value);
  return sendCaptureBody(request, reply, capture, open);
}

/** Whether the client would make further requests for a restricted capture. The capture is then disposed of. */
async function leavesView(
  request: FastifyRequest,
  capture: RawCapture,
  { view, purpose }: Pick<CaptureRequest, "view" | "purpose">,
  options: CaptureRoutesOptions,
): Promise<boolean> {
  const isForProgram = purpose === "id" && request.headers.accept?.includes("text/html") !== true;
  const isRedirect = fieldOf(capture.headers, "location") !== undefined;
  if (!view.mayAskOtherArchives || (isForProgram && !isRedirect)) return false;
  await using unused = new AsyncDisposableStack();
  unused.use(capture);
  if (await needsPeerView(view, capture, options.access, requestSignal(request))) return true;
  unused.move();
  return false;
}

interface RecordedChoice {
  readonly requestedUrl: string | undefined;
  readonly use: "page" | "resource";
  /** Set if it is chosen as for a browser. */
  readonly replayed: string | string[] | undefined;
}

/** A read replica or a peer says in headers what it needs a recorded capture for. */
function recordedChoice({ headers }: FastifyRequest, reply: FastifyReply): RecordedChoice {
  const use = headers[CAPTURE_USE_HEADER] === "resource" ? "resource" : "page";
  const replayed = headers[CAPTURE_REPLAY_HEADER];
  // A cache would send this choice to those who ask for the exact time.
  if (use === "resource" || replayed !== undefined) reply.header("cache-control", "no-store");
  const encoded = headers[REQUESTED_URL_HEADER];
  return { use, replayed, requestedUrl: encoded && Buffer.from(String(encoded), "base64").toString() };
}

function openRecorded(
  view: ViewReader,
  wanted: RecordedChoice & { readonly url: string; readonly timestamp: string; readonly accept: string | undefined },
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { replayed, accept = "*/*", timestamp, url, use } = wanted;
  if (replayed === undefined) return view.nearest(timestamp, url, signal, use);
  const shown = view.accepting(accept).inPlaceOf(wanted.requestedUrl);
  if (replayed === SAME_URL) return shown.nearest(timestamp, url, signal, use);
  // The sender could not tell its reader of a page with another URL.
  if (use === "page") return shown.withAllHolders().nearest(timestamp, url, signal, use);
  return findRequestedCapture(shown, wanted, signal);
}

function notFound(isIncomplete: boolean): HttpProblem {
  const where = isIncomplete ? "in none of the archives that responded" : "not in the archive";
  return new HttpProblem("capture-unknown", `this URL is ${where}`);
}

/**
 * Takes concurrency slots for a large capture, or one that is streamed from a peer, while it is sent. Disposes of the capture if it is rejected.
 */
export async function takeCaptureSlots(
  request: FastifyRequest,
  reply: FastifyReply,
  capture: RawCapture,
  { callerOf, untrusted }: CaptureRoutesOptions,
): Promise<void> {
  const { heldBy, bytesInMemory = 0 } = capture;
  const isLong = bytesInMemory > SHORT_BYTES;
  if (!isLong && (heldBy === undefined || capture.bytesInMemory !== undefined)) {
    const heldBytes = capture.bytesInMemory ?? capture.bufferBytes ?? 0;
    const isCounted = heldBytes > SENT_AT_ONCE_BYTES && !isKnownOrMember(callerOf(request)) && !reply.raw.destroyed;
    if (!isCounted || untrusted.waiting.add(reply.raw, heldBytes)) return;
    await capture[Symbol.asyncDispose]();
    throw new HttpProblem("overloaded", "too many large files are being read at once; try again soon");
  }
  const slots = { untrusted: isLong ? untrusted.longPages : untrusted.peerCaptures };
  const slotCount = isLong ? Math.ceil(bytesInMemory / BYTES_PER_SLOT) : 1;
  try {
    for (let taken = 0; taken < slotCount; taken += 1) takeSlot(request, reply, callerOf(request), slots);
  } catch (error) {
    await capture[Symbol.asyncDispose]();
    throw error;
  }
}

/** Sets any status that can be sent. Fastify itself accepts only standard ones. */
function setStatus(reply: FastifyReply, status: number): void {
  reply.code(200);
  if (status >= 200 && status <= 999) reply.raw.statusCode = status;
  else reply.header("X-Archive-Orig-Status", String(status));
}

function appendHeader(reply: FastifyReply, name: string, value: string): void {
  const existing = reply.getHeader(name);
  if (existing === undefined) reply.header(name, value);
  else reply.header(name, [...(Array.isArray(existing) ? existing : [String(existing)]), value]);
}
