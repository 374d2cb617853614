/**
 * How a browser gets the cookie for the host of an archived site whose collection is not public:
 *
 * 1. `authorize` sends it to where it can get a code: the archive's own page, or the archived site that it comes from. A frame needs the
 *    latter, because browsers do not send the archive's session from there.
 * 2. `delegate`, on the host that it comes from, makes a code for another host of the same collection.
 * 3. `enter` exchanges the code for the cookie.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { archivedPath } from "../../../contract/collections/replay-path.ts";
import { archiveUrl, labelOrigin } from "../../../model/replay/site-host.ts";
import type { SiteAccess } from "../../../web/login/site-access.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { clientAddressOf } from "../../../web/requests/client-address.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { type ShownSite, SITE_PATH, type SiteHosts } from "../../../web/requests/site-request.ts";
import { PRIVATE } from "../../../web/responses/cache-control.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";

export interface SiteAccessOptions {
  readonly access: AccessPolicy;
  readonly sites: SiteHosts;
  readonly siteAccess: SiteAccess;
  /** Made by `siteCallers`. */
  readonly callerOf: CallerOf;
}

type FrameOptions = Pick<SiteAccessOptions, "access" | "sites">;

/** Keeps the method and the body, so that a form reaches another archived site. */
const SAME_REQUEST = 307;

/** Values of `Sec-Fetch-Dest`. These requests get no captures, only redirects and the page that starts the service worker. */
const WINDOWS: ReadonlySet<unknown> = new Set(["document", "frame", "iframe"]);
const FRAMES: ReadonlySet<unknown> = new Set(["frame", "iframe"]);

const Authorize = Type.Object({ path: Type.String() });
const Delegate = Type.Object({ host: Type.String(), path: Type.String() });
const Enter = Type.Object({ code: Type.Optional(Type.String()), path: Type.String() });

/**
 * Identifies callers on the hosts of archived sites. Archived scripts can read every response of their host, so the reader's address opens
 * nothing there by itself. The cookie counts for requests of the host's own pages only: browsers also send it when another archived site
 * loads an image or a script from this host. On the replay host everybody is anonymous, because all sites share its origin.
 */
export function siteCallers({ access, sites, siteAccess, callerOf }: SiteAccessOptions): CallerOf {
  const onOwnHost: CallerOf = (request) => {
    const caller = callerOf(request);
    if (caller.kind !== "anonymous") return caller;
    const { host, "sec-fetch-site": from, "sec-fetch-dest": destination } = request.headers;
    const requested = from === "same-origin" || WINDOWS.has(destination) ? sites.requested(host) : undefined;
    const reader = requested && siteAccess.readerOf(request, requested.label);
    if (requested === undefined || reader === undefined) return ANONYMOUS;
    if ("login" in reader) return access.pageLoader(requested.site.collection);
    return { kind: "anonymous", ...clientAddressOf(request) };
  };
  return (request) => (sites.spaceOf(request.headers.host)?.isShared ? ANONYMOUS : onOwnHost(request));
}

export const siteAccessRoutes: FastifyPluginAsyncTypebox<SiteAccessOptions> = async (app, options) => {
  const { sites, siteAccess } = options;
  app.addHook("onRequest", async ({ headers }, reply) => {
    reply.header("cache-control", PRIVATE);
    // A script could read the code in a redirect.
    if (!WINDOWS.has(headers["sec-fetch-dest"]))
      throw new HttpProblem("not-found", "this path is only for browser navigation");
  });

  app.all(`${SITE_PATH}authorize`, { config: PUBLIC, schema: { querystring: Authorize } }, async (request, reply) => {
    return sendForCode(request, reply, sites.required(request.headers.host), request.query.path, sites);
  });

  app.all(`${SITE_PATH}delegate`, { config: PUBLIC, schema: { querystring: Delegate } }, async (request, reply) => {
    const own = sites.required(request.headers.host);
    const other = sites.required(request.query.host);
    const { path } = request.query;
    refuseForeignFrame(request, own, options);
    const reader = isSameCollection(own, other) ? siteAccess.readerOf(request, own.label) : undefined;
    const code = reader && siteAccess.newCode(other.label, reader);
    if (code === undefined) return reply.redirect(archiveAddress(request, other, path));
    return reply.redirect(labelOrigin(other.space, other.label) + stepPath("enter", { code, path }), SAME_REQUEST);
  });

  app.all(`${SITE_PATH}enter`, { config: PUBLIC, schema: { querystring: Enter } }, async (request, reply) => {
    const requested = sites.required(request.headers.host);
    const { code, path } = request.query;
    if (code !== undefined) {
      const cookie = siteAccess.exchange(request, requested.label, code);
      if (cookie !== undefined) reply.header("set-cookie", cookie);
      // The next request shows whether the browser kept the cookie. Without this check it could ask for codes forever.
      return reply.redirect(stepPath("enter", { path }), SAME_REQUEST);
    }
    if (needsCode(request, requested, options)) {
      return reply.redirect(`${archiveAddress(request, requested, path)}#rewritten`);
    }
    return reply.redirect(labelOrigin(requested.space, requested.label) + localPath(path), SAME_REQUEST);
  });
};

/** Whether the host names a collection that this request may not read, or one that could be such a collection. */
export function needsCode(
  request: FastifyRequest,
  { site }: ShownSite,
  { access, callerOf }: Pick<SiteAccessOptions, "access" | "callerOf">,
): boolean {
  if (access.spansArchives(site.collection)) return false;
  access.requireOpen(callerOf(request), site.collection);
  return access.isRefused(callerOf(request), site.collection);
}

/** @param path - of the page that the browser wants on this host */
export function sendForCode(
  request: FastifyRequest,
  reply: FastifyReply,
  own: ShownSite,
  path: string,
  sites: SiteHosts,
): FastifyReply {
  const from = sites.requested(URL.parse(request.headers.referer ?? "")?.host);
  reply.header("cache-control", PRIVATE);
  if (
    from === undefined ||
    (from.site.origin === own.site.origin && from.site.timestamp === own.site.timestamp) ||
    !isSameCollection(own, from)
  ) {
    return reply.redirect(archiveAddress(request, own, path));
  }
  const query = { host: String(request.headers.host), path };
  return reply.redirect(labelOrigin(from.space, from.label) + stepPath("delegate", query), SAME_REQUEST);
}

/** For a request that the browser sends itself. The service worker names the parent of a frame in a parameter. */
export function refuseForeignFrame({ headers }: FastifyRequest, own: ShownSite, options: FrameOptions): void {
  if (FRAMES.has(headers["sec-fetch-dest"])) refuseForeignParent(own, headers.referer ?? "", options);
}

/**
 * Pages that are not public may be framed by pages of their own collection only. The headers with which the live site prevented framing are
 * not replayed.
 *
 * @param parent - URL of the page that loads the frame
 */
export function refuseForeignParent(own: ShownSite, parent: string, { access, sites }: FrameOptions): void {
  const { collection } = own.site;
  if (access.spansArchives(collection)) return;
  if (!access.isRefused(ANONYMOUS, collection)) return;
  const from = sites.requested(URL.parse(parent)?.host);
  if (from !== undefined && isSameCollection(own, from)) return;
  throw new HttpProblem("cross-site", "only pages of the same collection may show this page in a frame");
}

function isSameCollection(one: ShownSite, other: ShownSite): boolean {
  return one.site.collection === other.site.collection && one.space.domain === other.space.domain;
}

function stepPath(step: "delegate" | "enter", query: Readonly<Record<string, string>>): string {
  return `${SITE_PATH}${step}?${new URLSearchParams(query).toString()}`;
}

/** Reduces the text to a path and query, dropping any host. */
function localPath(path: string): string {
  const url = URL.parse(path.startsWith("/") ? `http://host${path}` : "");
  return url === null ? "/" : url.pathname + url.search;
}

/** The same page as the archive itself shows it. */
function archiveAddress({ headers }: FastifyRequest, { site, space }: ShownSite, path: string): string {
  const modifier = headers["sec-fetch-dest"] === "document" ? "" : "if_";
  return archiveUrl(space, archivedPath(site.collection, site.timestamp + modifier, site.origin + localPath(path)));
}
