/**
 * OpenID Connect logins: redirects users to the configured provider, and maps their groups to roles. The state of a
 * pending login is in a sealed cookie, so any pod of the archive can finish a login that another one began.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as client from "openid-client";
import { type Grants, ROLES, type Role } from "../../archive/caller.ts";
import type { NodeConfig } from "../../contract/config-schema.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { configuredSites, headersOf, WebClient } from "../../platform/outgoing/web-client.ts";
import type { PendingLogin, Person } from "./person.ts";

export type OpenIdConfig = NonNullable<NodeConfig["login"]>;

/** Responses of a provider are only a few kilobytes. */
const MAX_RESPONSE_BYTES = 1024 ** 2;
const DEFAULT_SCOPE = "openid profile email";
const DEFAULT_GROUPS = "groups";
const MAX_NAME_CHARS = 100;

export class OpenIdLogin implements Component {
  readonly name = "OpenID provider";
  readonly #config: OpenIdConfig;
  readonly #web: WebClient;
  #authorities: string | undefined;
  #provider: Promise<client.Configuration> | undefined;

  constructor(config: OpenIdConfig) {
    this.#config = config;
    const named = new Set(configuredSites(new URL(config.issuer)));
    this.#web = new WebClient({
      isNamed: (site) => named.has(site),
      checksCertificates: true,
      ca: () => this.#authorities,
    });
  }

  /** Label of the login button. */
  get label(): string {
    return this.#config.label ?? new URL(this.#config.issuer).hostname;
  }

  /**
   * @param callbackUrl - where the provider sends the browser back to
   * @returns the URL to redirect the browser to
   * @throws {Error} the provider is unreachable, or is not an OpenID provider
   */
  async begin(callbackUrl: string, next: string): Promise<{ readonly url: string; readonly pending: PendingLogin }> {
    const provider = await this.#configuration();
    const pending = {
      state: client.randomState(),
      nonce: client.randomNonce(),
      verifier: client.randomPKCECodeVerifier(),
      next,
    };
    const url = client.buildAuthorizationUrl(provider, {
      redirect_uri: callbackUrl,
      scope: this.#config.scope ?? DEFAULT_SCOPE,
      state: pending.state,
      nonce: pending.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(pending.verifier),
      code_challenge_method: "S256",
    });
    return { url: url.href, pending };
  }

  /**
   * @param url - the callback URL to which the provider redirected the browser
   * @returns `undefined` when none of the person's groups has a role here
   * @throws {Error} the provider refused, or the response is not for this login
   */
  async finish(url: URL, { state, nonce, verifier }: PendingLogin): Promise<Person | undefined> {
    const provider = await this.#configuration();
    const tokens = await client.authorizationCodeGrant(provider, url, {
      pkceCodeVerifier: verifier,
      expectedState: state,
      expectedNonce: nonce,
      idTokenExpected: true,
    });
    const claims = tokens.claims();
    if (claims === undefined) throw new Error("the provider sent no ID token");
    const hasUserInfo = provider.serverMetadata().userinfo_endpoint !== undefined;
    // Providers that keep ID tokens small return groups only from the UserInfo endpoint.
    const userInfo = hasUserInfo ? await client.fetchUserInfo(provider, tokens.access_token, claims.sub) : {};
    const all: Readonly<Record<string, unknown>> = { ...claims, ...userInfo };
    const grants = grantsOfGroups(groupsIn(all[this.#config.groupsClaim ?? DEFAULT_GROUPS]), this.#config.roles);
    const identity = `${claims.iss} ${claims.sub}`;
    return grants && { name: nameIn(all, claims.sub), identity, grants, hasAccount: true };
  }

  /** The provider's logout URL, which also ends the login there; `undefined` if the provider has none. */
  async logoutUrl(origin: string): Promise<string | undefined> {
    const provider = await this.#configuration();
    if (provider.serverMetadata().end_session_endpoint === undefined) return undefined;
    return client.buildEndSessionUrl(provider, { post_logout_redirect_uri: `${origin}/` }).href;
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
    const { issuer, clientId, credentials } = this.#config;
    const read = async (name: string) => {
      if (credentials === undefined) return undefined;
      return readFile(join(credentials, name), "utf8").catch(() => undefined);
    };
    this.#authorities = await read("ca.crt");
    const secret = (await read("client-secret"))?.trim();
    const isLocal = issuer.startsWith("http:");
    return client.discovery(
      new URL(issuer),
      clientId,
      secret,
      secret === undefined ? client.None() : client.ClientSecretBasic(secret),
      {
        [client.customFetch]: (...args) => this.#fetch(...args),
        execute: isLocal ? [client.allowInsecureRequests] : [],
      },
    );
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

/** Providers send a single group as a string. */
function groupsIn(value: unknown): readonly string[] {
  const groups: readonly unknown[] = Array.isArray(value) ? value : [value];
  return groups.filter((group) => typeof group === "string");
}

/** The highest role that any group gives, in the archive and in each collection. */
export function grantsOfGroups(groups: readonly string[], rules: OpenIdConfig["roles"]): Grants | undefined {
  const matching = rules.filter(({ group }) => group === undefined || groups.includes(group));
  if (matching.length === 0) return undefined;
  let archive: Role | undefined;
  const collections = new Map<string, Role>();
  for (const { role, collection } of matching) {
    if (collection === undefined) archive = higher(archive, role);
    else collections.set(collection, higher(collections.get(collection), role));
  }
  return { archive, collections: Object.fromEntries(collections) };
}

function higher(one: Role | undefined, other: Role): Role {
  return one !== undefined && ROLES.indexOf(one) > ROLES.indexOf(other) ? one : other;
}

/** For the audit log. Some providers let users choose it. */
function nameIn(claims: Readonly<Record<string, unknown>>, subject: string): string {
  const names = [claims["preferred_username"], claims["email"], claims["name"]];
  const name = names.find((one): one is string => typeof one === "string" && one.trim() !== "");
  return (name ?? subject).trim().slice(0, MAX_NAME_CHARS);
}
