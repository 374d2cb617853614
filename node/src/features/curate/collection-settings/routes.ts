/** `/collection`: creates collections, describes them, and sets who may read them. */

import { isDeepStrictEqual } from "node:util";
import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { type AccessPolicy, requireRole } from "../../../archive/access.ts";
import { type Caller, hasRole } from "../../../archive/caller.ts";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { collectionProblem } from "../../../contract/collections/collection-settings.ts";
import type { Custody } from "../../../contract/collections/custody.ts";
import { MAX_DATE_CHARS, parseDate } from "../../../contract/input/date-input.ts";
import type { Accepted } from "../../../contract/schemas/schema-fields.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { earliestTimestamp, timestampOf } from "../../../model/captures/timestamp.ts";
import { type CustodyFields, type CustodyProblem, withCustodyFields } from "../../../model/input/custody-fields.ts";
import { addressProblem } from "../../../model/takedowns/address-in-time.ts";
import { needsCustody } from "../../../protocol/collection-record.ts";
import { ADMINISTRATION, contributorIn } from "../../../web/requests/declarations.ts";
import { redirectToLogin } from "../../../web/requests/enforce-roles.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { Language } from "../../../web/ui/language.ts";
import { callsOf } from "../../calls.ts";
import { holderEffects } from "../../federate/holders/pages.ts";
import { onPrimary } from "../../member-routes.ts";
import { hasEffects, type ShownEffects } from "../change-previews/effect-items.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { sendReview } from "../change-previews/send-review.ts";
import { OPEN } from "./change-collection.ts";
import type { CustodySection } from "./custody-forms.ts";
import { type CollectionSettings, fieldsOf, QUOTA_PATTERN, withChanges } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COLLECTION_OPERATIONS, namesOf } from "./operations.ts";
import {
  COLLECTION_SETTINGS_PATH,
  type CollectionSettingsPage,
  collectionSettingsPage,
  collectionSettingsPath,
  LIFT_PATH,
  type RuleCheck,
  type SettingsError,
} from "./pages.ts";
import { type CollectionChange, DescriptionChangeSchema, MAX_EMBARGO_DAYS } from "./schemas.ts";
import { custodianTest, trustedPeers } from "./trusted-peers.ts";

const { call, previewCall } = callsOf(COLLECTION_OPERATIONS);

const Query = Type.Object({
  name: Type.Optional(CollectionName),
  saved: Type.Optional(Type.String()),
  /** A capture to check against the rules. */
  url: Type.Optional(Type.String({ maxLength: 8192 })),
  date: Type.String({ default: "", maxLength: MAX_DATE_CHARS }),
});
const { title, text, language, contact, licence } = DescriptionChangeSchema.properties;
/** Has no defaults: a field is absent if the user may not change it, or the collection is new. */
const Form = Type.Object({
  name: Type.String({ maxLength: 200 }),
  /** Set by the form for a new collection, which must not change an existing one. */
  new: Type.Boolean({ default: false }),
  opened: Type.Optional(Type.String({ maxLength: 1_000 })),
  title,
  text,
  language,
  contact,
  licence,
  /** Checkboxes. */
  featured: Type.Optional(Type.String()),
  silent: Type.Optional(Type.String()),
  access: Type.Optional(Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")])),
  embargo: Type.Optional(Type.Integer({ minimum: 0, maximum: MAX_EMBARGO_DAYS })),
  exclude: Type.Optional(Type.String({ maxLength: 200_000 })),
  rules: Type.Optional(Type.String({ maxLength: 200_000 })),
  networks: Type.Optional(Type.String({ maxLength: 10_000 })),
  fullText: Type.Optional(Type.Enum(["on", "off"])),
  quota: Type.Optional(Type.String({ maxLength: 40, pattern: `^${QUOTA_PATTERN}$` })),
  /** The node id of one to add; empty for none. */
  custodian: Type.Optional(Type.String({ maxLength: 64 })),
  /** `review` saves, unless that hides or shows something: then it asks first. */
  do: Type.Enum(["preview", "review", "save"], { default: "save" }),
});
const UNSET = { licence: "", isFeatured: false, isSilent: false };

export const collectionSettingsRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(
    COLLECTION_SETTINGS_PATH,
    pageRoute(contributorIn("any-collection"), { querystring: Query }),
    async (request, reply) => {
      const { name, saved, url, date } = request.query;
      const check =
        name === undefined || url === undefined
          ? undefined
          : checkOf(options, options.access.manageable(options.callerOf(request), name), { url, date });
      return sendSettings(reply, options, {
        name: name ?? "",
        isNew: name === undefined,
        check,
        saved: saved === undefined || saved === "image" ? saved : "settings",
      });
    },
  );

  app.post(
    `${LIFT_PATH}${REVIEW}`,
    formRoute(ADMINISTRATION, { body: Type.Object({ name: CollectionName }) }),
    async (request, reply) => {
      const { name } = request.body;
      const effects = await previewCall(options, request, "collection-lift", { name });
      return sendReview(reply, {
        effects,
        question: "change",
        subject: { collection: name },
        back: collectionSettingsPath(name),
      });
    },
  );

  app.post(
    LIFT_PATH,
    formRoute(ADMINISTRATION, { body: Type.Object({ name: CollectionName }) }),
    async (request, reply) => {
      const { name } = request.body;
      await call(options, request, "collection-lift", { name });
      return reply.redirect(savedPath(name, "settings"), 303);
    },
  );

  app.post(COLLECTION_SETTINGS_PATH, formRoute(contributorIn("any-collection"), { body: Form }), (request, reply) =>
    submit(reply, options, request.body),
  );
});

/** Saves everything that the form changes, or nothing if a part is invalid. */
async function submit(reply: FastifyReply, options: FeatureNeeds, form: Static<typeof Form>): Promise<FastifyReply> {
  const { access, callerOf, services } = options;
  const { collectionList } = services;
  const caller = callerOf(reply.request);
  const name = form.name.trim();
  const { hasRules, isNew } = authorize(access, caller, form);
  const current = {
    description: collectionList.descriptionOf(name),
    rules: isNew ? OPEN : collectionList.asWritten(access.writable(caller, name)),
  };
  // The form has only the fields that its user may change.
  const offered = { ...form, ...checkboxesOf(form, access, caller) } as Readonly<Record<string, unknown>>;
  keepOthersChanges(
    form,
    Object.fromEntries(Object.entries(fieldsOf(current)).filter(([field]) => offered[field] !== undefined)),
  );
  const next = withChanges(current, { ...form, ...checkboxesOf(form, access, caller) });
  const view = { name, isNew, ...next };
  const conflict = isNew ? await services.nameConflictOf(name, next.rules, requestSignal(reply.request)) : undefined;
  const ofName = conflict && { kind: conflict, value: name };
  const error = ofName ?? (hasRules ? errorOf(name, isNew, next.rules, collectionList) : undefined);
  if (error !== undefined) return sendSettings(reply.code(400), options, { ...view, error });
  const custody = form.custodian ? withCustodian(options, access.manageable(caller, name), form.custodian) : undefined;
  if (typeof custody === "string")
    return sendSettings(reply.code(400), options, { ...view, error: { kind: `custody-${custody}` } });
  const change = { name, ...changesOf(next, current), ...(custody && { custodians: custody.custodians }) };
  const preview = await previewToShow(reply, options, change, form.do, hasRules && !isNew);
  if (preview !== undefined) return sendPreview(reply, options, form, { ...view, preview });
  await save(reply, options, change, { isNew, hasRules });
  return reply.redirect(savedPath(name, "settings"), 303);
}

/** @returns `undefined` if the change is to be saved at once */
async function previewToShow(
  { request }: FastifyReply,
  options: FeatureNeeds,
  change: Accepted<CollectionChange>,
  action: Static<typeof Form>["do"],
  mayRestrict: boolean,
): Promise<ShownEffects | undefined> {
  if (action === "save" || (action === "review" && !mayRestrict)) return undefined;
  const preview = await previewCall(options, request, "collection-save", change);
  return action === "preview" || hasEffects(preview) ? preview : undefined;
}

async function sendPreview(
  reply: FastifyReply,
  options: FeatureNeeds,
  form: Static<typeof Form>,
  view: SettingsView & Pick<CollectionSettingsPage, "rules"> & { readonly preview: ShownEffects },
): Promise<FastifyReply> {
  const effects = await effectsOf(reply, options, view);
  if (form.do === "preview") return sendSettings(reply, options, { ...view, effects });
  const custodian = form.custodian || undefined;
  const choices = (shown: Language) => (effects && custodian === undefined ? holderEffects(effects, shown) : undefined);
  const review = {
    effects: view.preview,
    subject: { collection: view.name },
    back: collectionSettingsPath(view.name),
    choices,
  };
  return sendReview(
    reply,
    { ...review, question: view.preview.shown?.length ? "change" : "restrict" },
    { do: "save", custodian },
  );
}

async function effectsOf(
  { request }: FastifyReply,
  options: FeatureNeeds,
  { name, rules }: Pick<CollectionSettingsPage, "name" | "rules">,
): Promise<CollectionSettingsPage["effects"]> {
  const { access, callerOf, collectionHolders, federation } = options;
  if (!needsCustody(rules) || !access.isManageable(callerOf(request), name)) return undefined;
  const entry = access.manageable(callerOf(request), name);
  if (collectionHolders.known(name).every(({ role }) => role === "not-admitted")) return undefined;
  const others = trustedPeers(options).filter((nodeId) => entry.custodians?.includes(nodeId) !== true);
  return {
    need: await collectionHolders.custodyNeed(name, rules, requestSignal(request)),
    candidates: others.map((nodeId) => ({ nodeId, name: federation.names.of(nodeId) })),
  };
}

async function save(
  { request }: FastifyReply,
  options: FeatureNeeds,
  change: Accepted<CollectionChange>,
  { isNew, hasRules }: ReturnType<typeof authorize>,
): Promise<void> {
  if (isNew) await call(options, request, "collection-add", { access: OPEN.access, ...change });
  else if (hasRules) await call(options, request, "collection-save", change);
  else await call(options, request, "collection-describe", { name: change.name, ...change.description });
}

function withCustodian(options: FeatureNeeds, entry: CollectionConfig, nodeId: string): Custody | CustodyProblem {
  const before = options.collectionList.namedCustody(entry);
  const custodians = [...(before.custodians ?? []), nodeId];
  return withCustodyFields(before, { custodians }, custodianTest(options));
}

/** Members that the user has not changed are left out, so that a change which someone else makes meanwhile stays. */
function changesOf(next: CollectionSettings, current: CollectionSettings): Omit<CollectionChange, "name"> {
  return {
    ...changedIn(next.rules, { visibilityRules: [], networks: [], fullText: true, ...current.rules }),
    ...(next.rules.quota !== current.rules.quota && { quota: next.rules.quota ?? "none" }),
    description: changedIn({ ...UNSET, ...next.description }, { ...UNSET, ...current.description }),
  };
}

function changedIn<T extends object>(next: T, current: object): Partial<T> {
  const before = new Map(Object.entries(current));
  const isChanged = ([name, value]: readonly [string, unknown]) => !isDeepStrictEqual(value, before.get(name));
  return Object.fromEntries(Object.entries(next).filter(isChanged)) as Partial<T>;
}

/** Browsers do not send an empty checkbox. It counts as cleared if the form has it, and the user may change it. */
function checkboxesOf(form: Static<typeof Form>, access: AccessPolicy, caller: Caller) {
  const ifAllowed = (sent: string | undefined, mayChange: boolean) =>
    form.title !== undefined && mayChange ? (sent ?? "") : undefined;
  return {
    // It decides whether readers learn what administrators have hidden.
    silent: ifAllowed(form.silent, access.isManageable(caller, form.name.trim())),
    // The home page belongs to the whole archive.
    featured: ifAllowed(form.featured, hasRole(caller, "administrator")),
  };
}

/** Checks the role before it looks the name up, so that an error does not confirm a name. @throws {AccessError} */
function authorize(
  access: AccessPolicy,
  caller: Caller,
  form: Static<typeof Form>,
): { readonly hasRules: boolean; readonly isNew: boolean } {
  const name = form.name.trim();
  const hasRules = [
    form.access,
    form.embargo,
    form.exclude,
    form.rules,
    form.networks,
    form.fullText,
    form.quota,
    form.custodian,
  ].some((field) => field !== undefined);
  if (hasRules) requireRole(caller, "administrator", name);
  else access.writable(caller, name);
  const isNew = form.new || !access.has(name);
  if (isNew) requireRole(caller, "administrator");
  return { hasRules, isNew };
}

type SettingsView = Pick<CollectionSettingsPage, "name"> &
  Partial<
    Pick<
      CollectionSettingsPage,
      "isNew" | "description" | "rules" | "preview" | "effects" | "error" | "saved" | "check"
    >
  > & {
    readonly typedCustody?: CustodyFields;
  };

export function sendSettings(
  reply: FastifyReply,
  options: FeatureNeeds,
  { typedCustody, ...view }: SettingsView,
): FastifyReply {
  const { access, callerOf, owner } = options;
  const { collectionList } = options.services;
  const { request } = reply;
  const { name, isNew = false } = view;
  const { formToken } = request;
  if (formToken === "") return redirectToLogin(reply);
  if (isNew) requireRole(callerOf(request), "administrator");
  const caller = callerOf(request);
  const stored = {
    description: collectionList.descriptionOf(name),
    rules: isNew ? OPEN : collectionList.asWritten(access.writable(caller, name)),
  };
  const page: CollectionSettingsPage = {
    isNew,
    ...stored,
    stored: fieldsOf(stored),
    names: isNew ? {} : namesOf(access.writable(caller, name)),
    inherited: hasRole(caller, "administrator") ? options.services.inheritedRules.of(name)?.rules : undefined,
    asDeclared: collectionList.descriptionAsDeclared(name),
    imageHash: collectionList.images.hashOf(name),
    owner: !isNew && collectionList.isDeclared(name) ? owner : undefined,
    isManageable: isNew || access.isManageable(caller, name),
    isClosed: collectionList.isInDoubt(name),
    isClosedByEmbargo: collectionList.needsNewRules(name),
    canFeature: hasRole(caller, "administrator"),
    isDeletable: hasRole(caller, "administrator") && !collectionList.isDeclared(name),
    custody: access.isManageable(caller, name)
      ? custodySectionOf(options, access.manageable(caller, name), typedCustody)
      : undefined,
    formToken,
    ...view,
  };
  return sendPage(reply, (language) => collectionSettingsPage(page, language));
}

function custodySectionOf(
  options: FeatureNeeds,
  entry: CollectionConfig,
  typed: CustodyFields | undefined,
): CustodySection {
  const stored = options.collectionList.namedCustody(entry);
  const trusted = new Set(trustedPeers(options));
  const ids = new Set([...trusted, ...(stored.custodians ?? []), ...(stored.holders ?? [])]);
  const { of: nameOf } = options.federation.names;
  return {
    stored,
    typed,
    groups: options.settings.list("groups").map(({ name }) => name),
    peers: [...ids].map((nodeId) => ({ nodeId, name: nameOf(nodeId), isTrusted: trusted.has(nodeId) })),
  };
}

/** The settings page with a confirmation. */
export function savedPath(name: string, saved: "settings" | "image"): string {
  return `${collectionSettingsPath(name)}&saved${saved === "image" ? "=image" : ""}`;
}

function checkOf(
  { services }: FeatureNeeds,
  collection: CollectionConfig,
  typed: Pick<RuleCheck, "url" | "date">,
): RuleCheck {
  const now = new Date();
  const period = typed.date.trim() === "" ? { from: timestampOf(now) } : parseDate(typed.date);
  if (addressProblem({ address: typed.url.trim() }) !== undefined) return { ...typed, result: "url" };
  if ("cause" in period) return { ...typed, result: "date" };
  const timestamp = earliestTimestamp(period.from);
  const withdrawn = services.withdrawnPages.hiddenIn(collection.name);
  const explained = services.collectionList.explain(collection, { url: typed.url, timestamp }, now, withdrawn);
  return { ...typed, result: { ...explained, timestamp } };
}

function errorOf(
  name: string,
  isNew: boolean,
  rules: CollectionRules,
  collectionList: Pick<CollectionList, "isDeclared">,
): SettingsError | undefined {
  if (collectionList.isDeclared(name)) return { kind: "declared" };
  return collectionProblem(isNew ? name : undefined, rules);
}
