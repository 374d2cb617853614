/**
 * OpenID Connect logins: redirects users to the configured provider, and maps their groups to roles. The state of a
 * pending login is in a sealed cookie, so any pod of the archive can finish a login that another one began.
 */

import { join } from "node:path";
import * as client from "openid-client";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { RoleRule } from "../../contract/settings/roles.ts";
import { readSavedFile } from "../../platform/files/saved-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { configuredSites, headersOf, WebClient } from "../../platform/outgoing/web-client.ts";
import { clientAuthentications, isClientRejection } from "./client-authentication.ts";
import { type Claims, decideRoles, hasGroupsClaim, type RoleDecision } from "./group-roles.ts";
import type { PendingLogin } from "./person.ts";

export type OpenIdConfig = Omit<NonNullable<NodeConfig["login"]>, "roles">;

/** The account that a provider has authenticated. */
export interface Account extends RoleDecision {
  readonly name: string;
  readonly identity: string;
  readonly idToken: string;
}

/** Where the browser goes, and what is needed when it returns. */
interface Authorization {
  readonly url: string;
  readonly pending: PendingLogin;
}

/** Responses of a provider are only a few kilobytes. */
const MAX_RESPONSE_BYTES = 1024 ** 2;
const DEFAULT_SCOPE = "openid profile email";
const MAX_NAME_CHARS = 100;

export class OpenIdLogin implements Component {
  readonly name = "OpenID provider";
  readonly #config: OpenIdConfig;
  readonly #roleRules: () => readonly RoleRule[];
  readonly #web: WebClient;
  #authorities: string | undefined;
  #provider: Promise<client.Configuration> | undefined;

  constructor(config: OpenIdConfig, roleRules: () => readonly RoleRule[]) {
    this.#roleRules = roleRules;
    this.#config = config;
    const named = new Set(configuredSites(new URL(config.issuer)));
    this.#web = new WebClient({
      isNamed: (site) => named.has(site),
      ca: () => this.#authorities,
    });
  }

  /** Label of the login button. */
  get label(): string {
    return this.#config.label ?? new URL(this.#config.issuer).hostname;
  }

  get issuer(): string {
    return this.#config.issuer;
  }

  /**
   * @param callbackUrl - where the provider sends the browser back to
   * @returns the URL to redirect the browser to
   * @throws {Error} the provider is unreachable, or is not an OpenID provider
   */
  begin(callbackUrl: string, next: string): Promise<Authorization> {
    return this.#authorize(next, { redirect_uri: callbackUrl, scope: this.#config.scope ?? DEFAULT_SCOPE });
  }

  /**
   * Asks for a new ID token of whoever is logged in at the provider, without showing a page there. Most providers put
   * no groups in a token of this scope.
   */
  beginRenewal(callbackUrl: string): Promise<Authorization> {
    return this.#authorize("", { redirect_uri: callbackUrl, scope: "openid", prompt: "none" });
  }

  /** @throws {Error} as {@link finish}; also if nobody is logged in at the provider */
  async renewedIdToken(url: URL, pending: PendingLogin): Promise<string | undefined> {
    const provider = await this.#configuration();
    return (await this.#redeemCode(provider.serverMetadata(), url, pending)).id_token;
  }

  async #authorize(next: string, parameters: Readonly<Record<string, string>>): Promise<Authorization> {
    const provider = await this.#configuration();
    const pending = {
      state: client.randomState(),
      nonce: client.randomNonce(),
      verifier: client.randomPKCECodeVerifier(),
      next,
    };
    const url = client.buildAuthorizationUrl(provider, {
      ...parameters,
      state: pending.state,
      nonce: pending.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(pending.verifier),
      code_challenge_method: "S256",
    });
    return { url: url.href, pending };
  }

  /**
   * @param url - the callback URL to which the provider redirected the browser
   * @throws {Error} the provider refused, or the response is not for this login
   */
  async finish(url: URL, pending: PendingLogin): Promise<Account> {
    const provider = await this.#configuration();
    const tokens = await this.#redeemCode(provider.serverMetadata(), url, pending);
    const claims = tokens.claims();
    if (claims === undefined || tokens.id_token === undefined) throw new Error("the provider sent no ID token");
    const all: Claims = { ...claims, ...(await this.#userInfo(provider, tokens.access_token, claims)) };
    return {
      name: nameIn(all, claims.sub),
      identity: `${claims.iss} ${claims.sub}`,
      idToken: tokens.id_token,
      ...decideRoles(all, { roles: this.#roleRules(), groupsClaim: this.#config.groupsClaim }),
    };
  }

  /**
   * Providers that keep ID tokens small return groups only from the UserInfo endpoint. That of AD FS answers 401 to an
   * access token for any other resource, which does not matter if the ID token has the groups.
   */
  async #userInfo(provider: client.Configuration, accessToken: string, verified: client.IDToken): Promise<Claims> {
    if (provider.serverMetadata().userinfo_endpoint === undefined) return {};
    try {
      return await client.fetchUserInfo(provider, accessToken, verified.sub);
    } catch (cause) {
      if (statusOf(cause) !== 401) throw cause;
      if (hasGroupsClaim(verified, this.#config.groupsClaim)) return {};
      const advice = "make the provider add it to the ID token, or correct groupsClaim";
      throw new Error(`UserInfo answered 401, and the ID token lacks the groups claim: ${advice}`, { cause });
    }
  }

  /**
   * @param idToken - of the login; Okta refuses a logout without it
   * @returns the URL that ends the login at the provider; `undefined` if the provider has none
   */
  async logoutUrl(origin: string, idToken: string | undefined): Promise<string | undefined> {
    const provider = await this.#configuration();
    if (provider.serverMetadata().end_session_endpoint === undefined) return undefined;
    const hint = idToken === undefined ? {} : { id_token_hint: idToken };
    return client.buildEndSessionUrl(provider, { post_logout_redirect_uri: `${origin}/`, ...hint }).href;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    await this.#web.close();
  }

  /** Discovery runs at the first login and again after a failure, so that the archive starts without the provider. */
  #configuration(): Promise<client.Configuration> {
    this.#provider ??= this.#discover().catch((error: unknown) => {
      this.#provider = undefined;
      throw error;
    });
    return this.#provider;
  }

  async #discover(): Promise<client.Configuration> {
    const { issuer, clientId } = this.#config;
    this.#authorities = await this.#readCredential("ca.crt");
    return client.discovery(new URL(issuer), clientId, undefined, client.None(), {
      [client.customFetch]: (...args) => this.#fetch(...args),
      execute: this.#isLocal ? [client.allowInsecureRequests] : [],
    });
  }

  /** The secret is read each time, because providers let secrets expire. */
  async #redeemCode(metadata: client.ServerMetadata, url: URL, { state, nonce, verifier }: PendingLogin) {
    const secret = (await this.#readCredential("client-secret"))?.trim();
    const redeemWith = (authentication: client.ClientAuth) => {
      const provider = new client.Configuration(metadata, this.#config.clientId, secret, authentication);
      provider[client.customFetch] = (...args) => this.#fetch(...args);
      if (this.#isLocal) client.allowInsecureRequests(provider);
      const checks = { pkceCodeVerifier: verifier, expectedState: state, expectedNonce: nonce, idTokenExpected: true };
      return client.authorizationCodeGrant(provider, url, checks);
    };
    const [first, second] = clientAuthentications(secret, metadata.token_endpoint_auth_methods_supported);
    try {
      return await redeemWith(first);
    } catch (error) {
      if (second === undefined || !isClientRejection(error)) throw error;
      return redeemWith(second);
    }
  }

  get #isLocal(): boolean {
    return this.#config.issuer.startsWith("http:");
  }

  async #readCredential(name: string): Promise<string | undefined> {
    const { credentials } = this.#config;
    if (credentials === undefined) return undefined;
    return readSavedFile(join(credentials, name)).catch(() => undefined);
  }

  async #fetch(url: string, { method, headers, body, signal }: client.CustomFetchOptions): Promise<Response> {
    const response = await this.#web.send(
      {
        method: method as "GET" | "POST",
        url,
        headers,
        // The library sends forms only.
        ...(body instanceof URLSearchParams ? { body: Buffer.from(body.toString()) } : {}),
      },
      signal ?? new AbortController().signal,
    );
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of response.body as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > MAX_RESPONSE_BYTES) throw new Error(`${url} sent more than ${MAX_RESPONSE_BYTES} bytes`);
      chunks.push(chunk);
    }
    const { status } = response;
    const isEmpty = status === 204 || status === 304;
    return new Response(isEmpty ? null : Buffer.concat(chunks), {
      status,
      headers: headersOf(response).map(([name, value]) => [name, value]),
    });
  }
}

/** The library's error depends on whether the response has `WWW-Authenticate`. */
function statusOf(error: unknown): number | undefined {
  if (error instanceof client.WWWAuthenticateChallengeError) return error.status;
  return error instanceof client.ClientError && error.cause instanceof Response ? error.cause.status : undefined;
}

/** For the audit log. Some providers let users choose it. */
function nameIn(claims: Claims, subject: string): string {
  const names = [claims["preferred_username"], claims["email"], claims["name"]];
  const name = names.find((one): one is string => typeof one === "string" && one.trim() !== "");
  return (name ?? subject).trim().slice(0, MAX_NAME_CHARS);
}
