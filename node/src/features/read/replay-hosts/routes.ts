/**
 * The routes on the host of an archived site: a page that installs its service worker, the worker script, and the
 * captures that the worker requests. Browsers isolate each host from all others, so archived scripts can run
 * unmodified. The replay host has the same routes; there the parameter `site` names the site.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { ANONYMOUS } from "../../../archive/caller.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import type { Purpose } from "../../../contract/collections/replay-path.ts";
import { LANGUAGE_TAG } from "../../../contract/settings/appearance.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { archiveUrl, OPEN_PATH, readSiteName, type SiteSpace, siteAddress } from "../../../model/replay/site-host.ts";
import { ThreadError } from "../../../platform/threads/errors.ts";
import { chooseCoding } from "../../../replay/accepted-coding.ts";
import {
  findRequestedCapture,
  findResponse,
  outcomeOf,
  sentIn,
} from "../../../replay/lookup/find-requested-capture.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { type ShownSite, SITE_PATH } from "../../../web/requests/site-request.ts";
import { PRIVATE } from "../../../web/responses/cache-control.ts";
import { bodyHeaders } from "../../../web/responses/capture-headers.ts";
import { fitsHeader } from "../../../web/responses/header-budget.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { missingPage } from "../../../web/responses/missing-page.ts";
import { countPageView } from "../../../web/responses/page-views.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { describeChoice, sendNotModified, validate, varyByCoding } from "../../../web/responses/replay-caching.ts";
import { widerView } from "../../../web/responses/restricted-page.ts";
import { requireStillShown, sendCaptureBody, whileCaptureAllowed } from "../../../web/responses/send-capture.ts";
import { wholeCapture } from "../../../web/responses/whole-capture.ts";
import { checkPath } from "../../../web/ui/paths.ts";
import { replayTexts } from "../../../web/ui/replay-texts.ts";
import { type CaptureRoutesOptions, takeCaptureSlots } from "../replay/api.ts";
import { linkedCapture } from "../replay/linked-capture.ts";
import {
  needsCode,
  refuseForeignFrame,
  refuseForeignParent,
  type SiteAccessOptions,
  sendForCode,
  siteAccessRoutes,
} from "./access-routes.ts";
import { SITE_START_POLICY, siteResumePage, siteStartPage, siteWorkerScript } from "./pages.ts";
import { siteHeaders, sitePolicy, siteTarget } from "./site-headers.ts";
import { siteToolbar } from "./toolbar.ts";

const CaptureQuery = Type.Object({
  url: Type.String(),
  for: Type.Union([Type.Literal("page"), Type.Literal("part"), Type.Literal("script")]),
  /** Present if a media element has requested it. */
  media: Type.Optional(Type.String()),
  /** For a page in a frame: URL of the parent page. */
  parent: Type.Optional(Type.String()),
});

const CHOICES = {
  clock: Type.Object({ is: Type.Union([Type.Literal("capture"), Type.Literal("present")]), page: Type.String() }),
  language: Type.Object({ is: Type.String(LANGUAGE_TAG), page: Type.String() }),
};
const UrlQuery = Type.Object({ url: Type.String() });
const StartQuery = Type.Object({ path: Type.String() });

/**
 * `Sec-Fetch-Dest` values of requests that can bypass the service worker: icons, embedded documents, and resources of
 * frames without a URL.
 */
const PARTS: ReadonlySet<string> = new Set([
  "audio",
  "embed",
  "font",
  "image",
  "manifest",
  "object",
  "script",
  "style",
  "track",
  "video",
]);
/** Embedded documents bypass the service worker, so only these types are allowed. */
const HARMLESS_DOCUMENT = /^(?:application\/pdf|audio\/|image\/(?!svg)|video\/)/i;
/** Media elements get the response itself, and some browsers need its type. */
const MEDIA_TYPE = /^(?:audio|video)\/[\w.-]{1,50}(?=;|$)/;
/** The default cache key of nginx lacks the host, which names collection and time. For the others, see `refuseNavigation`. */
const CAPTURE_VARY = ["Host", "Sec-Fetch-Mode", "Service-Worker"];

export interface SiteRoutesOptions extends Omit<CaptureRoutesOptions, "sites">, SiteAccessOptions {}

export const siteRoutes: FastifyPluginAsyncTypebox<SiteRoutesOptions> = async (app, options) => {
  const siteOf = ({ headers, query }: FastifyRequest): ShownSite =>
    options.sites.shown(headers.host, String((query as { readonly site?: unknown }).site));
  const spaceOf = (request: FastifyRequest): SiteSpace => {
    const space = options.sites.spaceOf(request.headers.host);
    return space?.isShared ? space : siteOf(request).space;
  };

  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.addHook("onRequest", async (request) => {
    const signal = () => deadlineSignal(request, options.deadlineMs);
    for (const host of namedHosts(request)) await options.sites.resolve(host, options, signal);
  });
  app.addHook("onSend", async (request, reply) => {
    if (options.callerOf(request) !== ANONYMOUS) reply.header("cache-control", PRIVATE);
  });
  await app.register(siteAccessRoutes, options);

  app.all(`${SITE_PATH}start`, { config: PUBLIC, schema: { querystring: StartQuery } }, async (request, reply) => {
    const space = spaceOf(request);
    const asked = request.query.path;
    const named = asked.startsWith(OPEN_PATH) ? readSiteName(asked.slice(OPEN_PATH.length)) : undefined;
    const page = space.isShared ? named : { site: siteOf(request).site, path: asked };
    if (page === undefined) return sendStartPage(reply.code(404), siteResumePage(space, languageOf(request)));
    const { site, path } = page;
    const requested = { site, space };
    if (PARTS.has(String(request.headers["sec-fetch-dest"]))) {
      return sendWithoutWorker(request, reply, { site, space, url: site.origin + path, isPage: false }, options);
    }
    if (needsCode(request, requested, options)) return sendForCode(request, reply, requested, path, options.sites);
    refuseForeignFrame(request, requested, options);
    return sendStartPage(reply, siteStartPage(requested, path, sentForm(request), languageOf(request)));
  });

  app.get(`${SITE_PATH}worker.js`, { config: PUBLIC }, async (request, reply) => {
    const script = siteWorkerScript(spaceOf(request), appearanceOf(request), languageOf(request));
    return reply
      .type("text/javascript; charset=utf-8")
      .headers({ "cache-control": "no-cache", "service-worker-allowed": "/" })
      .send(script);
  });

  // Scripts in a page can neither compute a shortened name nor read one.
  app.get(`${SITE_PATH}site`, { config: PUBLIC, schema: { querystring: UrlQuery } }, async (request) => {
    const { site } = siteOf(request);
    options.access.view(options.callerOf(request), site.collection);
    const url = URL.parse(request.query.url);
    if (url === null) throw new HttpProblem("bad-request", "url: not an address");
    if (options.sites.includes(url.host)) {
      const other = options.sites.requested(url.host)?.site;
      return { origin: other?.collection === site.collection ? other.origin : undefined };
    }
    const signal = deadlineSignal(request, options.deadlineMs);
    return { label: await options.sites.labelOf({ ...site, origin: url.origin }, options, signal) };
  });

  // The toolbar's link sets the clock, and the page before this host passes on the reader's language. Scripts may also call
  // these; they only change what the reader sees on this host.
  for (const [name, querystring] of Object.entries(CHOICES)) {
    app.get(`${SITE_PATH}${name}`, { config: PUBLIC, schema: { querystring } }, async (request, reply) => {
      const { is, page } = request.query;
      const own = `${spaceOf(request).scheme}//${request.headers.host}`;
      const target = URL.parse(page, own);
      return (
        reply
          .header("set-cookie", `archivestream-${name}=${is}; Path=/; SameSite=Lax`)
          // A path that begins with two slashes, or with none, would lead to another host.
          .redirect(target?.pathname.startsWith("/") ? own + target.pathname + target.search : own)
      );
    });
  }

  app.get(
    `${SITE_PATH}missing-in-source`,
    // Archived scripts can call it from the browser of a reader who is logged in.
    { config: { ...PUBLIC, ...COSTLY, queues: "everyone" }, schema: { querystring: UrlQuery } },
    async (request) => {
      const { site, space } = siteOf(request);
      const url = options.sites.recordedUrl(request.query.url, { site, space });
      if (url === undefined) throw new HttpProblem("bad-request", "url: not an address");
      const view = requestedView(request, site.collection, options);
      const found = await view.missing({ url, timestamp: site.timestamp }, deadlineSignal(request, options.deadlineMs));
      const check = found && archiveUrl(space, checkPath(site.collection, found.timestamp, found.url));
      const substituted = found?.substituted.map((resource) => resource.url) ?? [];
      return { missing: found?.missing ?? [], substituted, complete: found?.isCut === false, check };
    },
  );

  app.all(`${SITE_PATH}capture`, { config: PUBLIC, schema: { querystring: CaptureQuery } }, async (request, reply) => {
    refuseNavigation(request);
    const requested = siteOf(request);
    const url = options.sites.recordedUrl(request.query.url, requested);
    if (url === undefined) throw new HttpProblem("bad-request", "url: not an address");
    const { parent } = request.query;
    if (parent !== undefined) refuseForeignParent(requested, parent, options);
    const kind = { isPage: request.query.for === "page", isScript: request.query.for === "script" };
    const wanted = { ...requested, url, ...kind, isMedia: request.query.media !== undefined };
    try {
      return await sendPart(request, reply, wanted, options);
    } catch (error) {
      // Rewriting needs memory and a thread. Most scripts work without it, and no page works without its scripts.
      if (!wanted.isScript || !isOverload(error)) throw error;
      reply.header("cache-control", "no-store");
      return sendPart(request, reply, { ...wanted, isScript: false }, options);
    }
  });
};

function isOverload(error: unknown): boolean {
  if (error instanceof ThreadError) return error.code === "OVERLOADED";
  return error instanceof HttpProblem && error.code === "overloaded";
}

function sendStartPage(reply: FastifyReply, page: string): FastifyReply {
  return reply
    .type("text/html; charset=utf-8")
    .headers({ "cache-control": "no-store", "content-security-policy": SITE_START_POLICY })
    .send(page);
}

/** All hosts of archived sites that the routes may need to resolve. */
function namedHosts({ headers, query }: FastifyRequest): ReadonlySet<string | undefined> {
  const { url, parent, host } = query as Readonly<Record<string, unknown>>;
  const ofUrls = [headers.referer, url, parent].map((address) => URL.parse(String(address))?.host);
  return new Set([headers.host, String(host), ...ofUrls]);
}

function sentForm({ body, headers }: FastifyRequest): readonly (readonly string[])[] | undefined {
  const isForm = headers["content-type"]?.startsWith("application/x-www-form-urlencoded") === true;
  return isForm && body instanceof Uint8Array ? [...new URLSearchParams(Buffer.from(body).toString())] : undefined;
}

/**
 * Captures are only for the service worker. Opened directly, or installed as a worker, archived content could reach the
 * live web.
 */
function refuseNavigation({ headers }: FastifyRequest): void {
  if (headers["sec-fetch-mode"] === "navigate" || headers["service-worker"] !== undefined) {
    throw new HttpProblem("not-found", "only the site's service worker may request captures");
  }
}

interface ResourceRequest extends ShownSite {
  readonly url: string;
  readonly isPage: boolean;
  /** The browser will run it. */
  readonly isScript?: boolean;
  /** The service worker passes the response on as it is. */
  readonly isMedia?: boolean;
}

function purposeOf({ isPage, isScript, isMedia }: Pick<ResourceRequest, "isPage" | "isScript" | "isMedia">): Purpose {
  if (isPage) return "mp";
  if (isScript) return "js";
  return isMedia ? "oe" : "xhr";
}

/** On a replay host, every page is in a frame, so inner ones cannot be recognised. */
function isInnerFrame({ query }: FastifyRequest, { isShared }: SiteSpace): boolean {
  return isShared !== true && (query as { readonly parent?: string }).parent !== undefined;
}

function isOuterPage(request: FastifyRequest, space: SiteSpace, isPage: boolean): boolean {
  return isPage && !isInnerFrame(request, space);
}

async function sendPart(
  request: FastifyRequest,
  reply: FastifyReply,
  { site, space, url, isPage, isScript = false, isMedia = false }: ResourceRequest,
  options: SiteRoutesOptions,
): Promise<FastifyReply> {
  const { pages, deadlineMs } = options;
  const { collection, timestamp } = site;
  const view = requestedView(request, collection, options);
  const { accept } = request.headers;
  const wanted = { url, timestamp, use: isPage ? "page" : "resource", accept, sent: sentIn(request) } as const;
  const shownAs = { collection, site: { space, timestamp, origin: site.origin }, requested: { url, timestamp } };
  const find = async (signal: AbortSignal): Promise<RawCapture | undefined> => {
    const recorded = await findResponse(pages, view, wanted, signal);
    return recorded && wholeCapture(recorded);
  };
  const deadline = deadlineSignal(request, deadlineMs);
  const found = await find(deadline);
  options.onLookup?.({ method: request.method, url, headers: request.headers, ...outcomeOf(found) });
  if (found === undefined) return sendMissing(reply, { site, space, url, isPage, view }, options, deadline);
  const isFramed = space.isShared === true || isInnerFrame(request, space);
  countPageView(request, { collection, status: found.status, isPage: isOuterPage(request, space, isPage) }, options);
  const toolbar = isPage
    ? await siteToolbar(request, { collection, view, capture: found, isFramed }, deadline)
    : undefined;
  const purpose = purposeOf({ isPage, isScript, isMedia });
  const texts = replayTexts(appearanceOf(request));
  const show = (one: RawCapture, signal: AbortSignal): Promise<RawCapture> =>
    pages.browsable(one, { ...shownAs, toolbar, texts, purpose, coding: chooseCoding(one, purpose, request) }, signal);
  const open = async (): Promise<RawCapture | undefined> => {
    const signal = deadlineSignal(request, deadlineMs);
    const again = await find(signal);
    return again && show(again, signal);
  };
  whileCaptureAllowed(request, found, open);
  describeChoice(reply, found, { view, vary: CAPTURE_VARY, isPage, isExact: found.timestamp === timestamp }, options);
  const coding = chooseCoding(found, purpose, request);
  if (coding !== undefined) varyByCoding(reply);
  if (validate(reply, found, [pages.build, texts.digest, shownAs, toolbar, isScript, sitePolicy(space), coding]))
    return sendNotModified(reply, found);
  const capture = await show(found, deadline);
  await requireStillShown(request, capture);
  await takeCaptureSlots(request, reply, capture, options);
  const target = siteTarget(capture, { site, space, isPage });
  if (target !== undefined) {
    await capture[Symbol.asyncDispose]();
    return sendTarget(reply, capture.status, target);
  }
  for (const [name, value] of siteHeaders(capture, space)) reply.header(name, value);
  reply.header("archive-status", capture.status);
  reply
    .code(200)
    .type(MEDIA_TYPE.exec(fieldOf(capture.headers, "content-type") ?? "")?.[0] ?? "application/octet-stream");
  return sendCaptureBody(request, reply, capture, open);
}

/** The service worker makes a redirect of it. */
function sendTarget(reply: FastifyReply, status: number, target: string): FastifyReply {
  const [inHeader, inBody] = fitsHeader(target) ? [target, ""] : ["", target];
  return reply.headers({ "archive-status": status, "archive-location": inHeader }).send(inBody);
}

async function sendWithoutWorker(
  request: FastifyRequest,
  reply: FastifyReply,
  wantedResource: ResourceRequest,
  options: SiteRoutesOptions,
): Promise<FastifyReply> {
  const { site, url } = wantedResource;
  const view = requestedView(request, site.collection, options);
  const isDocument = /^(?:embed|object)$/.test(String(request.headers["sec-fetch-dest"]));
  const wanted = { url, timestamp: site.timestamp, use: "resource", accept: request.headers.accept } as const;
  const open = () => findRequestedCapture(view, wanted, deadlineSignal(request, options.deadlineMs));
  const capture = await open();
  options.onLookup?.({ method: request.method, url, headers: request.headers, ...outcomeOf(capture) });
  const type = capture && fieldOf(bodyHeaders(capture), "content-type");
  if (capture === undefined || (isDocument && !HARMLESS_DOCUMENT.test(type ?? ""))) {
    await capture?.[Symbol.asyncDispose]();
    return reply.code(404).send("");
  }
  whileCaptureAllowed(request, capture, open);
  // A navigation to the same URL must get the page that starts the service worker.
  describeChoice(reply, capture, { view, vary: ["Sec-Fetch-Dest"], isPage: false, isForBrowserOnly: true }, options);
  if (validate(reply, capture, [options.pages.build])) return sendNotModified(reply, capture);
  await requireStillShown(request, capture);
  await takeCaptureSlots(request, reply, capture, options);
  const coding = fieldOf(bodyHeaders(capture), "content-encoding");
  reply.headers({ ...(type && { "content-type": type }), ...(coding && { "content-encoding": coding }) });
  return sendCaptureBody(request, reply, capture, open);
}

async function sendMissing(
  reply: FastifyReply,
  { site, space, url, isPage, view }: ResourceRequest & { readonly view: ViewReader },
  options: SiteRoutesOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const others = { missing: reportArchives(reply, view), wider: widerView(view) };
  const linked = isPage && (await linkedCapture({ view, url, archive: space.archive }, options, signal));
  if (linked) return sendTarget(reply, 302, siteAddress(space, linked, new URL(linked.url)));
  reply.code(404);
  if (!isPage) return reply.send("");
  const { collection, timestamp } = site;
  return reply
    .header("x-archive-orig-content-type", "text/html; charset=utf-8")
    .send(
      missingPage({ collection, timestamp, url, archive: archiveUrl(space, ""), ...others }, languageOf(reply.request)),
    );
}
