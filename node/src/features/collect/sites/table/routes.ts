/** `/_site/notes`: the staff's table of sites and the form of one site, and the routes to which their buttons post. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import { addressOfSite, parseSite } from "../../../../contract/collections/site-address.ts";
import { MAX_SITES, type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import { typedHost } from "../../../../model/input/typed-host.ts";
import { firstMoment, siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { invalidField, refusalOf } from "../../../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { sendReview } from "../../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../../member-routes.ts";
import { SITE_OPERATIONS } from "../../../read/site-list/operations.ts";
import { NOTES_PATH, notesPath } from "../../../read/site-list/paths.ts";
import { SITE_CARE_OPERATIONS } from "../care/operations.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_RECORD_OPERATIONS } from "../records/operations.ts";
import { acceptancePage } from "./acceptance-page.ts";
import { type Cells, COLUMNS, cellsOf, patchOf, siteUrlOf } from "./cells.ts";
import { SHOWN, SITE_TABLE_FILTERS } from "./limits.ts";
import { SITE_TABLE_OPERATIONS } from "./operations.ts";
import { CHANGE_PATH, FROM_CRAWL_PATH, LISTS_PATH, REMOVE_PATH, tablePath } from "./paths.ts";
import { siteFormPage } from "./record-page.ts";
import { type TableRow, type TableView, TableViewSchema } from "./schemas.ts";
import { type StaffPlace, TABLE_TEXTS } from "./state-items.ts";
import {
  listsPage,
  NOTICED_ACTIONS,
  ROWS_PER_PAGE,
  SITE_ACTIONS,
  type TableNotices,
  TICKED,
  tablePage,
} from "./table-page.ts";

const { call, previewCall } = callsOf({
  ...SITE_CARE_OPERATIONS,
  ...SITE_OPERATIONS,
  ...SITE_RECORD_OPERATIONS,
  ...SITE_TABLE_OPERATIONS,
});

const Address = Type.String({ minLength: 1, maxLength: 2048 });
const View = Type.Object({
  collection: CollectionName,
  ...TableViewSchema.properties,
  state: Type.Optional(Type.Enum(["", ...SITE_TABLE_FILTERS])),
  frequency: Type.Optional(Type.Enum(["", ...SITE_FREQUENCIES])),
  page: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_SITES })),
});
const Query = Type.Object({
  ...View.properties,
  host: Type.Optional(Address),
  done: Type.Optional(Type.Integer({ minimum: 0 })),
  after: Type.Optional(Type.Enum(NOTICED_ACTIONS)),
});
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
const Action = Type.Enum([...SITE_ACTIONS, "traps", ...SITE_FREQUENCIES, ...SHOWN]);
const Change = Type.Object({ ...Selection.properties, do: Action, confirmed: Type.Optional(Type.Boolean()) });
/**
 * The form that edits one site. This schema does not limit the length of the edited texts. The operation that saves them does,
 * so that the user gets the form back with a message and keeps what they have typed.
 */
const Form = Type.Object({
  ...Object.fromEntries([...COLUMNS, "step"].map((name) => [name, Type.Optional(Type.String())])),
  collection: CollectionName,
  host: Address,
  path: Type.Optional(Address),
  do: Type.Optional(Type.Enum(["save", "reset"])),
});
const OfCrawl = Type.Object({ id: Type.String({ maxLength: 63 }), frequency: View.properties.frequency });

const WRITING = contributorIn("body.collection");
const ANYWHERE = contributorIn("any-collection");
/**
 * The size limit for the forms that change or remove sites. It is large because the form that confirms "Remove" or "Accept"
 * contains the address of every selected site, and there can be thousands.
 */
const CONFIRMATION_BYTES = 16 * 1024 ** 2;

function viewOf({ q, state, frequency, sort, reverse }: Static<typeof View>): TableView {
  return {
    ...(q && { q }),
    ...(state && { state }),
    ...(frequency && { frequency }),
    ...(sort && { sort }),
    ...(reverse && { reverse }),
  };
}

const backTo = (form: Static<typeof View>, done?: number, action?: Static<typeof Action>) =>
  tablePath(form.collection, {
    ...viewOf(form),
    page: form.page,
    done,
    after: action === "traps" ? "crawl" : SITE_ACTIONS.find((one) => one === action),
  });

/**
 * The texts for the inputs of a site's form. Unlike a CSV export, the form shows the start page even if it is the default one.
 */
const formValuesOf = (record: SiteRecord): Cells => ({ ...cellsOf(record), startPage: startUrlOf(record) });

export const siteTableRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf } = options;

  const card = {
    texts: TABLE_TEXTS,
    section: "crawl",
    position: 50,
    related: [NOTES_PATH, CHANGE_PATH, REMOVE_PATH],
  } as const;
  app.get(LISTS_PATH, pageRoute({ ...ANYWHERE, card }), async (request, reply) => {
    const lists = access.allWritable(callerOf(request)).map(({ name: collection }) => {
      const records = options.siteRecords.list(collection);
      const waiting = records.filter((record) => options.siteHistories.statusOf(record).needsPerson);
      return { collection, all: records.length, needPerson: waiting.length };
    });
    return sendPage(reply, (language) => listsPage(lists, language));
  });

  app.get(
    NOTES_PATH,
    pageRoute(contributorIn("query.collection"), { querystring: Query }),
    async ({ query }, reply) => {
      if (query.host === undefined) return sendTable(options, reply, query, { done: query.done, after: query.after });
      const record = recordAt(options, query.collection, query.host);
      return typeof record === "string"
        ? sendTable(options, reply.code(400), query, { refusal: record })
        : sendForm(options, reply, record);
    },
  );

  app.post(`${NOTES_PATH}${REVIEW}`, formRoute(WRITING, { body: Form }), async (request, reply) => {
    const { collection, host } = request.body;
    const effects = await previewCall(options, request, "site-reset", { collection, host });
    return sendReview(reply, { effects, question: "change", subject: host, back: notesPath(collection) });
  });

  app.post(NOTES_PATH, formRoute(WRITING, { body: Form }), async (request, reply) => {
    const { collection, host, path = "", do: action, ...typed } = request.body;
    const record = recordAt(options, collection, typedHost(host) + path);
    if (typeof record === "string") throw invalidField("sites", "/host", record);
    const refusal = await refusalOf(request, async () => {
      if (action === "reset") return call(options, request, "site-reset", { collection, host });
      const patch = patchOf(typed, formValuesOf(record), siteUrlOf(record));
      if (typeof patch === "string") throw invalidField("sites", "", patch);
      return call(options, request, "site-record-change", {
        collection,
        sites: [{ address: record.host + path, ...patch }],
      });
    });
    if (refusal !== undefined) return sendForm(options, reply.code(400), record, typed, refusal);
    return reply.redirect(tablePath(collection, { done: 1 }), 303);
  });

  const change = {
    ...formRoute({ ...ANYWHERE, isCheckedFirst: true }, { body: Change }),
    bodyLimit: CONFIRMATION_BYTES,
  };
  app.post(CHANGE_PATH, change, async (request, reply) => {
    const { body, formToken } = request;
    access.writable(callerOf(request), body.collection);
    const sites = await selectedSites(options, request, body);
    if (sites.length === 0) return sendTable(options, reply.code(400), body, { lacksChoice: true });
    const replaced =
      body.do === "accept" && body.confirmed !== true ? replacedAmong(options, body.collection, sites) : [];
    if (replaced.length > 0) {
      const view = { ...viewOf(body), ...(body.page && { page: body.page }) };
      const page = { collection: body.collection, formToken, view, sites, replaced };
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

/**
 * Looks up the record of the site whose address the user has typed.
 *
 * @returns the stored record; a blank, unsaved one if the collection does not have the site; or an error message if the text is
 *   not a valid address
 */
function recordAt({ siteRecords }: FeatureNeeds, collection: string, typed: string): SiteRecord | string {
  const { site, url, problem } = parseSite(typed);
  if (site === undefined) return problem;
  return siteRecords.get(collection, site) ?? { ...site, collection, address: addressOfSite(site), url };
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
  if (action === "follow") return (await call(options, request, "site-follow", selection)).sites.length;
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

function placeOf(
  { access, callerOf, withdrawnPages }: FeatureNeeds,
  request: FastifyRequest,
  collection: string,
  sites: readonly Pick<TableRow, "address" | "status">[],
): Omit<StaffPlace, "view"> {
  const mayHide = access.isManageable(callerOf(request), collection);
  const withdrawn = Map.groupBy(mayHide ? withdrawnPages.of(collection) : [], ({ address }) => address);
  const hidden = sites.filter(({ address, status: { sinceMs = 0 } }) =>
    withdrawn
      .get(siteWithdrawalAddress(address))
      ?.some(({ from = "", to }) => to === undefined && firstMoment(from) <= timestampOf(new Date(sinceMs))),
  );
  return { collection, formToken: request.formToken, mayHide, hidden: new Set(hidden.map(({ address }) => address)) };
}

async function sendTable(
  options: FeatureNeeds,
  reply: FastifyReply,
  asked: Static<typeof View>,
  notices: TableNotices,
): Promise<FastifyReply> {
  const { request } = reply;
  const [{ collection }, view] = [asked, viewOf(asked)];
  const { sites: all, ...counts } = await call(options, request, "site-table", { collection, ...view });
  const page = Math.min(asked.page ?? 1, Math.ceil(all.length / ROWS_PER_PAGE) || 1);
  const sites = all.slice((page - 1) * ROWS_PER_PAGE, page * ROWS_PER_PAGE);
  const shown = {
    ...placeOf(options, request, collection, sites),
    ...notices,
    view: { ...view, page },
    table: { ...counts, sites },
    nowMs: Date.now(),
  };
  return sendPage(reply, (language) => tablePage(shown, language));
}

function sendForm(
  options: FeatureNeeds,
  reply: FastifyReply,
  record: SiteRecord,
  typed: Cells = {},
  refusal?: string,
): FastifyReply {
  const { settings, siteHistories, callerOf } = options;
  const { collection, host, path, address } = record;
  const key = siteEntryKey(collection, host, path);
  const owners = { sites: settings.get("sites", key)?.owner, siteCare: settings.get("siteCare", key)?.owner };
  const status = (owners.sites ?? owners.siteCare) && siteHistories.statusOf(record);
  const page = {
    ...placeOf(options, reply.request, collection, status ? [{ address, status }] : []),
    ...{ record, status, owners, refusal, view: {} },
    values: { ...formValuesOf(record), ...typed },
    isAdministrator: hasRole(callerOf(reply.request), "administrator"),
  };
  return sendPage(reply, (language) => siteFormPage(page, language));
}
