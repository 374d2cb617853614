/**
 * Ends a login at the OpenID provider, which may require an ID token for that. If the browser has none, because it was
 * too large for a cookie, the provider is asked for a new one.
 */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Logger } from "../../../platform/observability/logging.ts";
import { originOf } from "../../../web/links.ts";
import type { Logins } from "../../../web/login/logins.ts";
import { HEADER_BYTES, isFromOtherWebsite } from "../../../web/login/logout-hints.ts";
import type { OpenIdLogin } from "../../../web/login/openid-login.ts";
import type { PendingLogin } from "../../../web/login/person.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { continueLogoutPage, stillLoggedInPage } from "./pages.ts";
import { describeFailure } from "./provider-failure.ts";

export class AccountLogout {
  readonly #logins: Logins;
  readonly #openId: OpenIdLogin;
  readonly #logger: Logger;

  constructor(logins: Logins, openId: OpenIdLogin, logger: Logger) {
    this.#logins = logins;
    this.#openId = openId;
    this.#logger = logger;
  }

  /** @param callbackUrl - where the provider sends the browser with a new ID token */
  async begin(request: FastifyRequest, reply: FastifyReply, callbackUrl: string): Promise<FastifyReply> {
    const idToken = this.#logins.logoutHints.idTokenOf(request);
    const url = await this.#orLog(this.#openId.logoutUrl(originOf(request), idToken));
    if (url === undefined) return this.#giveUp(reply, undefined);
    if (idToken !== undefined) reply.header("set-cookie", this.#logins.logoutHints.clear(request));
    if (idToken !== undefined || isFromOtherWebsite(request)) return this.#leave(reply, url);
    const renewal = await this.#openId.beginRenewal(callbackUrl);
    const cookie = this.#logins.savePending(request, renewal.pending, "logouts");
    if (cookie === undefined) return this.#giveUp(reply, url);
    return reply.header("set-cookie", cookie).header("cache-control", "no-store").redirect(renewal.url, 303);
  }

  /** A provider that gives no token may still have a session, for example if it wants the password again. */
  async finish(request: FastifyRequest, reply: FastifyReply, pending: PendingLogin): Promise<FastifyReply> {
    const origin = originOf(request);
    reply.header("set-cookie", this.#logins.clearPending(request));
    const idToken = await this.#orLog(this.#openId.renewedIdToken(new URL(origin + request.originalUrl), pending));
    const url = await this.#orLog(this.#openId.logoutUrl(origin, idToken));
    return idToken === undefined || url === undefined ? this.#giveUp(reply, url) : this.#leave(reply, url);
  }

  #leave(reply: FastifyReply, url: string): FastifyReply {
    if (url.length <= HEADER_BYTES) return reply.header("cache-control", "no-store").redirect(url, 303);
    return sendPage(reply, (language) => continueLogoutPage(this.#openId.label, url, language));
  }

  #giveUp(reply: FastifyReply, url: string | undefined): FastifyReply {
    return sendPage(reply, (language) => stillLoggedInPage(this.#openId.label, url, language));
  }

  #orLog(step: Promise<string | undefined>): Promise<string | undefined> {
    return step.catch((error: unknown) => {
      this.#logger.warn({ reason: describeFailure(error) }, "a logout at the OpenID provider failed");
      return undefined;
    });
  }
}
