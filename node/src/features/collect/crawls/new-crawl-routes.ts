/**
 * Starts and edits crawls: `/save/{url}` archives a page, and `/crawls/new` and `/crawls/edit` have all settings and a
 * preview of the scope. `GET` starts nothing.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import type { CrawlInput, CrawlRequest, CrawlSettings, CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../../collect/crawl/errors.ts";
import { splitCredentials } from "../../../model/crawls/seed-credentials.ts";
import { AS_SEEDS, asWritten, readUrlList, skippedText, type UrlList } from "../../../platform/url-lists/url-list.ts";
import { originOf } from "../../../web/links.ts";
import { archivedUrl } from "../../../web/requests/archived-url.ts";
import { contributorIn } from "../../../web/requests/declarations.ts";
import { redirectToLogin } from "../../../web/requests/enforce-roles.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { routeCondition } from "../../../web/requests/route-condition.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import type { Language } from "../../../web/ui/language.ts";
import { callsOf } from "../../calls.ts";
import { CRAWL_FORM_NAMES, crawlFormValues, readCrawlForm } from "./form-values.ts";
import { FORM_LIMITS } from "./forms.ts";
import { type CrawlForm, newCrawlPage, type ScopePreview, savePage } from "./new-crawl-page.ts";
import { CRAWL_OPERATIONS } from "./operations.ts";
import { CRAWLING, type CrawlPagesOptions, crawlRefusal, ScheduleFields } from "./options.ts";
import { crawlPath } from "./pages.ts";
import { authorizedRequest, changeableCrawl, LOGIN_ROLE } from "./permissions.ts";

const { call } = callsOf(CRAWL_OPERATIONS);

const SAVE_PATH = "/save/";
const NEW_PATH = "/crawls/new";
const EDIT_PATH = "/crawls/edit";
const WRITING = contributorIn("body.collection");

const Address = Type.Object({ url: Type.String({ default: "" }) });
const OfCrawl = Type.Object({ id: Type.String({ maxLength: 63 }) });
const CommonFields = {
  ...Object.fromEntries(CRAWL_FORM_NAMES.map((name) => [name, Type.Optional(Type.String())])),
  scope: Type.Enum(["Page", "Prefix", "Host", "Domain"]),
  collection: CollectionName,
};
const Save = Type.Object({ ...CommonFields, url: Type.String({ minLength: 1, maxLength: 2048 }) });
const NewCrawl = Type.Object({
  ...CommonFields,
  ...ScheduleFields,
  seeds: Type.String(),
  /** Empty: the proxy of the node. */
  proxy: Type.String({ maxLength: 2048, default: "" }),
  proxyUsername: Type.String({ maxLength: 256, default: "" }),
  proxyPassword: Type.String({ maxLength: 1024, default: "" }),
  /** Checkbox: start although entries of `seeds` are skipped. */
  skip: Type.Optional(Type.String()),
  trial: Type.Optional(Type.String()),
  /** Set by the button that shows the preview instead of starting. */
  preview: Type.Optional(Type.String()),
});

/** The forms cannot list networks. */
type FormRequest = CrawlRequest & Pick<CrawlInput, "networks">;
type Render = (form: CrawlForm, language: Language) => string;

export const newCrawlRoutes: FastifyPluginAsyncTypebox<CrawlPagesOptions> = async (app, options) => {
  const { access, callerOf, crawls } = options;
  const renderSave =
    (request: FastifyRequest): Render =>
    (form, language) =>
      savePage(form, originOf(request), language);
  const renderNew =
    (edited?: CrawlStatus, list?: UrlList, preview?: ScopePreview): Render =>
    (form, language) =>
      newCrawlPage({ ...form, list, edited }, preview, language);

  const show = async (
    request: FastifyRequest,
    reply: FastifyReply,
    render: Render,
    values: FormValues,
    refusal?: string,
  ) => {
    const { formToken } = request;
    if (formToken === "") return redirectToLogin(reply);
    const caller = callerOf(request);
    const sessions = hasRole(caller, LOGIN_ROLE) ? await crawls.sessions.list() : [];
    const form: CrawlForm = {
      values,
      refusal,
      formToken,
      collections: access.allWritable(caller).map(({ name }) => name),
      sessions: sessions.map(({ name }) => name),
      isAdministrator: hasRole(caller, "administrator"),
    };
    return sendPage(reply, (language) => render(form, language));
  };

  /** Shows the form again with the reason. */
  const refuse = (request: FastifyRequest, reply: FastifyReply, render: Render, error: unknown) =>
    show(request, reply.code(400), render, request.body as FormValues, crawlRefusal(error, request));

  const save = (request: FastifyRequest, wanted: FormRequest, edited?: CrawlStatus): Promise<CrawlStatus> =>
    edited === undefined
      ? call(options, request, "crawl-create", wanted)
      : call(options, request, "crawl-edit", { ...wanted, id: edited.id });

  /** @param edited - absent for a new crawl */
  const submit = async (
    request: FastifyRequest<{ Body: Static<typeof NewCrawl> }>,
    reply: FastifyReply,
    edited?: CrawlStatus,
  ) => {
    const { body } = request;
    if (edited !== undefined) keepOthersChanges(body, valuesOf(edited.settings));
    const list = readUrlList(body.seeds, AS_SEEDS);
    try {
      checkList(list, body.preview !== undefined || body.skip !== undefined);
      const wanted = {
        ...requestOf({ ...FORM_LIMITS, ...body }, list.urls.map(asWritten), list.urls),
        credentials: list.credentials,
        proxy: proxyOf(body),
        trial: body.trial !== undefined,
      };
      if (body.preview === undefined) {
        const { id } = await save(request, wanted, edited);
        return await reply.redirect(crawlPath(id), 303);
      }
      // A preview fetches pages too, so it needs the same rights as the crawl.
      const allowed = authorizedRequest(options, wanted, callerOf(request));
      const seeds = await crawls.preview(allowed, requestSignal(request), edited?.id);
      return await show(request, reply, renderNew(edited, list, { seeds, total: list.urls.length }), body);
    } catch (error) {
      return refuse(request, reply, renderNew(edited, list), error);
    }
  };

  app.get("/save", pageRoute(CRAWLING, { querystring: Address }), async (request, reply) =>
    show(request, reply, renderSave(request), { url: request.query.url }),
  );
  // As in the Wayback Machine, unless a collection has these paths.
  const constraints = routeCondition(app, "saveIsNoCollection", () => !access.has("save"));
  app.get(`${SAVE_PATH}*`, { ...pageRoute(CRAWLING), constraints }, async (request, reply) => {
    const url = archivedUrl(request.originalUrl, SAVE_PATH.split("/").length - 1);
    return show(request, reply, renderSave(request), { url });
  });
  app.post("/save", formRoute(WRITING, { body: Save }), async (request, reply) => {
    const split = splitCredentials(request.body.url.trim());
    const credentials = split && { [split.origin]: split.userInfo };
    try {
      const wanted = { ...requestOf(request.body, [split?.url ?? request.body.url.trim()]), credentials };
      const { id } = await save(request, wanted);
      return await reply.redirect(crawlPath(id, { open: "copy" }), 303);
    } catch (error) {
      return refuse(request, reply, renderSave(request), error);
    }
  });

  app.get(NEW_PATH, pageRoute(CRAWLING), async (request, reply) =>
    show(request, reply, renderNew(), { ...FORM_LIMITS, scope: "Prefix" }),
  );
  app.post(NEW_PATH, formRoute(WRITING, { body: NewCrawl }), async (request, reply) => submit(request, reply));

  app.get(EDIT_PATH, pageRoute(CRAWLING, { querystring: OfCrawl }), async (request, reply) => {
    const crawl = await changeableCrawl(options, request.query.id, "edit", callerOf(request));
    return show(request, reply, renderNew(crawl), valuesOf(crawl.settings));
  });
  app.post(EDIT_PATH, formRoute(WRITING, { querystring: OfCrawl, body: NewCrawl }), async (request, reply) =>
    submit(request, reply, await changeableCrawl(options, request.query.id, "edit", callerOf(request))),
  );
};

function valuesOf(settings: CrawlSettings): FormValues {
  const { seeds, collection } = settings;
  return {
    ...crawlFormValues({ networks: "private", ...settings }),
    // Without quotes, punctuation at the end of a URL would be read as part of a sentence.
    seeds: seeds.map((seed) => (/[\w/]$/.test(seed) ? seed : `"${seed}"`)).join("\n"),
    collection,
    trial: settings.trial === true ? "true" : undefined,
    proxy: settings.proxy?.url,
    proxyUsername: settings.proxy?.username,
  };
}

/** @throws {CrawlError} `SETTING_INVALID` */
function checkList({ urls, skipped, problems }: UrlList, maySkip: boolean): void {
  if (urls.length > 0 && (problems === 0 || maySkip)) return;
  const first = skipped.find(({ reason }) => reason !== "header");
  const example = first === undefined ? "" : `, such as ${skippedText(first)}`;
  const reason =
    urls.length === 0
      ? `the list has no http or https URL${first === undefined ? "" : `: ${skippedText(first)}`}`
      : `${problems} of the list's entries cannot be crawled${example}; correct them, or choose to skip them`;
  throw new CrawlError("SETTING_INVALID", { reason });
}

/** @throws {CrawlError} `SETTING_INVALID` */
function requestOf(
  form: FormValues & { readonly collection: string },
  [seed = "", ...moreSeeds]: readonly string[],
  urls: UrlList["urls"] = [],
): FormRequest {
  const options = readCrawlForm(form, (reason) => new CrawlError("SETTING_INVALID", { reason }), urls);
  // An edit keeps the title and the steps unless it names them.
  return { seed, moreSeeds, collection: form.collection, title: "", steps: [], ...options };
}

function proxyOf({ proxy, proxyUsername, proxyPassword }: Static<typeof NewCrawl>): CrawlRequest["proxy"] {
  // Credentials without a URL are refused, not ignored.
  if (`${proxy}${proxyUsername}${proxyPassword}`.trim() === "") return undefined;
  return { url: proxy, username: proxyUsername.trim(), password: proxyPassword };
}
