/** Gives the store of secrets its keys, and looks after it at a primary. */
import { hkdfSync } from "node:crypto";
import type { ArchiveServices } from "../archive/archive.ts";
import { lockedSecretsMessage } from "../archive/secrets/locked-secrets.ts";
import { announceSecrets } from "../archive/secrets/secret-replication.ts";
import { SecretStore } from "../archive/secrets/secret-store.ts";
import { parseSealingKeys } from "../contract/cryptography/sealing-keys.ts";
import { AccessToken } from "../federation/identity/access-token.ts";
import { readSealingKeys } from "../federation/identity/key-files.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";

export function openSecrets(dataDir: string, identity: Pick<NodeIdentity, "keys" | "token">): SecretStore {
  return new SecretStore(dataDir, () => withTokenKey(identity.keys().sealingKeys, identity.token));
}

/** The same for the folder of a stopped node. If the folder has no keys, only the running node can read the secrets. */
export async function openStoppedSecrets(dataDir: string): Promise<SecretStore> {
  const files = dataFiles(dataDir);
  const token = new AccessToken(files.accessToken);
  await token.takeFile();
  const keys = parseSealingKeys(await readSealingKeys(files.keys));
  return new SecretStore(dataDir, () => withTokenKey(keys, token));
}

/** Earlier releases derived the key from the access token, and their operator delivers no other. */
function withTokenKey(keys: readonly Uint8Array[], { digest }: AccessToken): readonly Uint8Array[] {
  if (digest === undefined) return keys;
  return [...keys, new Uint8Array(hkdfSync("sha256", digest, "", "archive-node saved sessions", 32))];
}

interface UpkeepParts {
  readonly secrets: SecretStore;
  readonly services: Pick<ArchiveServices, "edits" | "settings">;
  readonly state: NodeState;
  readonly logger: Logger;
}

interface SecretUpkeep extends Component {
  readonly keysChanged: () => Promise<void>;
}

/** It writes to the journal, so it starts after the primary has recovered its lines from the read replicas. */
export function createSecretUpkeep({ secrets, services, state, logger }: UpkeepParts): SecretUpkeep {
  const locked = () => lockedSecretsMessage(secrets, services.settings);
  const reseal = () =>
    secrets.reseal().catch((err: unknown) => logger.warn({ err }, "could not encrypt the secrets with the new key"));
  const announce = () =>
    announceSecrets(secrets, services.edits).catch((err: unknown) =>
      logger.warn({ err }, "could not tell read replicas of changed secrets; the next change or start does"),
    );
  state.check("secrets-unreadable", locked);
  state.check("secrets-unreadable", () => secrets.damage);
  return {
    name: "secrets",
    keysChanged: reseal,
    start: async () => {
      await reseal();
      secrets.onChange(announce);
      await announce();
      const message = secrets.damage ?? locked();
      if (message !== undefined) logger.warn(message);
    },
    stop: async () => secrets.onChange(undefined),
  };
}
