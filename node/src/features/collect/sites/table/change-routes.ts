/** The routes of the buttons that act on sites: those of one site, and those for the selected rows of the table. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { addressOfSite, parseSite } from "../../../../contract/collections/site-address.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { refusalOf } from "../../../../web/requests/entry-forms.ts";
import { formRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { sendReview } from "../../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../../member-routes.ts";
import { decideTrials } from "../../trials/decide.ts";
import { TRIAL_ACTIONS, type TrialAction } from "../../trials/limits.ts";
import { trialsPath } from "../../trials/paths.ts";
import { trialOfSite } from "../../trials/views.ts";
import { SITE_CARE_OPERATIONS } from "../care/operations.ts";
import type { FeatureNeeds } from "../needs.ts";
import { sendFollowPreview } from "../records/address-routes.ts";
import { SITE_RECORD_OPERATIONS } from "../records/operations.ts";
import { acceptancePage } from "./acceptance-page.ts";
import { SHOWN } from "./limits.ts";
import { SITE_TABLE_OPERATIONS } from "./operations.ts";
import { CHANGE_PATH, FROM_CRAWL_PATH, REMOVE_PATH, tablePath } from "./paths.ts";
import { sendTable } from "./send-table.ts";
import { SITE_ACTIONS, TICKED } from "./table-page.ts";
import { View, viewOf } from "./view-fields.ts";

const { call, previewCall } = callsOf({ ...SITE_CARE_OPERATIONS, ...SITE_RECORD_OPERATIONS, ...SITE_TABLE_OPERATIONS });

/**
 * The form fields that select the sites for an action: the addresses in `sites`, or with `all` every site that matches the
 * table's filter. Without either, the ticked rows are selected, which arrive as further fields named `site:ADDRESS`.
 */
const Selection = Type.Object({
  ...View.properties,
  /** The addresses of the selected sites, separated by spaces. */
  sites: Type.Optional(Type.String()),
  all: Type.Optional(Type.Boolean()),
});
const Action = Type.Enum([...SITE_ACTIONS, ...TRIAL_ACTIONS, "traps", ...SITE_FREQUENCIES, ...SHOWN]);
const Change = Type.Object({ ...Selection.properties, do: Action, confirmed: Type.Optional(Type.Boolean()) });
const OfCrawl = Type.Object({ id: Type.String({ maxLength: 63 }), frequency: View.properties.frequency });

const WRITING = contributorIn("body.collection");
const ANYWHERE = contributorIn("any-collection");
/**
 * The size limit for the forms that change or remove sites. It is large because the form that confirms "Remove" or "Accept"
 * contains the address of every selected site, and there can be thousands.
 */
const CONFIRMATION_BYTES = 16 * 1024 ** 2;

const backTo = (form: Static<typeof View>, done?: number, action?: Static<typeof Action>) =>
  tablePath(form.collection, {
    ...viewOf(form),
    page: form.page,
    done,
    after: action === "traps" ? "crawl" : SITE_ACTIONS.find((one) => one === action),
  });

export const siteChangeRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf } = options;

  const change = {
    ...formRoute({ ...ANYWHERE, isCheckedFirst: true }, { body: Change }),
    bodyLimit: CONFIRMATION_BYTES,
  };
  app.post(CHANGE_PATH, change, async (request, reply) => {
    const { body, formToken } = request;
    access.writable(callerOf(request), body.collection);
    const sites = await selectedSites(options, request, body);
    if (sites.length === 0) return sendTable(options, reply.code(400), body, { lacksChoice: true });
    if (isTrialAction(body.do)) return changeTrials(options, reply, body, body.do, sites);
    if (body.do === "follow") return sendFollowPreview(options, reply, body.collection, sites);
    const replaced = needsConfirmation(body) ? replacedAmong(options, body.collection, sites) : [];
    if (replaced.length > 0) {
      const page = { collection: body.collection, formToken, view: pagedView(body), sites, replaced };
      return sendPage(reply, (language) => acceptancePage(page, language));
    }
    let done = 0;
    const refusal = await refusalOf(request, async () => {
      done = await changeSites(options, request, body.do, { collection: body.collection, sites });
    });
    return refusal === undefined
      ? reply.redirect(backTo(body, done, body.do), 303)
      : sendTable(options, reply.code(400), body, { refusal });
  });

  app.post(`${REMOVE_PATH}${REVIEW}`, formRoute(WRITING, { body: Selection }), async (request, reply) => {
    const { body } = request;
    const addresses = await selectedSites(options, request, body);
    if (addresses.length === 0) return sendTable(options, reply.code(400), body, { lacksChoice: true });
    const effects = await previewCall(options, request, "site-record-remove", {
      collection: body.collection,
      addresses,
    });
    const subject = addresses.slice(0, 3).join(", ") + (addresses.length > 3 ? ` (+${addresses.length - 3})` : "");
    // The confirmation form carries the selected addresses and not the table's filter, because the filter may match other sites
    // by the time that the user confirms.
    return sendReview(
      reply,
      { effects, question: "remove", subject, back: backTo(body) },
      { sites: addresses.join(" ") },
    );
  });

  const removal = {
    ...formRoute({ ...ANYWHERE, isCheckedFirst: true }, { body: Selection }),
    bodyLimit: CONFIRMATION_BYTES,
  };
  app.post(REMOVE_PATH, removal, async (request, reply) => {
    const { collection, sites = "" } = request.body;
    const { removed } = await call(options, request, "site-record-remove", { collection, addresses: sites.split(" ") });
    return reply.redirect(backTo(request.body, removed), 303);
  });

  app.post(FROM_CRAWL_PATH, formRoute(ANYWHERE, { body: OfCrawl }), async (request, reply) => {
    const { id, frequency } = request.body;
    const { collection, sites } = await call(options, request, "crawl-to-sites", {
      id,
      ...(frequency && { frequency }),
    });
    return reply.redirect(tablePath(collection, { done: sites.length }), 303);
  });
});

const pagedView = (form: Static<typeof View>) => ({ ...viewOf(form), ...(form.page && { page: form.page }) });

const needsConfirmation = (form: Static<typeof Change>): boolean => form.do === "accept" && form.confirmed !== true;

const isTrialAction = (action: string): action is TrialAction => TRIAL_ACTIONS.some((one) => one === action);

async function changeTrials(
  options: FeatureNeeds,
  reply: FastifyReply,
  form: Static<typeof Selection>,
  action: TrialAction,
  names: string[],
) {
  if (action === "keep" && form.all === true) return keepFineTrials(options, reply, form, names);
  const { done, refusal } = await decideTrials(options, reply.request, action, { collection: form.collection, names });
  if (refusal === undefined) return reply.redirect(backTo(form, done), 303);
  return sendTable(options, reply.code(400), form, { refusal, done: done || undefined });
}

/** For all sites of the table, most of which the user has not seen. Trials that found trouble or are held are shown instead of kept. */
async function keepFineTrials(options: FeatureNeeds, reply: FastifyReply, form: Static<typeof View>, sites: string[]) {
  const { collection } = form;
  const selected = new Set(sites);
  const trials = options.siteRecords
    .list(collection)
    .flatMap((site) => (selected.has(site.address) && trialOfSite(options, site)) || []);
  const names = trials.flatMap(({ name, stage, state, isHeld }) =>
    stage === "ready" && state === "fine" && !isHeld ? name : [],
  );
  const { done, refusal } =
    names.length === 0 ? { done: 0 } : await decideTrials(options, reply.request, "keep", { collection, names });
  if (refusal !== undefined) return sendTable(options, reply.code(400), form, { refusal, done: done || undefined });
  const isAll = done > 0 && done === trials.length;
  return reply.redirect(isAll ? backTo(form, done) : trialsPath(collection, { done, after: "keep" }), 303);
}

function replacedAmong({ siteRecords, siteHistories }: FeatureNeeds, collection: string, sites: readonly string[]) {
  const selected = new Set(sites.map((typed) => parseSite(typed).site).map((site) => site && addressOfSite(site)));
  return siteRecords
    .list(collection)
    .filter((record) => selected.has(record.address) && siteHistories.statusOf(record).state === "replaced");
}

async function selectedSites(
  options: FeatureNeeds,
  request: FastifyRequest,
  form: Static<typeof Selection>,
): Promise<string[]> {
  if (form.sites !== undefined) return form.sites.split(" ");
  if (form.all !== true)
    return Object.keys(form).flatMap((name) => (name.startsWith(TICKED) ? name.slice(TICKED.length) : []));
  const { sites } = await call(options, request, "site-table", { collection: form.collection, ...viewOf(form) });
  return sites.map(({ address }) => address);
}

/** @returns how many sites were changed */
async function changeSites(
  options: FeatureNeeds,
  request: FastifyRequest,
  action: Static<typeof Action>,
  selection: { readonly collection: string; readonly sites: readonly string[] },
): Promise<number> {
  if (action === "crawl") return (await call(options, request, "site-crawl", selection)).sites.length;
  if (action === "traps")
    return (await call(options, request, "site-crawl", { ...selection, withTraps: true })).sites.length;
  if (action === "browser") return (await call(options, request, "site-use-browser", selection)).sites.length;
  if (action === "accept") return (await call(options, request, "site-accept", selection)).sites.length;
  if (action === "stop") return (await call(options, request, "site-stop", selection)).sites.length;
  const { collection } = selection;
  const frequency = SITE_FREQUENCIES.find((one) => one === action);
  const set = frequency ? { frequency } : { featured: action === "featured", unlisted: action === "unlisted" };
  // Sites that are no longer in the collection's list are skipped. `site-record-change` creates any site that is missing, so it
  // would bring back one that a colleague has just removed.
  const listed = new Set(options.siteRecords.list(collection).map(({ address }) => address));
  const sites = selection.sites.flatMap((address) => (listed.has(address) ? { address, ...set } : []));
  return sites.length === 0 ? 0 : (await call(options, request, "site-record-change", { collection, sites })).changed;
}
