/** `/mirrors/offers` and `/mirror/new`: administrators see what peers offer, and add mirrors. */

import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { mirrorPath } from "../../../web/ui/paths.ts";
import { onPrimary } from "../../member-routes.ts";
import type { Services } from "../../services.ts";
import { sentFields } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { newMirrorPage, OFFERS_PATH, type OffersView, offersPage, type PeerOffers } from "./offers-page.ts";
import { MIRROR_OPERATIONS } from "./operations.ts";
import { saveTyped } from "./refusals.ts";

/** Large enough for a thousand exclusions. */
export const MirrorForm = Type.Record(Type.String(), Type.String({ maxLength: 250_000 }));
const Name = Type.String({ maxLength: 200 });
const Chosen = Type.Object({ peer: NodeIdSchema, collection: Name, name: Type.Optional(Name) });
const PEERS_PER_PAGE = 20;
/** One peer must not hold up the page. */
const OFFERS_MS = 5_000;

export const mirrorOfferRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { federation } = options;

  const Offset = Type.Object({ offset: Type.Optional(Type.Integer({ minimum: 0 })) });
  app.get(OFFERS_PATH, pageRoute(ADMINISTRATION, { querystring: Offset }), async (request, reply) => {
    const { offset = 0 } = request.query;
    const trusted = federation.peers.list().filter(({ admission }) => admission === "approved");
    const end = offset + PEERS_PER_PAGE;
    const peers = await Promise.all(trusted.slice(offset, end).map((row) => offersOf(options, row.node_id)));
    const page = { ...offersView(request, options), peers, next: end < trusted.length ? end : undefined };
    return sendPage(reply, (language) => offersPage(page, language));
  });

  app.get("/mirror/new", pageRoute(ADMINISTRATION, { querystring: Chosen }), (request, reply) => {
    const { peer, collection, name = collection } = request.query;
    const page = { ...offersView(request, options), peer, collection, name, fields: {}, refusal: undefined };
    return sendPage(reply, (language) => newMirrorPage(page, language));
  });

  app.post("/mirror/new", formRoute(ADMINISTRATION, { body: MirrorForm }), async (request, reply) => {
    const { peer = "", collection = "", name = "" } = request.body;
    const mirror = { peer, collection, name: name.trim() };
    const fields = sentFields(request.body);
    const refusal = await saveTyped(mirror, fields, (setting) =>
      perform(options, request, MIRROR_OPERATIONS["mirror-add"], setting),
    );
    if (refusal === undefined) return reply.redirect(mirrorPath(mirror.name), 303);
    const page = { ...offersView(request, options), ...mirror, fields, refusal };
    return sendPage(reply.code(400), (language) => newMirrorPage(page, language));
  });
});

export function offersView({ formToken }: FastifyRequest, { federation }: Pick<Services, "federation">): OffersView {
  return { peerName: federation.names.of, mayAdd: federation.settings.allowsUserEntries, formToken };
}

export async function offersOf({ mirrors }: Pick<Services, "mirrors">, nodeId: string): Promise<PeerOffers> {
  const signal = AbortSignal.timeout(OFFERS_MS);
  try {
    return { nodeId, offers: await unlessAborted(mirrors.offers(nodeId, signal), signal) };
  } catch (error) {
    if (!(error instanceof MirrorError || signal.aborted)) throw error;
    const isUnsupported = error instanceof MirrorError && error.code === "MIRRORS_UNSUPPORTED";
    return { nodeId, offers: isUnsupported ? "unsupported" : "unreachable" };
  }
}
