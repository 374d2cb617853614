/**
 * `/login`: with a token, with the link that `archive-node serve` prints, or with an account of the provider that the configuration names.
 * `/logout` ends the session.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { originOf } from "../../../web/links.ts";
import type { Logins } from "../../../web/login/logins.ts";
import type { Account, OpenIdLogin } from "../../../web/login/openid-login.ts";
import type { Person } from "../../../web/login/person.ts";
import { deletionCookies, isConfidential } from "../../../web/login/session-cookie.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { checkFormOrigin } from "../../../web/requests/forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { isLocalHost } from "../../../web/requests/site-request.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { SHARED_PATH } from "../tokens/pages.ts";
import { AccountLogout } from "./account-logout.ts";
import { ACCOUNT_LOGOUT_PATH, type LoginError, loggedOutPage, loginPage } from "./pages.ts";
import { describeFailure } from "./provider-failure.ts";

const CALLBACK_PATH = "/login/callback";
/** Attempts from one address. */
const ATTEMPTS_PER_MINUTE = 20;
const Query = Type.Object({ code: Type.Optional(Type.String()), next: Type.String({ default: "" }) });
const Form = Type.Object({
  token: Type.String(),
  name: Type.String({ default: "", maxLength: 100 }),
  next: Type.String({ default: "" }),
});

export interface LoginRoutesOptions {
  readonly logins: Logins;
  readonly logger: Logger;
  /** Absent: people log in with access tokens only. */
  readonly openId?: OpenIdLogin | undefined;
}

export const loginRoutes: FastifyPluginAsyncTypebox<LoginRoutesOptions> = async (app, options) => {
  const { logins, openId, logger } = options;
  const provider = openId?.label;
  const refuse = (request: FastifyRequest, reply: FastifyReply, next: string, refusal: LoginError) =>
    sendPage(reply.code(403), (language) =>
      loginPage(
        { next, refusal, isExposed: !isConfidential(request), provider, publicUrl: request.publicUrl },
        language,
      ),
    );
  const enter = (request: FastifyRequest, reply: FastifyReply, person: Person, next: string, idToken?: string) => {
    const cookie = logins.begin(request, person);
    if (cookie === undefined) {
      return refuse(request, reply, next, "tokens-disabled");
    }
    if (idToken !== undefined) {
      const hint = logins.logoutHints.save(request, idToken, cookie.length);
      reply.header("set-cookie", hint ?? logins.logoutHints.clear(request));
    }
    return reply.header("set-cookie", cookie).header("cache-control", "no-store").redirect(ownPath(next), 303);
  };

  app.get("/login", pageRoute(PUBLIC, { querystring: Query }), async (request, reply) => {
    const { code, next } = request.query;
    const isExposed = !isConfidential(request);
    // A code that may have crossed a network unencrypted is consumed too. One that a link preview has opened is not.
    const isValid = code !== undefined && !(isExposed && isFromThisMachine(request)) && logins.useCode(code);
    if (code === undefined || isExposed)
      return sendPage(reply, (language) =>
        loginPage({ next, isExposed, provider, publicUrl: request.publicUrl }, language),
      );
    if (isValid) return enter(request, reply, { name: "" }, next);
    return refuse(request, reply, next, "link-used");
  });

  /** A shared link, whose token can only read one collection. */
  app.get(
    // The other paths belong to a collection with the name `shared`.
    `${SHARED_PATH}:token(^archivenode_.*)`,
    pageRoute(PUBLIC, { params: Type.Object({ token: Type.String() }) }),
    async (request, reply) => {
      if (!isConfidential(request))
        return sendPage(reply, (language) => loginPage({ next: "", isExposed: true }, language));
      const person = logins.personWith(request.params.token, "");
      const collection = person && sharedBy(person);
      if (person === undefined || collection === undefined) return refuse(request, reply, "", "link-invalid");
      const next = `/${collection}/`;
      const session = logins.sessionOf(request);
      // Otherwise opening the link would replace the user's own login.
      const canRead = session !== undefined && hasRole({ kind: "token", grants: session.grants }, "reader", collection);
      return canRead ? reply.redirect(next, 303) : enter(request, reply, person, next);
    },
  );

  app.post(
    "/login",
    formRoute(
      {
        // Each member of the archive handles logins itself.
        ...PUBLIC,
        form: "login",
        // Runs after the origin check; otherwise other websites could use up their visitors' attempts.
        rateLimit: { hook: "preHandler", max: ATTEMPTS_PER_MINUTE, timeWindow: 60_000, allowList: () => false },
      },
      { body: Form },
    ),
    async (request, reply) => {
      const { token, name, next } = request.body;
      if (!isConfidential(request))
        return sendPage(reply, (language) => loginPage({ next, isExposed: true }, language));
      const person = logins.personWith(token.trim(), name.trim());
      if (person !== undefined) return enter(request, reply, person, next);
      return refuse(request, reply, next, "token-invalid");
    },
  );

  /** Only the primary can revoke a session. Without it, the cookie is still deleted, which protects a shared computer. */
  const logOutLocally = (request: FastifyRequest, reply: FastifyReply) => {
    checkFormOrigin(request);
    const hasAccount = logins.sessionOf(request)?.hasAccount === true;
    reply.header("set-cookie", deletionCookies(request, "session"));
    return sendPage(reply, (language) =>
      loggedOutPage({ isRevoked: false, provider: hasAccount ? provider : undefined }, language),
    );
  };

  app.post(
    "/logout",
    formRoute({ role: "anyone", runsOn: "primary", withoutPrimary: logOutLocally }),
    async (request, reply) => {
      const session = logins.sessionOf(request);
      reply.header("set-cookie", await logins.end(request));
      return reply.redirect(session?.hasAccount === true && openId !== undefined ? "/logout" : "/", 303);
    },
  );

  if (openId === undefined) return;

  const orShowError = async (
    request: FastifyRequest,
    reply: FastifyReply,
    next: string,
    respond: () => Promise<FastifyReply>,
  ): Promise<FastifyReply> => {
    try {
      return await respond();
    } catch (error) {
      const fields = { reason: describeFailure(error), redirectUri: callbackUrlOf(request) };
      logger.warn(fields, "a login with the OpenID provider failed");
      return refuse(request, reply, next, "provider-failed");
    }
  };

  app.get("/logout", pageRoute(PUBLIC), async (request, reply) => {
    // Opening this page ends no session. The button for that is on the other one.
    if (logins.sessionOf(request) !== undefined) return reply.redirect("/manage", 303);
    return sendPage(reply, (language) => loggedOutPage({ isRevoked: true, provider }, language));
  });
  const logout = new AccountLogout(logins, openId, logger);
  app.get(ACCOUNT_LOGOUT_PATH, pageRoute(PUBLIC), (request, reply) =>
    logout.begin(request, reply, callbackUrlOf(request)),
  );

  const StartQuery = Type.Object({ next: Type.String({ default: "" }) });
  app.get("/login/openid", pageRoute(PUBLIC, { querystring: StartQuery }), async (request, reply) => {
    const { next } = request.query;
    if (!isConfidential(request)) return sendPage(reply, (language) => loginPage({ next, isExposed: true }, language));
    return orShowError(request, reply, next, async () => {
      const { url, pending } = await openId.begin(callbackUrlOf(request), next);
      const cookie = logins.savePending(request, pending);
      if (cookie === undefined) return refuse(request, reply, next, "tokens-disabled");
      return reply.header("set-cookie", cookie).header("cache-control", "no-store").redirect(url, 303);
    });
  });

  const CallbackQuery = Type.Object({ state: Type.String({ default: "" }) });
  app.get(CALLBACK_PATH, pageRoute(PUBLIC, { querystring: CallbackQuery }), async (request, reply) => {
    const pendingLogout = logins.pendingLogin(request, request.query.state, "logouts");
    if (pendingLogout !== undefined) return logout.finish(request, reply, pendingLogout);
    const pending = logins.pendingLogin(request, request.query.state);
    if (pending === undefined) return refuse(request, reply, "", "login-expired");
    reply.header("set-cookie", logins.clearPending(request));
    return orShowError(request, reply, pending.next, async () => {
      const account = await openId.finish(new URL(originOf(request) + request.originalUrl), pending);
      logMissingRoles(logger, account);
      const { name, identity, grants, groupIds, idToken, hasTooManyGroups } = account;
      if (grants === undefined) {
        return refuse(request, reply, pending.next, hasTooManyGroups ? "too-many-groups" : "no-role");
      }
      return enter(request, reply, { name, identity, grants, groupIds, hasAccount: true }, pending.next, idToken);
    });
  });
};

/** Not enough for a login, because a proxy on this machine may hide all signs of itself. */
function isFromThisMachine({ socket, headers, publicUrl }: FastifyRequest): boolean {
  const isForwarded = Object.keys(headers).some((name) => /^(?:forwarded|via|x-real-ip|x-forwarded-.*)$/.test(name));
  const isLoopback = /^(?:(?:::ffff:)?127\.|::1$)/.test(socket.remoteAddress ?? "");
  const isLocal = isLocalHost(headers.host) && (publicUrl === undefined || isLocalHost(new URL(publicUrl).host));
  return isLoopback && isLocal && !isForwarded;
}

function callbackUrlOf(request: FastifyRequest): string {
  return `${originOf(request)}${CALLBACK_PATH}`;
}

function logMissingRoles(logger: Logger, { name, identity, grants, hasTooManyGroups, explanation }: Account): void {
  const fields = { user: name, identity, ...explanation };
  if (grants === undefined) logger.warn(fields, "a login got no role");
  else if (hasTooManyGroups) logger.warn(fields, "a login got only the roles that need no group");
}

/** @returns the collection, if the token grants nothing but read access to it */
function sharedBy({ grants }: Person): string | undefined {
  const [first, ...others] = Object.entries(grants?.collections ?? {});
  const isShared = grants?.archive === undefined && others.length === 0 && first?.[1] === "reader";
  return isShared ? first[0] : undefined;
}

/** Never another website, regardless of the login link. */
function ownPath(next: string): string {
  const base = "http://archive.invalid";
  const url = next.startsWith("/") ? URL.parse(next, base) : null;
  // `/.//example.org` has become `//example.org`, which is another host.
  if (url?.origin !== base || url.pathname.startsWith("//")) return "/manage";
  return url.pathname + url.search;
}
