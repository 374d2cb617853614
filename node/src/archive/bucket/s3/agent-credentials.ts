/**
 * Gets credentials from an agent such as that of EKS Pod Identity ("container credentials" in the AWS documentation).
 * The SDK's provider is not used, because it opens its own connections.
 */

import { readFile } from "node:fs/promises";
import Type from "typebox";
import type { CredentialAgent } from "../../../platform/config/env.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { parseJsonBody, readUpTo } from "../../../platform/outgoing/read-body.ts";
import { WebClient } from "../../../platform/outgoing/web-client.ts";
import { renewing } from "../renewing.ts";

interface TemporaryKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  readonly expiration: Date;
}

const REQUEST_MS = 10_000;
const RESPONSE_BYTES = 64 * 1024;

const Text = Type.String({ minLength: 1 });
const isResponse = lazyValidator(
  Type.Object({
    AccessKeyId: Text,
    SecretAccessKey: Text,
    Token: Text,
    Expiration: Type.String({ format: "date-time" }),
  }),
);

/** The returned function caches the keys. While the agent fails, it returns them until they expire. */
export function agentCredentials(agent: CredentialAgent): () => Promise<TemporaryKeys> {
  return renewing(() => requestKeys(agent));
}

async function requestKeys({ url, tokenFile, token }: CredentialAgent): Promise<TemporaryKeys> {
  const authorization = tokenFile === undefined ? token : (await readFile(tokenFile, "utf8")).trim();
  const client = new WebClient({ isNamed: () => true });
  try {
    const headers = authorization === undefined ? {} : { authorization };
    const { status, body } = await client.request("GET", url, headers, AbortSignal.timeout(REQUEST_MS));
    const bytes = await readUpTo(body, RESPONSE_BYTES);
    if (status !== 200) throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status}` });
    const response = parseJsonBody(bytes);
    if (!isResponse(response)) throw new PeerError("BAD_ANSWER", { reason: "it has no credentials" });
    const { AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, Token: sessionToken } = response;
    return { accessKeyId, secretAccessKey, sessionToken, expiration: new Date(response.Expiration) };
  } finally {
    await client.close();
  }
}
