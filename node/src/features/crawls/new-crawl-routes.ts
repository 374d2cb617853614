/**
 * Starts and edits crawls: `/save/{url}` archives a page, and `/crawls/new` and `/crawls/edit` have all settings and a
 * preview of the scope. `GET` starts nothing.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static, type TObject } from "typebox";
import { hasRole } from "../../archive/caller.ts";
import type { CrawlInput, CrawlRequest, CrawlSettings, CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../collect/crawl/errors.ts";
import { readSteps, stepLines } from "../../collect/crawl/step-lines.ts";
import { splitCredentials } from "../../contract/seed-credentials.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../contract/settings/crawls.ts";
import { AS_SEEDS, asWritten, readUrlList, skippedText, type UrlList } from "../../platform/url-lists/url-list.ts";
import { originOf } from "../../web/links.ts";
import { archivedUrl } from "../../web/requests/archived-url.ts";
import { contributorIn } from "../../web/requests/declarations.ts";
import { redirectToLogin } from "../../web/requests/enforce-roles.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { routeCondition } from "../../web/requests/route-condition.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import type { FormValues } from "../../web/ui/form-controls.ts";
import type { Language } from "../../web/ui/language.ts";
import { call } from "../calls.ts";
import { scheduleValues } from "./forms.ts";
import { type CrawlForm, newCrawlPage, type ScopePreview, savePage } from "./new-crawl-page.ts";
import { CRAWLING, type CrawlPagesOptions, crawlRefusal, linesOf, ScheduleFields, scheduleOf } from "./options.ts";
import { crawlPath } from "./pages.ts";
import { changeableCrawl, HIGHEST, LOGIN_ROLE, requireRoleFor } from "./permissions.ts";

const SAVE_PATH = "/save/";
const NEW_PATH = "/crawls/new";
const EDIT_PATH = "/crawls/edit";
const WRITING = contributorIn("body.collection");
const DEFAULTS = { pages: DEFAULT_CRAWL_LIMITS.pages, gigabytes: 10, hours: DEFAULT_CRAWL_LIMITS.seconds / 3_600 };

const Address = Type.Object({ url: Type.String({ default: "" }) });
const OfCrawl = Type.Object({ id: Type.String({ maxLength: 63 }) });
const CommonFields = {
  scope: Type.Enum(["Page", "Prefix", "Host", "Domain"]),
  collection: CollectionName,
  /** Empty: none. */
  session: Type.String({ default: "" }),
  /** Checkboxes. */
  linkedPages: Type.Optional(Type.String()),
  browser: Type.Optional(Type.String()),
  skipControls: Type.Optional(Type.String()),
  private: Type.Optional(Type.String()),
};
const Save = Type.Object({ ...CommonFields, url: Type.String({ minLength: 1, maxLength: 2048 }) });
const NewCrawl = Type.Object({
  ...CommonFields,
  ...ScheduleFields,
  seeds: Type.String(),
  exclude: Type.String({ default: "" }),
  readOnlyPosts: Type.String({ default: "" }),
  steps: Type.String({ default: "" }),
  /** Empty: no limit. */
  depth: Type.String({ pattern: "^\\d{0,6}$", default: "" }),
  pages: Type.Integer({ minimum: 1, maximum: HIGHEST.pages, default: DEFAULTS.pages }),
  gigabytes: Type.Number({ minimum: 0.001, maximum: HIGHEST.bytes / 1e9, default: DEFAULTS.gigabytes }),
  hours: Type.Number({ minimum: 0.01, maximum: HIGHEST.seconds / 3_600, default: DEFAULTS.hours }),
  /** Empty: the proxy of the node. */
  proxy: Type.String({ maxLength: 2048, default: "" }),
  proxyUsername: Type.String({ maxLength: 256, default: "" }),
  proxyPassword: Type.String({ maxLength: 1024, default: "" }),
  /** Checkbox: start although entries of `seeds` are skipped. */
  skip: Type.Optional(Type.String()),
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
    // A preview fetches pages too, so it needs the same role as the crawl.
    requireRoleFor({ ...requestOf(body, []), proxy: proxyOf(body) }, callerOf(request));
    const list = readUrlList(body.seeds, AS_SEEDS);
    try {
      checkList(list, body.preview !== undefined || body.skip !== undefined);
      const wanted = fullRequestOf(body, list);
      if (body.preview === undefined) {
        const { id } = await save(request, wanted, edited);
        return await reply.redirect(crawlPath(id), 303);
      }
      const seeds = await crawls.preview(wanted, requestSignal(request), edited?.id);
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
    const wanted = { ...requestOf(request.body, [split?.url ?? request.body.url.trim()]), credentials };
    try {
      const { id } = await save(request, wanted);
      return await reply.redirect(crawlPath(id, { open: "copy" }), 303);
    } catch (error) {
      return refuse(request, reply, renderSave(request), error);
    }
  });

  app.get(NEW_PATH, pageRoute(CRAWLING), async (request, reply) =>
    show(request, reply, renderNew(), { ...DEFAULTS, scope: "Prefix" }),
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
  const { seeds, scope, collection, session, browser, networks, exclude = [], depth, limits } = settings;
  return {
    // Without quotes, punctuation at the end of a URL would be read as part of a sentence.
    seeds: seeds.map((seed) => (/[\w/]$/.test(seed) ? seed : `"${seed}"`)).join("\n"),
    scope,
    collection,
    session,
    linkedPages: settings.linkedPages === true ? "on" : undefined,
    browser: browser === true ? "on" : undefined,
    skipControls: settings.interact === false ? "on" : undefined,
    private: networks === "public" ? undefined : "on",
    exclude: exclude.join("\n"),
    readOnlyPosts: settings.readOnlyPosts?.join("\n"),
    steps: stepLines(settings.steps ?? []).join("\n"),
    depth,
    pages: limits.pages,
    gigabytes: limits.bytes / 1e9,
    hours: limits.seconds / 3_600,
    proxy: settings.proxy?.url,
    proxyUsername: settings.proxy?.username,
    ...scheduleValues(settings),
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

function requestOf(form: Static<TObject<typeof CommonFields>>, urls: readonly string[]): FormRequest {
  const [seed = "", ...moreSeeds] = urls;
  return {
    seed,
    moreSeeds,
    scope: form.scope,
    collection: form.collection,
    linkedPages: form.linkedPages !== undefined,
    browser: form.browser !== undefined,
    interact: form.skipControls === undefined,
    session: form.session === "" ? undefined : form.session,
    // A domain's owner controls what it resolves to.
    networks: form.private === undefined ? "public" : "private",
  };
}

function proxyOf({ proxy, proxyUsername, proxyPassword }: Static<typeof NewCrawl>): CrawlRequest["proxy"] {
  // Credentials without a URL are refused, not ignored.
  if (`${proxy}${proxyUsername}${proxyPassword}`.trim() === "") return undefined;
  return { url: proxy, username: proxyUsername.trim(), password: proxyPassword };
}

function fullRequestOf(form: Static<typeof NewCrawl>, { urls, credentials }: UrlList): FormRequest {
  const { exclude, depth, pages, gigabytes, hours } = form;
  return {
    ...requestOf(form, urls.map(asWritten)),
    credentials,
    exclude: linesOf(exclude),
    readOnlyPosts: linesOf(form.readOnlyPosts),
    steps: readSteps(form.steps.split("\n"), urls),
    depth: depth === "" ? undefined : Number(depth),
    ...scheduleOf(form),
    proxy: proxyOf(form),
    limits: { pages, bytes: Math.round(gigabytes * 1e9), seconds: Math.round(hours * 3_600) },
  };
}
