/** The apps with the pages, the API and archived content. This file is loaded at the first request for one of them. */

import type { FastifyInstance } from "fastify";
import { pathPrefixOf } from "../../contract/config/public-url.ts";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { logoRoutes } from "../../features/curate/appearance/logo-routes.ts";
import { collectionRoutes } from "../../features/read/collection-pages/api.ts";
import { mementoRoutes } from "../../features/read/memento/api.ts";
import { type CaptureRoutesOptions, captureRoutes } from "../../features/read/replay/api.ts";
import { flashPlayerRoutes } from "../../features/read/replay/flash-routes.ts";
import { addRobotRules } from "../../features/read/search-engines/routes.ts";
import { featureRoutes } from "../../features/routes.ts";
import { shownNames } from "../../federation/names/collection-names.ts";
import { CAPTURES_PATH } from "../../protocol/search-messages.ts";
import { createApp } from "../../web/app.ts";
import { limitUntrusted } from "../../web/limits/limit-untrusted.ts";
import { keepResponsesPrivate } from "../../web/login/private-responses.ts";
import { describeRoutes } from "../../web/openapi.ts";
import { addAppearance } from "../../web/requests/appearance.ts";
import { delayMirrorReads } from "../../web/requests/await-owners.ts";
import { reportUnlistedProxies } from "../../web/requests/client-address.ts";
import { PUBLIC } from "../../web/requests/declarations.ts";
import { enforceRoles } from "../../web/requests/enforce-roles.ts";
import { redirectForeignLinks } from "../../web/requests/foreign-links.ts";
import { refuseWhileOutdated } from "../../web/requests/outdated-replica.ts";
import { addPrimaryForwarding } from "../../web/requests/primary-forwarding.ts";
import { resolvePublicNames } from "../../web/requests/public-names.ts";
import { addShownNames } from "../../web/requests/shown-names.ts";
import { watchMethods } from "../../web/requests/wrong-methods.ts";
import { PEER_BUDGET_BYTES } from "../../web/responses/header-budget.ts";
import {
  addArchiveHooks,
  addCors,
  addPeerRoutes,
  captureOptions,
  nodeServices,
  type PublicAppOptions,
} from "./public-app.ts";
import { addSites } from "./sites-app.ts";

/**
 * All of `/api/v1`, CDX and raw captures.
 *
 * @param hasPeerRoutes - false if the app of `createPeerApp` serves them
 */
export async function createArchiveApp(
  options: PublicAppOptions,
  { hasPeerRoutes = true } = {},
): Promise<FastifyInstance> {
  const app = createApp(options);
  addRobotRules(app, options.access);
  const refuseOtherMethods = addArchiveHooks(app, options);
  await addReaderRoutes(app, options);
  if (hasPeerRoutes) await addPeerRoutes(app, options);
  let description: Promise<object> | undefined;
  app.get("/api/v1/openapi.json", { config: PUBLIC, schema: { hide: true } as object }, (request) => {
    description ??= describeRoutes(async (described) => {
      await addReaderRoutes(described, options);
      await addPeerRoutes(described, options);
    }, request.pathPrefix);
    return description;
  });
  refuseOtherMethods();
  if (options.sites !== undefined) {
    await addSites(app, options, { ...captureOptions(options, options.siteCaptures), sites: options.sites });
  }
  return app;
}

async function addReaderRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  await app.register(collectionRoutes, { access: options.access, callerOf: options.callerOf });
  await app.register(limitedRoutes, options);
}

async function limitedRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  const { services, callerOf, untrusted } = options;
  await limitUntrusted(app, callerOf, untrusted);
  await app.register(featureRoutes, nodeServices(options));
  if (options.leafSearch !== undefined) {
    // Peers get only local captures, never those of other peers.
    await app.register(captureRoutes, {
      ...captureOptions(options, { ...services.captures, holderOutcomes: () => [] }),
      // Tickets are not valid here.
      logins: undefined,
      pathPrefix: "",
      forbidsCaching: true,
      headerBudgetBytes: PEER_BUDGET_BYTES,
      prefix: `${FEDERATION_PATH}${CAPTURES_PATH}`,
    });
  }
}

/** Serves only archived content, on an origin that shares nothing with the API. */
export async function createReplayApp(
  options: PublicAppOptions & Pick<CaptureRoutesOptions, "onLookup">,
): Promise<FastifyInstance> {
  // Links stay on the separate host of this listener.
  const app = createApp({ ...options, publicUrl: undefined, pathPrefix: pathPrefixOf(options.publicUrl) });
  addAppearance(app, options.services.settings);
  addRobotRules(app, options.access);
  enforceRoles(app, options);
  const refuseOtherMethods = watchMethods(app);
  addCors(app);
  keepResponsesPrivate(app, options.logins, options.access);
  reportUnlistedProxies(app, options);
  resolvePublicNames(app, options);
  addShownNames(app, options.callerOf, (caller) => shownNames(options, caller));
  redirectForeignLinks(app, options);
  if (options.primary !== undefined) addPrimaryForwarding(app, options.primary, options.isDividedMirror);
  refuseWhileOutdated(app, options);
  delayMirrorReads(app, options);
  await limitUntrusted(app, options.callerOf, options.untrusted);
  const captures = captureOptions(options);
  await app.register(captureRoutes, { ...captures, isContentOnly: true, onLookup: options.onLookup });
  await app.register(mementoRoutes, captures);
  await app.register(flashPlayerRoutes);
  await app.register(logoRoutes);
  refuseOtherMethods();
  return app;
}
