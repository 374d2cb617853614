/**
 * `/tokens`: users create access tokens for their programs, with at most their own role, and revoke them. Of those who
 * logged in with a personal token, only administrators can. Administrators also revoke those of others, and end the logins of a user.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { type AccessPolicy, requireRole } from "../../archive/access.ts";
import { authorOf, type Caller, grantsOf, hasRole, identityOf, ROLES, type Role } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import { originOf } from "../../web/links.ts";
import type { Logins } from "../../web/login/logins.ts";
import type { PersonalToken } from "../../web/login/personal-tokens.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { type ListedToken, SHARED_PATH, TEXTS, type TokensPage, tokensPage } from "./pages.ts";

export interface TokenPagesOptions {
  readonly logins: Logins;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly changes: AuditLogService;
}

const USERS = { role: "reader", in: "any-collection", runsOn: "primary" } as const;
const New = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 100 }),
  role: Type.Enum(["reader", "contributor", "administrator"]),
  /** Empty: the whole archive. */
  collection: Type.String({ maxLength: 63 }),
  days: Type.Integer({ minimum: 1, maximum: 3650 }),
});
const Revoked = Type.Object({ id: Type.String({ maxLength: 64 }) });
const Ended = Type.Object({ name: Type.String({ maxLength: 100 }) });

export const tokenPageRoutes: FastifyPluginAsyncTypebox<TokenPagesOptions> = async (app, options) => {
  const { logins, access, callerOf, changes } = options;
  const { tokens, ended } = logins;

  /** The roles that the user may give there. A token can be shared, so it issues others only for an administrator. */
  const rolesIn = (request: FastifyRequest, collection: string | undefined): readonly Role[] => {
    const caller = callerOf(request);
    const issuer = logins.sessionOf(request)?.tokenId;
    if (issuer !== undefined && !(hasRole(caller, "administrator", collection) && tokens.canIssue(issuer))) return [];
    return ROLES.filter((role) => hasRole(caller, role, collection));
  };

  const show = (request: FastifyRequest, reply: FastifyReply, outcome: Pick<TokensPage, "made" | "refused"> = {}) => {
    const caller = callerOf(request);
    const names = access.allReadable(caller).map(({ name }) => name);
    const offered = new Set([undefined, ...names].flatMap((place) => rolesIn(request, place)));
    const issuer = logins.sessionOf(request)?.tokenId;
    const page = {
      tokens: tokens
        .all()
        .filter((token) => isOwner(caller, token) || hasRole(caller, "administrator"))
        .map((token) => listed(token, tokens.valid(token.id) !== undefined)),
      collections: names.filter((name) => rolesIn(request, name).length > 0),
      isForAll: rolesIn(request, undefined).length > 0,
      roles: ROLES.filter((role) => offered.has(role)),
      issuerExpiresAt: issuer === undefined ? undefined : tokens.valid(issuer)?.expiresAt,
      formToken: request.formToken,
      ...outcome,
    };
    return sendPage(reply, (language) => tokensPage(page, language));
  };

  app.get("/tokens", pageRoute({ ...USERS, card: { texts: TEXTS, section: "settings" } }), async (request, reply) =>
    show(request, reply),
  );

  app.post("/tokens", formRoute({ ...USERS, needsSession: true }, { body: New }), async (request, reply) => {
    const { name, role, collection, days } = request.body;
    const caller = callerOf(request);
    const place = collection === "" ? undefined : collection;
    // The role would be that of the header, and the issuer that of the session.
    if (request.headers.authorization !== undefined) {
      throw new HttpProblem("role-too-low", "tokens are created with a login only: send no Authorization header");
    }
    if (!rolesIn(request, place).includes(role)) return show(request, reply.code(403), { refused: request.body });
    const token = await tokens.create({
      name,
      grants: grantsOf(role, place),
      days,
      author: authorOf(caller),
      owner: identityOf(caller),
      issuer: logins.sessionOf(request)?.tokenId,
      groupIds: logins.sessionOf(request)?.groupIds,
    });
    const subject = `${name} (${role}, ${days} days)`;
    await changes.record(authorOf(caller), { action: "create-token", collection: place, subject });
    const isShared = role === "reader" && place !== undefined;
    const link = isShared ? `${originOf(request)}${SHARED_PATH}${token}` : undefined;
    return show(request, reply, { made: { token, link } });
  });

  app.post("/tokens/revoke", formRoute(USERS, { body: Revoked }), async (request, reply) => {
    const caller = callerOf(request);
    const { id } = request.body;
    const token = tokens.all().find((one) => one.id === id);
    if (token !== undefined && !isOwner(caller, token)) requireRole(caller, "administrator");
    if (token !== undefined && (await tokens.revoke(id, authorOf(caller)))) {
      await changes.record(authorOf(caller), { action: "revoke-token", subject: token.name });
    }
    return reply.redirect("/tokens", 303);
  });

  app.post("/logins/end", formRoute(USERS, { body: Ended }), async (request, reply) => {
    const caller = callerOf(request);
    const { name } = request.body;
    // Several people can share a token, as with a link to a collection. Revoking the token ends their logins.
    const hasToken = logins.sessionOf(request)?.tokenId !== undefined;
    const own = name === authorOf(caller) && !hasToken ? identityOf(caller) : undefined;
    if (own === undefined || hasRole(caller, "administrator")) {
      requireRole(caller, "administrator");
      await ended.endAllNamed(name, authorOf(caller));
    } else {
      await ended.endAllOf(own, authorOf(caller));
    }
    await changes.record(authorOf(caller), { action: "end-logins", subject: name });
    return reply.redirect("/manage", 303);
  });
};

function isOwner(caller: Caller, { owner }: PersonalToken): boolean {
  return owner !== undefined && owner === identityOf(caller);
}

function listed({ id, name, author, expiresAt, grants }: PersonalToken, isValid: boolean): ListedToken {
  const isExpired = Date.parse(expiresAt) <= Date.now();
  return { id, name, author, expiresAt, isExpired, isSuspended: !isValid && !isExpired, grants };
}
