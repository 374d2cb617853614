/**
 * `/tokens`: users create access tokens for their programs, with at most their own role, and revoke them. Of those who
 * logged in with a personal token, only administrators can. Administrators also revoke those of others, and end the logins of a user.
 */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { ROLES } from "../../../archive/caller.ts";
import { originOf } from "../../../web/links.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { expiresSoon } from "./expiry.ts";
import type { FeatureNeeds } from "./needs.ts";
import { NewToken, TOKEN_OPERATIONS } from "./operations.ts";
import { SHARED_PATH, TEXTS, type TokensPage, tokensPage } from "./pages.ts";
import { credentialOf, issuableRoles } from "./permissions.ts";

const { call, previewCall } = callsOf(TOKEN_OPERATIONS);

const USERS = { role: "reader", in: "any-collection", runsOn: "primary" } as const;
/** An empty collection stands for the whole archive. */
const New = Type.Object({ ...NewToken.properties, collection: Type.String({ maxLength: 63 }) });
const Revoked = Type.Object({ id: Type.String({ maxLength: 64 }) });
const Ended = Type.Object({ name: Type.String({ maxLength: 100 }) });

export const tokenPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { logins, access, callerOf } = options;
  const { tokens } = logins;
  const rolesIn = (request: FastifyRequest, collection: string | undefined) =>
    issuableRoles(tokens, callerOf(request), collection);

  const show = async (
    request: FastifyRequest,
    reply: FastifyReply,
    outcome: Pick<TokensPage, "made" | "refused"> = {},
  ) => {
    const caller = callerOf(request);
    const names = access.allReadable(caller).map(({ name }) => name);
    const offered = new Set([undefined, ...names].flatMap((place) => rolesIn(request, place)));
    const issuer = credentialOf(caller).tokenId;
    const listed = await call(options, request, "token-list", {});
    const page = {
      tokens: listed.map((token) => ({
        ...token,
        isExpired: Date.parse(token.expiresAt) <= Date.now(),
        expiresSoon: expiresSoon(token, Date.now()),
        isSuspended: token.isSuspended === true,
      })),
      collections: names.filter((name) => rolesIn(request, name).length > 0),
      isForAll: rolesIn(request, undefined).length > 0,
      roles: ROLES.filter((role) => offered.has(role)),
      issuerExpiresAt: issuer === undefined ? undefined : tokens.valid(issuer)?.expiresAt,
      formToken: request.formToken,
      ...outcome,
    };
    return sendPage(reply, (language) => tokensPage(page, language));
  };

  app.get(
    "/tokens",
    pageRoute({ ...USERS, card: { texts: TEXTS, section: "settings", position: 40 } }),
    async (request, reply) => show(request, reply),
  );

  app.post("/tokens", formRoute({ ...USERS, needsSession: true }, { body: New }), async (request, reply) => {
    const { name, role, collection, days } = request.body;
    const place = collection === "" ? undefined : collection;
    if (request.headers.authorization !== undefined) {
      throw new HttpProblem("role-too-low", "this form needs a login: with a token, use POST /api/v1/tokens");
    }
    if (!rolesIn(request, place).includes(role)) return show(request, reply.code(403), { refused: request.body });
    const wanted = { name, role, collection: place, days };
    const { token, expiresAt, isShortened } = await call(options, request, "token-issue", wanted);
    const isShared = role === "reader" && place !== undefined;
    const link = isShared ? `${originOf(request)}${SHARED_PATH}${token}` : undefined;
    return show(request, reply, { made: { token, link, shortenedTo: isShortened ? expiresAt : undefined } });
  });

  app.post(`/tokens/revoke${REVIEW}`, formRoute(USERS, { body: Revoked }), async (request, reply) => {
    const token = tokens.all().find(({ id }) => id === request.body.id);
    if (token === undefined) return reply.redirect("/tokens", 303);
    const effects = await previewCall(options, request, "token-revoke", { id: token.id });
    return sendReview(reply, { effects, question: "revoke", subject: token.name, back: "/tokens" });
  });

  app.post("/tokens/revoke", formRoute(USERS, { body: Revoked }), async (request, reply) => {
    const { id } = request.body;
    if (tokens.all().some((token) => token.id === id)) await call(options, request, "token-revoke", { id });
    return reply.redirect("/tokens", 303);
  });

  app.post("/logins/end", formRoute(USERS, { body: Ended }), async (request, reply) => {
    await call(options, request, "login-end", { name: request.body.name });
    return reply.redirect("/manage", 303);
  });
});
