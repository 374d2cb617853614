/**
 * Serves archived sites on their own hosts and on the replay host. These share a listener with the archive's pages and are distinguished by the
 * `Host` header, so a client that reaches one also reaches the other, even through a forwarded port.
 */

import type { IncomingMessage, RequestListener } from "node:http";
import type { FastifyInstance } from "fastify";
import type { SettingsView } from "../../archive/settings/settings.ts";
import { flashPlayerRoutes } from "../../features/read/replay/flash-routes.ts";
import { siteCallers } from "../../features/read/replay-hosts/access-routes.ts";
import { siteProbeRoutes } from "../../features/read/replay-hosts/probe-routes.ts";
import { type SiteRoutesOptions, siteRoutes } from "../../features/read/replay-hosts/routes.ts";
import { asksForRobotRules, excludeRobots } from "../../features/read/search-engines/routes.ts";
import { OPEN_PATH } from "../../model/replay/site-host.ts";
import { type AppOptions, createApp } from "../../web/app.ts";
import { limitUntrusted } from "../../web/limits/limit-untrusted.ts";
import type { UntrustedLimits } from "../../web/limits/untrusted-slots.ts";
import { addAppearance } from "../../web/requests/appearance.ts";
import { type AwaitOwnersOptions, delayMirrorReads } from "../../web/requests/await-owners.ts";
import { enforceRoles } from "../../web/requests/enforce-roles.ts";
import { type OutdatedOptions, refuseWhileOutdated } from "../../web/requests/outdated-replica.ts";
import { SITE_PATH } from "../../web/requests/site-request.ts";

/** Any path outside `SITE_PATH` is an archived page of the site, and is routed here. */
const START_PATH = `${SITE_PATH}start`;

type SiteCaptures = SiteRoutesOptions & {
  readonly untrusted: Pick<UntrustedLimits, "queues" | "counts">;
  readonly settings: SettingsView;
};

export async function addSites(
  app: FastifyInstance,
  options: AppOptions & OutdatedOptions,
  captures: SiteCaptures,
): Promise<void> {
  const sites = await createSites(options, captures);
  app.addHook("onClose", () => sites.close());
  const [handleArchive] = app.server.listeners("request") as RequestListener[];
  app.server.removeAllListeners("request");
  app.server.on("request", (request: IncomingMessage, response) => {
    if (!captures.sites.includes(request.headers.host)) return handleArchive?.(request, response);
    return sites.answer(request, response);
  });
}

/** Creates a handler for archived sites only, for a caller with its own HTTP server. */
export async function createSites(
  options: AppOptions & OutdatedOptions & AwaitOwnersOptions,
  siteCaptures: SiteCaptures,
): Promise<{ readonly answer: RequestListener; readonly close: () => Promise<void> }> {
  const captures = { ...siteCaptures, callerOf: siteCallers(siteCaptures) };
  // The paths on these hosts are those of the archived sites.
  const sites = createApp({ ...options, pathPrefix: "", hasReplayHost: false, listener: `${options.listener}-sites` });
  addAppearance(sites, captures.settings);
  excludeRobots(sites);
  enforceRoles(sites);
  refuseWhileOutdated(sites, options);
  delayMirrorReads(sites, options);
  await limitUntrusted(sites, captures.callerOf, captures.untrusted);
  await sites.register(siteProbeRoutes);
  await sites.register(flashPlayerRoutes);
  await sites.register(siteRoutes, captures);
  await sites.ready();
  return {
    answer: (request, response) => {
      const { url = "/" } = request;
      const isArchived = !url.startsWith(SITE_PATH) || url.startsWith(OPEN_PATH);
      if (isArchived && !asksForRobotRules(request)) request.url = `${START_PATH}?path=${encodeURIComponent(url)}`;
      return sites.routing(request, response);
    },
    close: () => sites.close(),
  };
}
