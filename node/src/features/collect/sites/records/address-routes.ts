/** `/_site/address`: changes the address of a site, after a preview of the address as it was last typed. */
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import { leadsToOwnRoot, parseSite } from "../../../../contract/collections/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { refusalOf } from "../../../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { trialOfSite } from "../../trials/views.ts";
import type { FeatureNeeds } from "../needs.ts";
import { type NewAddress, plannedResult, successorOf } from "./address-change.ts";
import { type AddressPreview, addressPage, movedSitesPage } from "./address-page.ts";
import { knownRecord, SITE_RECORD_OPERATIONS } from "./operations.ts";
import { ADDRESS_PATH, addressPath } from "./paths.ts";
import { Address } from "./schemas.ts";

const { call } = callsOf(SITE_RECORD_OPERATIONS);

const Query = Type.Object({ collection: CollectionName, host: Address, to: Type.Optional(Address) });
const Form = Type.Object({
  ...Query.properties,
  to: Address,
  shown: Type.Optional(Address),
  keepNetworks: Type.Optional(Type.Boolean()),
});

export const siteAddressRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(ADDRESS_PATH, pageRoute(contributorIn("query.collection"), { querystring: Query }), ({ query }, reply) => {
    const record = knownRecord(options, query.collection, query.host);
    return sendForm(options, reply, record, query.to ?? proposedUrl(options, record));
  });

  app.post(ADDRESS_PATH, formRoute(contributorIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection, host: address, to, shown, keepNetworks = false } = request.body;
    const record = knownRecord(options, collection, address);
    if (to !== shown) return sendForm(options, reply, record, to);
    let next = address;
    const refusal = await refusalOf(request, async () => {
      next = (await call(options, request, "site-change-address", { collection, address, to, keepNetworks })).address;
    });
    if (refusal !== undefined) return sendForm(options, reply.code(400), record, to, refusal);
    return reply.redirect(notesPath(collection, next), 303);
  });
});

/** Responds to "Follow the new address" with a preview. */
export function sendFollowPreview(
  options: FeatureNeeds,
  reply: FastifyReply,
  collection: string,
  addresses: readonly string[],
) {
  const [first, second] = addresses;
  if (first !== undefined && second === undefined) return reply.redirect(addressPath(collection, first), 303);
  const sites = addresses
    .map((address) => knownRecord(options, collection, address))
    .map((record) => ({ record, proposed: parseSite(proposedUrl(options, record) ?? "").site }));
  return sendPage(reply, (language) => movedSitesPage(collection, sites, language));
}

function proposedUrl(needs: FeatureNeeds, record: SiteRecord): string | undefined {
  const status = needs.siteHistories.statusOf(record);
  const { state, run } = (record.isOnTrial && trialOfSite(needs, record)) || { ...status, run: status.lastRun };
  return state === "moved" ? run?.movedTo : run?.widerAddress;
}

/** Whether `keepNetworks` has an effect. It has none on the same host, or if the new address keeps settings of its own. */
function canKeepNetworks(needs: FeatureNeeds, record: SiteRecord, to: NewAddress): boolean {
  const networks = (keepNetworks: boolean) =>
    successorOf(needs, record, { ...to, keepNetworks }, record.frequency).set.networks;
  return networks(false) === undefined && networks(true) !== undefined;
}

async function sendForm(options: FeatureNeeds, reply: FastifyReply, record: SiteRecord, to?: string, failure?: string) {
  const { request } = reply;
  const key = siteEntryKey(record.collection, record.host, record.path);
  const owners = (["sites", "siteCare"] as const).map((kind) => options.settings.get(kind, key)?.owner ?? "user");
  const parsed = to === undefined ? undefined : parseSite(to);
  let preview: AddressPreview | undefined;
  let refusal = failure ?? parsed?.problem;
  if (parsed?.site !== undefined) {
    refusal ??= await refusalOf(request, async () => {
      const asking = { caller: options.callerOf(request), signal: deadlineSignal(request, options.deadlineMs) };
      const result = await plannedResult(options, record, parsed, asking);
      const isKnown = options.siteRecords.get(record.collection, parsed.site) !== undefined;
      const offersNetworks = hasRole(asking.caller, "administrator") && canKeepNetworks(options, record, parsed);
      preview = { ...parsed, result, isKnown, offersNetworks };
    });
  }
  const { state, lastRun } = options.siteHistories.statusOf(record);
  const page = {
    record,
    formToken: request.formToken,
    typed: to ?? startUrlOf(record),
    preview,
    isDeclared: owners.some((owner) => owner !== "user"),
    leadsHome: state === "moved" && leadsToOwnRoot(record, lastRun?.movedTo),
    refusal: refusal?.replace(/^\/to: /, ""),
  };
  if (refusal !== undefined && request.method === "POST") reply.code(400);
  return sendPage(reply, (language) => addressPage(page, language));
}
