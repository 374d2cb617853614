/** The operations on personal tokens and logins. */

import Type, { type Static } from "typebox";
import { requireRole } from "../../../archive/access.ts";
import { grantsOf, hasRole, identityOf, ROLES } from "../../../archive/caller.ts";
import { AccessError } from "../../../archive/errors.ts";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import { text } from "../../../contract/schemas/schema-fields.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call } from "../../../operations/operation.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";
import type { PersonalToken } from "../../../web/login/personal-tokens.ts";
import { daysOf } from "./expiry.ts";
import type { FeatureNeeds } from "./needs.ts";
import { credentialOf, issuableRoles, mayManage } from "./permissions.ts";
import { type ScheduledWork, scheduledWork } from "./scheduled-work.ts";

const operation = operationsWith<FeatureNeeds>();

const RoleSchema = Type.Enum([...ROLES]);
const Id = Type.Object({ id: Type.String({ minLength: 1, maxLength: 64, description: "Id of the token" }) });
const Secret = text("The token. It cannot be shown again");
export const NewToken = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 100, description: "What it is for" }),
  role: RoleSchema,
  collection: Type.Optional(Type.String({ minLength: 1, maxLength: 63, description: "Absent: the whole archive" })),
  days: Type.Integer({ minimum: 1, maximum: 3650, description: "How long it is valid" }),
});
const TokenSchema = Type.Object({
  ...Id.properties,
  name: NewToken.properties.name,
  grants: Type.Object({
    archive: Type.Optional(RoleSchema),
    collections: Type.Optional(Type.Record(Type.String(), RoleSchema)),
  }),
  author: text("Who created it; empty for the archive's access token"),
  issuer: Type.Optional(text("Id of the token that created it, and with which it ends")),
  createdAt: text("RFC 3339"),
  expiresAt: text("RFC 3339"),
  isSuspended: Type.Optional(Type.Boolean({ description: "Present if it does not work although it has not expired" })),
});
type TokenView = ValueOf<typeof TokenSchema>;

const USERS = { role: "reader", in: "any-collection" } as const;
const CREATING = {
  ...USERS,
  description:
    "It has at most the caller's role. A personal token creates others only where it is an administrator, and they end with it.",
  input: NewToken,
};

function workOf(needs: FeatureNeeds, id: string): ScheduledWork {
  const ids = new Set([id, ...endingWith(needs, id).map((one) => one.id)]);
  return scheduledWork(
    needs,
    needs.logins.tokens.all().filter((token) => ids.has(token.id)),
  );
}

export const TOKEN_OPERATIONS = {
  "token-list": operation.readOnly({
    summary: "The caller's personal tokens; for an administrator, all of them",
    output: Type.Array(TokenSchema),
    ...USERS,
    run: async (needs, _input, call) =>
      needs.logins.tokens
        .all()
        .filter((token) => mayManage(call.caller, token))
        .map((token) => viewOf(needs, token, call)),
    http: { route: "GET /api/v1/tokens", list: { name: "tokens", keyOf: ({ id }) => id } },
  }),
  "token-show": operation.readOnly({
    summary: "One personal token, without its secret",
    input: Id,
    output: TokenSchema,
    ...USERS,
    run: async (needs, { id }, call) => managedToken(needs, id, call),
    http: "GET /api/v1/tokens/:id",
  }),
  "token-create": operation({
    summary: "Create a personal token, and return only its secret",
    ...CREATING,
    output: Secret,
    run: create,
    audit: (wanted, token, { logins }) => creation(wanted, logins.tokens.find(token)),
  }),
  "token-issue": operation({
    summary: "Create a personal token",
    ...CREATING,
    output: Type.Object({
      ...TokenSchema.properties,
      token: Secret,
      isShortened: Type.Optional(
        Type.Boolean({ description: "Present if it ends with its issuer, before `days` have passed" }),
      ),
    }),
    run: async (needs, wanted, call) => {
      const token = await create(needs, wanted, call);
      const created = needs.logins.tokens.find(token);
      if (created === undefined) throw new OperationError("REFUSED", { message: "your own access has just ended" });
      const isShortened = created.expiresAt === needs.logins.tokens.valid(created.issuer ?? "")?.expiresAt;
      return { ...viewOf(needs, created, call), token, ...(isShortened && { isShortened }) };
    },
    audit: creation,
    http: { route: "POST /api/v1/tokens", status: 201 },
  }),
  "token-revoke": operation({
    summary: "Revoke a personal token",
    description: "This also revokes the tokens that were created with it, and ends the logins that used any of them.",
    input: Id,
    output: Type.Object({
      ...TokenSchema.properties,
      alsoRevoked: Type.Array(Type.Object({ ...Id.properties, name: NewToken.properties.name }), {
        description: "The unexpired tokens that were created with it",
      }),
      scheduledCrawls: Type.Array(Type.String(), {
        description: "Ids of those that these tokens saved last. They go on",
      }),
      scheduledSitesIn: Type.Array(Type.String(), { description: "The collections with such sites" }),
    }),
    ...USERS,
    run: async (needs, { id }, call) => {
      const token = { ...managedToken(needs, id, call), alsoRevoked: endingWith(needs, id), ...workOf(needs, id) };
      await needs.logins.tokens.revoke(id, call.author);
      return token;
    },
    preview: async (needs, { id }, call) => {
      const removed = entryRemoved(managedToken(needs, id, call).name);
      const others = endingWith(needs, id).map(({ name }) => ({ code: "token-revoked", subject: name }) as const);
      const { scheduledCrawls, scheduledSitesIn } = workOf(needs, id);
      const crawls = scheduledCrawls.map((subject) => ({ code: "crawl-goes-on", subject }) as const);
      const sites = scheduledSitesIn.map((subject) => ({ code: "sites-go-on", subject }) as const);
      return { ...removed, notes: [...(removed.notes ?? []), ...others, ...crawls, ...sites] };
    },
    audit: (_input, { name, alsoRevoked: { length } }) => ({
      action: "revoke-token",
      subject: length === 0 ? name : `${name}, and ${length} created with it`,
    }),
    http: { route: "DELETE /api/v1/tokens/:id", status: 204 },
  }),
  "login-end": operation({
    summary: "End the logins of a user in all browsers",
    description: "Users with an account can end their own. Administrators end all logins with the name.",
    input: Type.Object({ name: Type.String({ maxLength: 100, description: "The name that the audit log shows" }) }),
    ...USERS,
    run: async ({ logins: { ended } }, { name }, { caller, author }) => {
      // Several people can share a token, as with a link to a collection. Revoking the token ends their logins.
      const own = name === author && credentialOf(caller).tokenId === undefined ? identityOf(caller) : undefined;
      if (own === undefined || hasRole(caller, "administrator")) {
        requireRole(caller, "administrator");
        await ended.endAllNamed(name, author);
      } else {
        await ended.endAllOf(own, author);
      }
    },
    audit: ({ name }) => ({ action: "end-logins", subject: name }),
    http: "POST /api/v1/logins/end",
  }),
};

async function create(
  { logins: { tokens }, access }: FeatureNeeds,
  { name, role, collection, days }: Static<typeof NewToken>,
  { caller, author }: Call,
): Promise<string> {
  const { tokenId: issuer, groupIds } = credentialOf(caller);
  if (!issuableRoles(tokens, caller, collection).includes(role)) {
    requireRole(caller, issuer === undefined ? role : "administrator", collection);
    throw new OperationError("REFUSED", { message: "this token ends a chain of tokens, and cannot create another" });
  }
  if (collection !== undefined && !access.has(collection)) throw new AccessError("COLLECTION_UNKNOWN", { collection });
  const owner = identityOf(caller);
  return tokens.create({ name, grants: grantsOf(role, collection), days, author, owner, issuer, groupIds });
}

function creation({ name, role, collection, days }: ValueOf<typeof NewToken>, created: TokenView | undefined) {
  const subject = `${name} (${role}, ${created === undefined ? days : daysOf(created)} days)`;
  return { action: "create-token", collection, subject } as const;
}

function endingWith({ logins }: FeatureNeeds, issuer: string) {
  const unexpired = logins.tokens.createdWith(issuer).filter(({ expiresAt }) => Date.parse(expiresAt) > Date.now());
  return unexpired.map(({ id, name }) => ({ id, name }));
}

function managedToken(needs: FeatureNeeds, id: string, call: Call): TokenView {
  const token = needs.logins.tokens.all().find((one) => one.id === id);
  if (token === undefined) throw new OperationError("TOKEN_UNKNOWN", { id });
  if (!mayManage(call.caller, token)) requireRole(call.caller, "administrator");
  return viewOf(needs, token, call);
}

/** Only a local user also gets the account and the groups of the token's author. */
function viewOf({ logins }: FeatureNeeds, token: PersonalToken, { isLocal }: Call): TokenView {
  const { id, name, grants, author, issuer, createdAt, expiresAt } = token;
  const isSuspended = logins.tokens.valid(id) === undefined && Date.parse(expiresAt) > Date.now();
  const shown = isLocal ? token : { id, name, grants, author, issuer, createdAt, expiresAt };
  return { ...shown, ...(isSuspended && { isSuspended }) };
}
