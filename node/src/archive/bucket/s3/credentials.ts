/**
 * The credentials that sign S3 requests. Files are read for each request, so
 * that changes need no restart and temporary credentials can be replaced without interruption.
 */

import type { S3ClientConfig } from "@aws-sdk/client-s3";
import { messageOf } from "../../../contract/coded-error.ts";
import { KEY_NAMES, type KeyNames, keyName } from "../../../contract/config/s3-key-names.ts";
import { credentialAgent, type WebIdentity, webIdentity } from "../../../platform/config/env.ts";
import type { BucketSettings } from "../bucket-service.ts";
import { BucketError } from "../errors.ts";
import { optionalSetting, setting } from "../secret-files.ts";
import { ServiceConnections } from "../service-connections.ts";
import { agentCredentials } from "./agent-credentials.ts";
import { requestHandler } from "./request-handler.ts";

type CredentialProvider = Extract<S3ClientConfig["credentials"], (...args: never) => unknown>;

/**
 * The folder has the files `access-key-id` and `secret-access-key`, and maybe `session-token`, or the same under the names
 * of AWS. Without keys there, or without a folder, the role from the environment is used.
 *
 * @returns `undefined` if requests are not signed
 */
export function s3Credentials({
  credentials: folder,
  region,
  usesRole = true,
}: Pick<BucketSettings, "credentials" | "region" | "usesRole">): CredentialProvider | undefined {
  const role = usesRole ? roleOf({ folder, region }) : undefined;
  if (folder === undefined && role === undefined) return undefined;
  const credentials = async () => {
    const keys = folder === undefined ? undefined : await keysIn(folder);
    if (keys !== undefined) return keys;
    if (role === undefined) throw new BucketError("NO_SETTING", { name: "access-key-id" });
    return role.credentials();
  };
  return Object.assign(credentials, {
    // Otherwise the SDK would cache the first credentials.
    memoized: true,
    // Called when the service says that they have expired. The SDK then repeats the request with new ones.
    invalidate: () => role?.forget(),
  });
}

export const DEFAULT_REGION = "us-east-1";

interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/**
 * @returns `undefined` when the folder has none
 * @throws {BucketError} `NO_SETTING` when it has only one of the two keys
 */
async function keysIn(folder: string): Promise<Keys | undefined> {
  for (const names of KEY_NAMES) {
    const keys = await keysNamed(names, folder);
    if (keys !== undefined) return keys;
  }
  return undefined;
}

async function keysNamed(names: KeyNames, folder: string): Promise<Keys | undefined> {
  const readId = () => optionalSetting(folder, keyName("access-key-id", names));
  for (;;) {
    const accessKeyId = await readId();
    if (accessKeyId === undefined) return undefined;
    const secretAccessKey = await setting(folder, keyName("secret-access-key", names));
    const sessionToken = await optionalSetting(folder, keyName("session-token", names));
    // The files of a Secret change together, maybe between two of these lines.
    if ((await readId()) !== accessKeyId) continue;
    return { accessKeyId, secretAccessKey, ...(sessionToken === undefined ? {} : { sessionToken }) };
  }
}

interface RoleUse {
  readonly folder: string | undefined;
  /** Where to request credentials; absent: in the region that the environment names. */
  readonly region: string | undefined;
}

type KeyProvider = () => Promise<Keys>;

interface Role {
  /** @throws {BucketError} `NO_ROLE`, `NO_AGENT_CREDENTIALS` */
  readonly credentials: KeyProvider;
  /** Makes the next call request new credentials. */
  readonly forget: () => void;
}

/** Process-wide, because a bucket is opened for each poll and role credentials are valid for an hour. */
const providers = new Map<string, KeyProvider>();

/**
 * Web identity comes first, as in the AWS SDKs.
 *
 * @returns `undefined` when the environment gives this process no role
 */
function roleOf(use: RoleUse): Role | undefined {
  const identity = webIdentity();
  if (identity !== undefined) {
    return cachedRole(
      JSON.stringify([identity, use.folder, use.region]),
      () => webIdentityProvider(identity, use),
      (reason, cause) => new BucketError("NO_ROLE", { role: identity.roleArn, reason }, { cause }),
    );
  }
  const agent = credentialAgent();
  if (agent === undefined) return undefined;
  return cachedRole(
    JSON.stringify(agent),
    async () => agentCredentials(agent),
    (reason, cause) => new BucketError("NO_AGENT_CREDENTIALS", { agent: agent.url, reason }, { cause }),
  );
}

async function webIdentityProvider(identity: WebIdentity, { region, folder }: RoleUse): Promise<KeyProvider> {
  const { fromTokenFile } = await import("@aws-sdk/credential-provider-web-identity");
  const clientConfig = {
    requestHandler: requestHandler(new ServiceConnections({ credentials: folder })),
    region: region ?? identity.region ?? DEFAULT_REGION,
  };
  // Reads the token whenever it renews the credentials, which is before they expire.
  return fromTokenFile({ roleArn: identity.roleArn, webIdentityTokenFile: identity.tokenFile, clientConfig });
}

function cachedRole(
  name: string,
  createProvider: () => Promise<KeyProvider>,
  failure: (reason: string, cause: unknown) => BucketError,
): Role {
  return {
    credentials: async () => {
      try {
        const credentials = providers.get(name) ?? (await createProvider());
        providers.set(name, credentials);
        return await credentials();
      } catch (error) {
        throw failure(messageOf(error), error);
      }
    },
    forget: () => void providers.delete(name),
  };
}
