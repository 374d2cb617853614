/** What a primary and a read replica have in common as processes. */
import { createHmac } from "node:crypto";
import type { ArchiveServices } from "../archive/archive.ts";
import type { Settings } from "../archive/settings/settings.ts";
import { rulesInEffect } from "../contract/settings/roles.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { RunningWork } from "../platform/lifecycle/running-work.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { LedgerOffer } from "../search/opensearch/handover/ledger-offer.ts";
import { Logins } from "../web/login/logins.ts";
import type { OpenIdConfig, OpenIdLogin } from "../web/login/openid-login.ts";

export interface Node {
  /** In startup order. */
  readonly components: readonly Component[];
  readonly identity: NodeIdentity;
  readonly settings: Settings;
  readonly state: NodeState;
  /** Aborts when the node must be stopped immediately, without waiting for uploads, and recreated. */
  readonly outdated: AbortSignal;
  /** `host:port` of the federation listener once it runs. */
  readonly boundTo: () => string;
  /** `host:port` of the web listener, if it is open. */
  readonly webAt: () => string | undefined;
  /** Only on a read replica with OpenSearch. */
  readonly ledger?: Pick<LedgerOffer, "isWanted"> | undefined;
  readonly work: RunningWork;
  readonly logins: Logins;
}

/** Returns a function that reports each change of the access token. @returns takes the reason why no token is accepted */
export function tokenReporter(state: NodeState, logger: Logger): (problem: string | undefined) => void {
  const note = state.reporter("token-unusable");
  return (trouble) => {
    note(trouble);
    if (trouble === undefined) logger.info("access token reloaded; the previous one is no longer accepted");
    else logger.warn({ trouble }, "no access token is accepted");
  };
}

/** Converts a listen address into one that a local user can open. @param address - `host:port` */
export function displayAddress(address: string): string {
  return address.replace(/^(127\.0\.0\.1|\[::1\]|0\.0\.0\.0|\[::\])(?=:)/, "localhost");
}

/**
 * Browser logins. All pods of an archive have the same service key and access token, so each accepts the sessions of
 * the others.
 */
export async function createLogins(
  { token, keys }: NodeIdentity,
  { edits, settings }: Pick<ArchiveServices, "edits" | "settings">,
  provider: OpenIdConfig | undefined,
): Promise<{ readonly logins: Logins; readonly openId: OpenIdLogin | undefined }> {
  const roleRules = () => rulesInEffect(settings.entries("roles"), provider?.issuer);
  const logins = new Logins({
    secret: () => token.digest && createHmac("sha256", serviceKeyBytes(keys())).update(token.digest).digest(),
    isAccessToken: (offered) => token.matches(offered),
    edits,
    roleRules: provider && roleRules,
    issuer: provider?.issuer,
    now: () => Date.now(),
  });
  // The client library is loaded only if a provider is configured.
  const openId = provider && new (await import("../web/login/openid-login.ts")).OpenIdLogin(provider, roleRules);
  return { logins, openId };
}

function serviceKeyBytes({ serviceKey }: ReturnType<NodeIdentity["keys"]>): Buffer {
  return serviceKey.export({ type: "pkcs8", format: "der" });
}
