/** `/collection`: creates collections, describes them, and sets who may read them. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { type AccessPolicy, requireRole } from "../../../archive/access.ts";
import { authorOf } from "../../../archive/caller.ts";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { PageWithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import {
  CollectionDescriptionSchema,
  type CollectionRules,
  collectionProblem,
} from "../../../contract/collection-settings.ts";
import type { Logins } from "../../login/logins.ts";
import {
  COLLECTION_SETTINGS_PATH,
  type CollectionOwner,
  type CollectionSettingsPage,
  collectionSettingsPage,
  collectionSettingsPath,
  type SettingsError,
} from "../../pages/collection-settings-page.ts";
import type { CallerOf } from "../../requests/authenticate.ts";
import { requestSignal } from "../../requests/request-signal.ts";
import { CollectionName } from "../../responses/schemas.ts";
import { PAGE_ROUTE, sendPage } from "../../responses/send-page.ts";
import { withSession } from "./with-session.ts";

export interface CollectionSettingsOptions {
  readonly logins: Logins;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly services: {
    readonly collectionList: CollectionList;
    readonly withdrawnPages: Pick<PageWithdrawalService, "previewExcluded">;
  };
  readonly changes: AuditLogService;
  /** Who manages the configured collections. */
  readonly owner: CollectionOwner;
}

const Query = Type.Object({ name: Type.Optional(CollectionName), saved: Type.Optional(Type.String()) });
const { isSilent: _isSilent, ...Texts } = CollectionDescriptionSchema.properties;
/** `silent` is a checkbox. */
const Described = Type.Object({ name: CollectionName, ...Texts, silent: Type.Optional(Type.String()) });
const Form = Type.Object({
  name: Type.String({ maxLength: 200 }),
  /** Set by the form for a new collection, which must not change an existing one. */
  new: Type.Boolean({ default: false }),
  access: Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")]),
  embargo: Type.Integer({ minimum: 0, maximum: 36_500, default: 0 }),
  exclude: Type.String({ default: "", maxLength: 200_000 }),
  networks: Type.String({ default: "", maxLength: 10_000 }),
  do: Type.Union([Type.Literal("preview"), Type.Literal("save")]),
});
const FORM_ROUTE = { config: { ...PAGE_ROUTE.config, form: "checked" } } as const;
const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const DAY_SECONDS = 24 * 3_600;
const MAX_EXCLUDED = 1_000;

export const collectionSettingsRoutes: FastifyPluginAsyncTypebox<CollectionSettingsOptions> = async (app, options) => {
  const { access, callerOf, services, changes } = options;
  const { collectionList, withdrawnPages } = services;

  app.get(
    COLLECTION_SETTINGS_PATH,
    { ...PAGE_ROUTE, schema: { ...PAGE_ROUTE.schema, querystring: Query } },
    async (request, reply) => {
      const { name, saved } = request.query;
      return sendSettings(reply, options, {
        name: name ?? "",
        isNew: name === undefined,
        isSaved: saved !== undefined,
      });
    },
  );

  app.post(
    COLLECTION_SETTINGS_PATH,
    { ...FORM_ROUTE, schema: { ...PAGE_ROUTE.schema, body: Form } },
    async (request, reply) => {
      const caller = callerOf(request);
      const name = request.body.name.trim();
      requireRole(caller, "administrator", access.has(name) ? name : undefined);
      const rules = rulesOf(request.body);
      const isNew = request.body.new || !access.has(name);
      const error =
        isNew && access.has(name)
          ? ({ kind: "name-taken", value: name } as const)
          : errorOf(name, rules, collectionList);
      if (error !== undefined) return sendSettings(reply.code(400), options, { name, isNew, rules, error });
      if (request.body.do === "preview") {
        const preview = await withdrawnPages.previewExcluded(name, rules.exclude, requestSignal(request));
        return sendSettings(reply, options, { name, isNew, rules, preview });
      }
      await collectionList.save(name, rules, authorOf(caller));
      const action = isNew ? "make-collection" : "change-collection";
      await changes.record(authorOf(caller), { action, collection: name, subject: `${name}: ${textOf(rules)}` });
      return reply.redirect(savedPath(name), 303);
    },
  );

  app.post(
    `${COLLECTION_SETTINGS_PATH}/description`,
    { ...FORM_ROUTE, schema: { ...PAGE_ROUTE.schema, body: Described } },
    async (request, reply) => {
      const caller = callerOf(request);
      const { name } = access.writable(caller, request.body.name);
      const { title, text, language, contact, silent } = request.body;
      // It decides whether readers learn what administrators have hidden.
      const wasSilent = collectionList.descriptionOf(name).isSilent === true;
      const isSilent = access.isManageable(caller, name) ? silent !== undefined : wasSilent;
      const description = { title: title.trim(), text: text.trim(), language, contact: contact.trim(), isSilent };
      await collectionList.describe(name, description, authorOf(caller));
      const subject = `description of ${name}`;
      await changes.record(authorOf(caller), { action: "change-collection", collection: name, subject });
      return reply.redirect(savedPath(name), 303);
    },
  );
};

type SettingsView = Pick<CollectionSettingsPage, "name"> &
  Partial<Pick<CollectionSettingsPage, "isNew" | "rules" | "preview" | "error" | "isSaved">>;

export function sendSettings(
  reply: FastifyReply,
  { logins, access, callerOf, services: { collectionList }, owner }: CollectionSettingsOptions,
  view: SettingsView,
): FastifyReply | Promise<FastifyReply> {
  const { request } = reply;
  const { name, isNew = false } = view;
  const send = ({ formToken }: { readonly formToken: string }) => {
    const caller = callerOf(request);
    const page: CollectionSettingsPage = {
      isNew,
      description: collectionList.descriptionOf(name),
      imageHash: collectionList.images.hashOf(name),
      rules: isNew ? OPEN : access.writable(caller, name),
      owner: !isNew && collectionList.isDeclared(name) ? owner : undefined,
      isManageable: isNew || access.isManageable(caller, name),
      formToken,
      ...view,
    };
    return sendPage(reply, (language) => collectionSettingsPage(page, language));
  };
  return withSession(request, reply, logins, send, isNew ? "administrator" : "contributor");
}

/** The settings page with a confirmation. */
export function savedPath(name: string): string {
  return `${collectionSettingsPath(name)}&saved`;
}

function errorOf(
  name: string,
  rules: CollectionRules,
  collectionList: Pick<CollectionList, "isDeclared">,
): SettingsError | undefined {
  if (collectionList.isDeclared(name)) return { kind: "declared" };
  if (rules.exclude.length > MAX_EXCLUDED) return { kind: "too-many-exclusions", value: String(MAX_EXCLUDED) };
  return collectionProblem(name, rules);
}

function rulesOf({ access, embargo, exclude, networks }: Static<typeof Form>): CollectionRules {
  const lines = exclude.split(/\r?\n/).map((line) => line.trim());
  return {
    access,
    embargoSeconds: embargo * DAY_SECONDS,
    exclude: lines.filter((line) => line !== ""),
    networks: networks.split(/[\s,;]+/).filter((network) => network !== ""),
  };
}

/** For the audit log. */
function textOf({ access, embargoSeconds, exclude, networks = [] }: CollectionRules): string {
  const rooms = networks.length === 0 ? "" : `, readable from ${networks.join(", ").slice(0, 300)}`;
  const embargo = embargoSeconds === 0 ? "" : `, embargo of ${embargoSeconds / DAY_SECONDS} days`;
  return `${access}${rooms}${embargo}${exclude.length === 0 ? "" : `, without ${exclude.join(", ").slice(0, 300)}`}`;
}
