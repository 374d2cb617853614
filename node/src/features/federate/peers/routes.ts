/** `/peers` and `/peer`: administrators add, approve, block, name and remove peers. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { messageOf } from "../../../contract/coded-error.ts";
import { federationUrl, NO_ADDRESS, typedAddress } from "../../../contract/identity/federation-url.ts";
import { parseHash } from "../../../contract/input/hash-input.ts";
import type { PeerFields } from "../../../federation/settings/peer-editor.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { peerPath } from "../../../web/ui/paths.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { readFederationState } from "../../operate/status/read-state.ts";
import { PEER_TEXTS, type Refusal } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { PEER_OPERATIONS } from "./operations.ts";
import { confirmationPage, type FormState, formValuesOf, type PeerPage, peerPage, peersPage } from "./pages.ts";
import { refusalFor, refusalOf } from "./refusals.ts";

const { call, previewCall } = callsOf(PEER_OPERATIONS);

const Text = Type.String({ maxLength: 20_000 });
const Optional = Type.Optional(Text);
const Query = Type.Object({ id: Text, saved: Optional });
const NewPeer = Type.Object({ address: Text, nodeId: Optional, name: Optional });
const Decision = Type.Object({ nodeId: Text, do: Type.Enum(["approve", "block", "unblock", "remove"]) });
const Reviewed = Type.Object({ nodeId: Text, do: Type.Enum(["block", "remove"]) });
const Region = Type.Object({ region: Text });
const OwnName = Type.Object({ ownName: Text });
const Checked = Type.Object({ nodeId: Text });
const Change = Type.Object({
  nodeId: Text,
  name: Optional,
  address: Optional,
  region: Optional,
  weight: Optional,
  suspend: Optional,
  index: Optional,
  opened: Optional,
});

const BAD_ID: Refusal = { kind: "invalid", field: "nodeId", problem: "expected 64 characters of 0-9 and a-f" };
const BAD_ADDRESS: Refusal = {
  kind: "invalid",
  field: "address",
  problem: "expected an address such as https://archive.example.org:8443",
};

type Refused = Pick<FormState, "typed" | "refusal">;

export const peerPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const change = ({ request }: FastifyReply, nodeId: string, fields: PeerFields) =>
    refusalOf(() => call(options, request, "peer-set", { nodeId, fields }));
  const finish = (reply: FastifyReply, refused: Refused) =>
    refused.refusal === undefined ? reply.redirect("/peers", 303) : sendPeers(reply.code(400), options, refused);

  app.get(
    "/peers",
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: PEER_TEXTS, section: "partners", position: 20, related: ["/peer"] },
    }),
    (_request, reply) => sendPeers(reply, options),
  );

  app.get("/peer", pageRoute(ADMINISTRATION, { querystring: Query }), ({ query }, reply) =>
    sendPeer(reply, options, query.id, { isSaved: query.saved !== undefined }),
  );

  app.post("/peers/add", formRoute(ADMINISTRATION, { body: NewPeer }), async ({ body: typed }, reply) => {
    const { address, nodeId: typedId = "", name = "" } = typed;
    const endpoint =
      typedAddress(address.trim()) ??
      (address.includes("://") ? undefined : federationUrl(`https://${address.trim()}`));
    if (endpoint === undefined) return finish(reply, { typed, refusal: BAD_ADDRESS });
    if (typedId.trim() === "" && endpoint !== NO_ADDRESS) return sendConfirmation(reply, options, endpoint, typed);
    const nodeId = parseHash(typedId);
    if (nodeId === undefined) return finish(reply, { typed, refusal: BAD_ID });
    const peer = { nodeId, endpoint, fields: name === "" ? {} : { name } };
    const refusal = await refusalOf(() => call(options, reply.request, "peer-add", peer));
    return finish(reply, { typed, refusal });
  });

  app.post("/peers/decide", formRoute(ADMINISTRATION, { body: Decision }), async ({ body }, reply) => {
    const nodeId = parseHash(body.nodeId);
    if (nodeId === undefined) return finish(reply, { typed: body, refusal: BAD_ID });
    const refusal = await refusalOf(() => call(options, reply.request, `peer-${body.do}`, { nodeId }));
    return finish(reply, { refusal });
  });

  app.post(`/peers/decide${REVIEW}`, formRoute(ADMINISTRATION, { body: Reviewed }), async ({ body }, reply) => {
    const nodeId = parseHash(body.nodeId);
    if (nodeId === undefined) return finish(reply, { typed: body, refusal: BAD_ID });
    const effects = await previewCall(options, reply.request, `peer-${body.do}`, { nodeId }).catch(refusalFor);
    if ("kind" in effects) return finish(reply, { refusal: effects });
    const subject = options.federation.names.of(nodeId);
    return sendReview(reply, { effects, question: body.do, subject, back: "/peers" });
  });

  app.post("/peers/region", formRoute(ADMINISTRATION, { body: Region }), async ({ body }, reply) => {
    const refusal = await change(reply, options.nodeId(), { region: body.region });
    return finish(reply, { typed: body, refusal });
  });

  app.post("/peers/name", formRoute(ADMINISTRATION, { body: OwnName }), async ({ body }, reply) => {
    const refusal = await change(reply, options.nodeId(), { name: body.ownName });
    return finish(reply, { typed: body, refusal });
  });

  app.post(
    "/peer/check",
    formRoute({ ...ADMINISTRATION, isFenced: false }, { body: Checked }),
    async ({ body }, reply) => {
      const { nodeId: subject } = body;
      const isKnown = options.federation.peers.list().some(({ node_id }) => node_id === subject);
      const check = isKnown ? await call(options, reply.request, "peer-check", { subject }) : undefined;
      return sendPeer(reply, options, body.nodeId, { check });
    },
  );

  app.post("/peer", formRoute(ADMINISTRATION, { body: Change }), async ({ body: typed }, reply) => {
    const stored = (await readPeers(reply, options)).peers.find(({ node_id }) => node_id === typed.nodeId);
    if (stored !== undefined) keepOthersChanges(typed, formValuesOf(stored));
    const { nodeId, name, address, region, weight } = typed;
    // Browsers do not send a checkbox that is not ticked.
    const unticked = address === undefined ? undefined : "false";
    const { suspend = unticked, index = unticked } = typed;
    const refusal = await change(reply, nodeId, { name, index, address, region, weight, suspend });
    if (refusal === undefined) return reply.redirect(`${peerPath(nodeId)}&saved`, 303);
    return sendPeer(reply.code(400), options, nodeId, { typed, refusal });
  });
});

async function readPeers(reply: FastifyReply, options: FeatureNeeds) {
  const { peers, settings } = options.federation;
  return {
    state: await readFederationState(options),
    peers: peers.list().map((row) => ({ ...row, entry: peers.entryOf(row.node_id) })),
    mayAdd: settings.allowsUserEntries,
    formToken: reply.request.formToken,
  };
}

async function sendPeers(reply: FastifyReply, options: FeatureNeeds, refused: Refused = {}): Promise<FastifyReply> {
  const { address, tunnelAddress, settings, names } = options.federation;
  const own = {
    address: address(),
    tunnelAddress: tunnelAddress(),
    region: settings.region,
    ownName: { ...settings.ownName, value: names.announced() ?? "" },
  };
  const page = { ...(await readPeers(reply, options)), ...own, ...refused };
  return sendPage(reply, (language) => peersPage(page, language));
}

async function sendPeer(
  reply: FastifyReply,
  options: FeatureNeeds,
  nodeId: string,
  view: Refused & Partial<Pick<PeerPage, "isSaved" | "check">>,
): Promise<FastifyReply> {
  const { peers, ...page } = await readPeers(reply, options);
  const peer = peers.find(({ node_id }) => node_id === nodeId);
  if (peer === undefined) return sendPeers(reply.code(404), options, { refusal: { kind: "PEER_UNKNOWN" } });
  return sendPage(reply, (language) => peerPage({ ...page, peer, isSaved: false, ...view }, language));
}

/** Asks the archive at the address for its node id. It is not trusted before the administrator has confirmed that id. */
async function sendConfirmation(
  reply: FastifyReply,
  options: FeatureNeeds,
  address: string,
  typed: NonNullable<FormState["typed"]>,
): Promise<FastifyReply> {
  const { request } = reply;
  const refuse = (refusal: Refusal) => sendPeers(reply.code(400), options, { typed, refusal });
  if (!options.federation.settings.allowsUserEntries) return refuse({ kind: "DOCUMENTS_MANAGED" });
  let nodeId: string;
  try {
    nodeId = await options.federation.identify(address, requestSignal(request));
  } catch (error) {
    return refuse({ kind: "unidentified", problem: messageOf(error) });
  }
  if (nodeId === options.nodeId()) return refuse({ kind: "OWN_NODE_ID" });
  const page = { address, nodeId, name: typed["name"] ?? "", formToken: request.formToken };
  return sendPage(reply, (language) => confirmationPage(page, language));
}
