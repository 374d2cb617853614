/**
 * `kubectl archive identity create|export|import`: creates the Secret of an identity, or moves the identity between that Secret
 * and the encrypted file of `archive-node identity`. The identity key is never on disk or in an argument without encryption.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { open, readFile } from "node:fs/promises";
import { ANNOTATIONS, type ArchiveNode, type ArchiveNodeSpec } from "@archivestream/crds";
import {
  decodeLeniently,
  decryptIdentity,
  type ExportedIdentity,
  encryptIdentity,
  KEY_FILES,
  KeyExportError,
  messageOf,
  nodeIdOf,
  type SignedMove,
} from "@archivestream/node/contract";
import { type Cluster, type KubeObject, UserError } from "./cluster.ts";
import { readPassphrase } from "./passphrase.ts";

const KEYS = {
  key: "identity.key",
  recoveryKey: "recovery.pub",
  moves: KEY_FILES.succession,
  sealingKeys: KEY_FILES.sealingKeys,
} as const;

export interface IdentityRequest {
  readonly archive: string;
  readonly file: string;
  readonly passphraseFile: string | undefined;
}

const ACTIONS = new Map(Object.entries({ create: createKeys, export: exportKey, import: importKey }));

/** @throws {UserError} */
export async function identity(cluster: Cluster, action: string, request: IdentityRequest): Promise<number> {
  const run = ACTIONS.get(action);
  if (run === undefined) throw new UserError(`identity ${action}: expected create, export or import`);
  try {
    await run(cluster, request);
    return 0;
  } catch (error) {
    throw error instanceof KeyExportError ? new UserError(error.message) : error;
  }
}

async function createKeys(cluster: Cluster, { archive, file, passphraseFile }: IdentityRequest): Promise<void> {
  if (passphraseFile !== undefined)
    throw new UserError("identity create has no --passphrase-file: the recovery key is not encrypted", {
      code: "BAD_USAGE",
    });
  const name = await secretName(cluster, archive);
  if ((await cluster.find("secret", name)) !== undefined)
    throw new UserError(`Secret ${name} exists, and is never replaced`);
  const status = (await cluster.find("archivenode", archive))?.status as ArchiveNode["status"];
  if (status?.nodeID !== undefined)
    throw new UserError(
      `ArchiveNode ${archive} has the node id ${status.nodeID}: restore its key with identity import`,
    );
  const { privateKey: key } = generateKeyPairSync("ed25519");
  const recovery = generateKeyPairSync("ed25519");
  // The file comes first, so that no identity names a recovery key that was never saved.
  await writeNewFile(file, recovery.privateKey.export({ type: "pkcs8", format: "pem" }).toString());
  const recoveryKey = recovery.publicKey.export({ type: "spki", format: "pem" }).toString();
  await cluster.create(secretOf({ name }, { key, recoveryKey, moves: [] })).catch((error: unknown) => {
    throw new UserError(`${messageOf(error)}; if Secret ${name} does not exist, delete ${file} before you try again`);
  });
  process.stdout.write(`${idOf(key)}\n`);
  process.stderr.write(
    `created Secret ${name}: keep the recovery key ${file} in a safe place, and save the identity with identity export\n`,
  );
}

async function exportKey(cluster: Cluster, { archive, file, passphraseFile }: IdentityRequest): Promise<void> {
  const name = await secretName(cluster, archive);
  const held = identityIn(await cluster.get("secret", name));
  const passphrase = await readPassphrase(passphraseFile, ["Passphrase", "Repeat it"]);
  await writeNewFile(file, await encryptIdentity(held, passphrase));
  const nodeId = idOf(held.key);
  process.stdout.write(`${nodeId}\n`);
  process.stderr.write(`exported: keep ${file} and its passphrase in different places, outside the cluster\n`);
  await recordExport(cluster, name, nodeId).catch((error: unknown) => {
    throw new UserError(`the file is complete, but the archive will still ask for an export: ${messageOf(error)}`);
  });
}

async function importKey(cluster: Cluster, { archive, file, passphraseFile }: IdentityRequest): Promise<void> {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new UserError(`${file} cannot be read: ${messageOf(error)}`);
  });
  const imported = decryptIdentity(decodeLeniently(bytes), await readPassphrase(passphraseFile, ["Passphrase"]));
  const nodeId = idOf(imported.key);
  const name = await secretName(cluster, archive);
  const existing = await cluster.find("secret", name);
  const annotations = { [ANNOTATIONS.exportedIdentity]: nodeId };
  if (existing === undefined) await cluster.create(secretOf({ name, annotations }, imported));
  else if (idOf(identityIn(existing).key) === nodeId) await recordExport(cluster, name, nodeId);
  else {
    throw new UserError(
      `Secret ${name} holds another identity, which is never replaced. Choose another name for the archive, or delete ArchiveNode ${archive} and that Secret first`,
    );
  }
  process.stdout.write(`${nodeId}\n`);
  process.stderr.write(
    `imported into Secret ${name}: ArchiveNode ${archive} gets this identity; no other archive may run with it\n`,
  );
}

/** The Secret may exist before its ArchiveNode, and after it. */
async function secretName(cluster: Cluster, archive: string): Promise<string> {
  const spec = (await cluster.find("archivenode", archive))?.spec as ArchiveNodeSpec | undefined;
  return spec?.identity?.secretRef?.name ?? `${archive}-identity`;
}

function recordExport(cluster: Cluster, secret: string, nodeId: string): Promise<string> {
  return cluster.run("annotate", "--overwrite", "secret", secret, `${ANNOTATIONS.exportedIdentity}=${nodeId}`);
}

function idOf(key: KeyObject): string {
  return nodeIdOf(createPublicKey(key));
}

function identityIn({ metadata, data = {} }: KubeObject): ExportedIdentity {
  const read = (key: string) => Buffer.from(data[key] ?? "", "base64").toString();
  try {
    const key = createPrivateKey(read(KEYS.key));
    if (key.asymmetricKeyType !== "ed25519") throw new Error("its key is not Ed25519");
    const moves = JSON.parse(read(KEYS.moves) || "[]") as readonly SignedMove[];
    return {
      key,
      recoveryKey: read(KEYS.recoveryKey) || undefined,
      moves,
      sealingKeys: read(KEYS.sealingKeys) || undefined,
    };
  } catch {
    throw new UserError(`Secret ${metadata.name} holds no usable identity: check its ${KEYS.key} and ${KEYS.moves}`);
  }
}

function secretOf(metadata: object, { key, recoveryKey, moves, sealingKeys }: ExportedIdentity): object {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata,
    stringData: {
      [KEYS.key]: key.export({ type: "pkcs8", format: "pem" }).toString(),
      ...(recoveryKey !== undefined && { [KEYS.recoveryKey]: recoveryKey }),
      ...(sealingKeys !== undefined && { [KEYS.sealingKeys]: sealingKeys }),
      ...(moves.length > 0 && { [KEYS.moves]: `${JSON.stringify(moves)}\n` }),
    },
  };
}

/** An existing file may be the only copy of another key. */
async function writeNewFile(file: string, text: string): Promise<void> {
  const opened = await open(file, "wx", 0o600).catch((error: unknown) => {
    throw new UserError(`${file} cannot be created: ${messageOf(error)}`);
  });
  try {
    await opened.writeFile(text);
    await opened.sync();
  } finally {
    await opened.close();
  }
}
