/**
 * Exchanges the token of a ServiceAccount for an access token of Microsoft Entra ID:
 * <https://learn.microsoft.com/entra/identity-platform/v2-oauth2-client-creds-grant-flow>. `@azure/identity` is not
 * used, because this is one request, and that library brings many others.
 */

import { readFile } from "node:fs/promises";
import { messageOf } from "../../../contract/coded-error.ts";
import type { AzureIdentity } from "../../../platform/config/env.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { peerText } from "../../../platform/outgoing/errors.ts";
import { parseJsonBody, readUpTo } from "../../../platform/outgoing/read-body.ts";
import { WebClient } from "../../../platform/outgoing/web-client.ts";
import { BucketError } from "../errors.ts";
import { type Expiring, renewing } from "../renewing.ts";

const REQUEST_MS = 10_000;
const RESPONSE_BYTES = 64 * 1024;

interface AccessToken extends Expiring {
  readonly token: string;
}

/** Process-wide, because a bucket is opened for each poll and a token is valid for an hour or more. */
const tokens = new Map<string, () => Promise<AccessToken>>();

/**
 * The token is valid only at the endpoint's origin, so no server receives one that it could use at another.
 *
 * @throws {BucketError} `NO_IDENTITY`; the signal's reason
 */
export async function accessToken(identity: AzureIdentity, endpoint: URL, signal: AbortSignal): Promise<string> {
  const { clientId } = identity;
  if (endpoint.protocol !== "https:") {
    throw new BucketError("NO_IDENTITY", { clientId, reason: "the endpoint of the bucket must begin with https" });
  }
  const scope = `${endpoint.origin}/.default`;
  const name = JSON.stringify([identity, scope]);
  const current = tokens.get(name) ?? renewing(() => requestToken(identity, scope));
  tokens.set(name, current);
  try {
    return (await unlessAborted(current(), signal)).token;
  } catch (error) {
    signal.throwIfAborted();
    const reason = messageOf(error);
    throw new BucketError("NO_IDENTITY", { clientId, reason }, { cause: error });
  }
}

async function requestToken(identity: AzureIdentity, scope: string): Promise<AccessToken> {
  const { authority, tenantId, clientId, tokenFile } = identity;
  const form = new URLSearchParams({
    grant_type: "client_credentials",
    client_id: clientId,
    scope,
    client_assertion_type: "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
    client_assertion: (await readFile(tokenFile, "utf8")).trim(),
  });
  const client = new WebClient({ isNamed: () => true });
  try {
    const { status, body } = await client.send(
      {
        method: "POST",
        url: `${authority.replace(/\/$/, "")}/${encodeURIComponent(tenantId)}/oauth2/v2.0/token`,
        headers: { "content-type": "application/x-www-form-urlencoded" },
        body: Buffer.from(form.toString()),
      },
      AbortSignal.timeout(REQUEST_MS),
    );
    return tokenOf(status, parseJsonBody(await readUpTo(body, RESPONSE_BYTES)));
  } finally {
    await client.close();
  }
}

function tokenOf(status: number, response: unknown): AccessToken {
  const fields = (response ?? {}) as Readonly<Record<string, unknown>>;
  const { access_token: token, expires_in: seconds, error_description: description } = fields;
  if (status === 200 && typeof token === "string" && Number(seconds) > 0) {
    return { token, expiration: new Date(Date.now() + Number(seconds) * 1_000) };
  }
  // What follows the description changes with each request.
  const reason = typeof description === "string" ? description.split(/\s*Trace ID:|\r|\n/, 1)[0] : undefined;
  throw new Error(peerText(reason ?? `HTTP ${status} without a token`));
}
