/**
 * Serves the browser in which the archive checks its own pages or renders thumbnails. It serves only the captures of one
 * collection, and listens on loopback while that browser runs.
 */

import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import type { ArchiveServices } from "../../archive/archive.ts";
import { archivedPath, MEMORY_DATABASE_PATH } from "../../contract/collections/replay-path.ts";
import type { ReplayMode } from "../../contract/config/replay-mode.ts";
import type { OpenReplay } from "../../features/collect/checks/comparisons.ts";
import type { Lookup } from "../../features/collect/checks/failed-requests.ts";
import type { PageRef } from "../../features/collect/checks/page-ref.ts";
import { FLASH_PLAYER_PATH } from "../../model/replay/flash-player.ts";
import { siteRoot } from "../../model/replay/site-host.ts";
import { SiteHosts } from "../../web/requests/site-request.ts";
import { captureOptions, type PublicAppOptions } from "./public-app.ts";

const SECRET_HEADER = "archive-comparison";
/** The proxy of the browser sends the requests for all hosts to this listener, so they need no port. */
const ARCHIVE = "http://localhost";
const LOCAL = { scheme: "http:", archive: ARCHIVE, pathPrefix: "" } as const;
const SPACES = {
  SiteHosts: { ...LOCAL, domain: "localhost" },
  ReplayHost: { ...LOCAL, domain: "replay.archive.localhost", isShared: true },
} as const;

interface Shown {
  /** The only one that is served. Otherwise one of its pages could show another collection in a frame. */
  readonly collection: string;
  readonly mode: ReplayMode;
  readonly observe: (lookup: Lookup) => void;
}

/** @param modeOf - what readers get for a collection */
export async function openReplaySource(
  routes: Omit<PublicAppOptions, "listener">,
  modeOf: (isPublic: boolean) => ReplayMode,
): Promise<OpenReplay> {
  const { createReplayApp } = await import("./reader-apps.ts");
  const { createSites } = await import("./sites-app.ts");
  let shown: Shown | undefined;
  const options = { ...routes, listener: "comparison", publicUrl: undefined };
  const own = { callerOf: () => ({ kind: "token" }) as const, onLookup: (lookup: Lookup) => shown?.observe(lookup) };
  const hosts = new SiteHosts(undefined, "", { url: `http://${SPACES.ReplayHost.domain}`, archive: ARCHIVE });
  const captures = { ...captureOptions(options), ...own, sites: hosts, forbidsCaching: true };
  const sites = await createSites(options, captures);
  const rewritten = await createReplayApp({ ...options, ...own });
  await rewritten.ready();
  const secret = randomBytes(24).toString("base64url");
  const siteListener = async (host: string | undefined, collection: string): Promise<RequestListener | undefined> => {
    await hosts.resolve(host, captures, () => AbortSignal.timeout(captures.deadlineMs));
    return hosts.requested(host)?.site.collection === collection ? sites.answer : undefined;
  };
  const listenerFor = async ({ headers, url = "" }: IncomingMessage): Promise<RequestListener | undefined> => {
    if (!isSecret(headers[SECRET_HEADER], secret) || shown === undefined) return undefined;
    const { collection, mode } = shown;
    if (headers.host === "localhost") return isOf(collection, url) ? rewritten.routing.bind(rewritten) : undefined;
    // It serves nothing that is not public.
    if (headers.host === SPACES.ReplayHost.domain && mode === "ReplayHost") return sites.answer;
    return siteListener(headers.host, collection);
  };
  const server = createServer((request, response) => {
    listenerFor(request).then(
      (answer) => (answer === undefined ? response.writeHead(404).end() : answer(request, response)),
      () => response.writeHead(503).end(),
    );
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return {
    port,
    headers: { [SECRET_HEADER]: secret },
    show: (page, observe) => {
      const mode = modeOf(routes.access.isPublic({ collections: [page.collection] }));
      shown = { collection: page.collection, mode, observe };
      return placeOf(page, mode);
    },
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await Promise.all([sites.close(), rewritten.close()]);
    },
  };
}

/** For thumbnails. What other holders withdraw is not known here, so their captures are left out. */
export function openOwnReplaySource(
  routes: Omit<PublicAppOptions, "listener">,
  services: ArchiveServices,
): Promise<OpenReplay> {
  const mementos: PublicAppOptions["mementos"] = {
    ...services.captures,
    holderOutcomes: () => [],
    listAll: (...lookup) => routes.mementos.listAll(...lookup),
  };
  // On the shared replay host, a page could show another collection in a frame.
  return openReplaySource({ ...routes, services, mementos }, () => "SiteHosts");
}

/** A site whose host cannot be named is rewritten. */
function placeOf({ collection, timestamp, url }: PageRef, mode: ReplayMode): ReturnType<OpenReplay["show"]> {
  const { origin, pathname, search, hash } = new URL(url);
  const root = mode === "Rewriting" ? undefined : siteRoot(SPACES[mode], { collection, timestamp, origin });
  if (root !== undefined) return { mode, shownAt: root + pathname + search + hash };
  return { mode: "Rewriting", shownAt: ARCHIVE + archivedPath(collection, `${timestamp}mp_`, url) };
}

/** Whether the rewritten pages of a collection may request a path. */
function isOf(collection: string, path: string): boolean {
  return path.startsWith(`/${collection}/`) || path.startsWith(FLASH_PLAYER_PATH) || path === MEMORY_DATABASE_PATH;
}

function isSecret(offered: string | string[] | undefined, secret: string): boolean {
  const given = Buffer.from(String(offered ?? ""));
  return given.length === secret.length && timingSafeEqual(given, Buffer.from(secret));
}
