/**
 * The identity of a standalone node. It is created in the data folder at first start; its service key, delegation and
 * certificate are renewed after two thirds of their lifetime. Files are written atomically, so a crash leaves either
 * the old or the new one. An existing identity key is never replaced, nor is an externally issued certificate.
 */
import { createPublicKey, generateKeyPairSync, type KeyObject, randomBytes, X509Certificate } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { KEY_FILES } from "../../contract/documents/documents.ts";
import { DELEGATION_LIFETIME_MS, signDelegation } from "../../contract/identity/delegation.ts";
import { endsOf, isRecovery } from "../../contract/identity/moves.ts";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { selfSigned } from "./certificate.ts";
import { IdentityError } from "./errors.ts";
import { readDelegation, readIdentityKey, recoveryHashOf } from "./key-damage.ts";
import {
  IDENTITY_KEY_FILE,
  type NodeKeys,
  RECOVERY_PUBLIC_FILE,
  readKeyFile,
  readNodeKeys,
  readOwnMoves,
  readPem,
  type TlsPair,
} from "./key-files.ts";

const RENEW_AFTER = 2 / 3;
/** Clocks of peers may be behind ours by this much. */
const CLOCK_SLACK_MS = 5 * 60 * 1000;

/** Where `curl --cacert` finds the certificate to trust. */
export function certificateFile(keysFolder: string): string {
  return join(keysFolder, KEY_FILES.tlsCert);
}

/**
 * Creates whatever is missing or due for renewal in `keysFolder`, and the access token file.
 *
 * @returns true when something was written
 * @throws {IdentityError} `BAD_KEY_FILE`, `KEY_DAMAGED` when the identity key is unusable
 */
export async function ensureLocalIdentity(
  folders: { readonly keys: string; readonly accessTokenFile: string },
  now: Date,
): Promise<boolean> {
  await mkdir(folders.keys, { recursive: true, mode: 0o700 });
  const identityKey = await loadOrMakeIdentityKey(folders.keys);
  const madeToken = await ensureAccessToken(folders.accessTokenFile);
  const recoveryHash = await registeredRecoveryHash(folders.keys);
  if (!(await isDue(folders.keys, { identityKey, recoveryHash }, now))) return madeToken;
  await writeServiceFiles(
    folders.keys,
    { identityKey, recoveryHash },
    await keysBeforeSuccession(folders.keys, now),
    now,
  );
  return true;
}

/** After an import into a running node. Its service key stays, so that its administrator stays logged in. */
export async function delegateAgain(
  keysFolder: string,
  identityKey: KeyObject,
  kept: NodeKeys,
  now: Date,
): Promise<void> {
  const recoveryHash = await registeredRecoveryHash(keysFolder);
  await writeServiceFiles(keysFolder, { identityKey, recoveryHash }, kept, now);
}

/** Node id of the identity in `keysFolder`; `undefined` when there is none yet. @throws {IdentityError} if its key is damaged */
export async function localNodeId(keysFolder: string): Promise<string | undefined> {
  const key = await readIdentityKey(keysFolder);
  return key === undefined ? undefined : nodeIdOf(createPublicKey(key));
}

/** The delegation comes first, so that a damaged file never changes what peers are told. */
async function registeredRecoveryHash(keysFolder: string): Promise<string | undefined> {
  const named = (await readDelegation(keysFolder))?.recovery_key_hash;
  return named ?? recoveryHashOf(await readKeyFile(join(keysFolder, RECOVERY_PUBLIC_FILE)));
}

async function loadOrMakeIdentityKey(keysFolder: string): Promise<KeyObject> {
  const held = await readIdentityKey(keysFolder);
  if (held !== undefined) return held;
  const { privateKey } = generateKeyPairSync("ed25519");
  await writeDurably(join(keysFolder, IDENTITY_KEY_FILE), pemOf(privateKey));
  return privateKey;
}

async function ensureAccessToken(file: string): Promise<boolean> {
  const held = await readKeyFile(file);
  if (held !== undefined && held.trim() !== "") return false;
  await writeDurably(file, `${randomBytes(32).toString("base64url")}\n`);
  return true;
}

interface IdentityKeys {
  readonly identityKey: KeyObject;
  readonly recoveryHash: string | undefined;
}

/**
 * Whether the keys must be regenerated: they are missing, damaged, of another identity or recovery key, not valid yet,
 * or past two thirds of their lifetime.
 */
async function isDue(keysFolder: string, { identityKey, recoveryHash }: IdentityKeys, now: Date): Promise<boolean> {
  try {
    const keys = await readNodeKeys(keysFolder);
    if (keys.nodeId !== nodeIdOf(createPublicKey(identityKey))) return true;
    if (keys.delegation.delegation.recovery_key_hash !== recoveryHash) return true;
    return isOutOfDate(keys, now) || isDamaged(keys.tls);
  } catch (error) {
    if (error instanceof IdentityError) return true;
    throw error;
  }
}

function isOutOfDate({ delegation, tls }: NodeKeys, now: Date): boolean {
  const renewAtMs = (notAfterMs: number) => notAfterMs - DELEGATION_LIFETIME_MS * (1 - RENEW_AFTER);
  const ends = [delegation.delegation.not_after, ...(isExternal(tls) ? [] : [tls.notAfter.getTime()])];
  return now.getTime() < delegation.delegation.not_before || now.getTime() >= renewAtMs(Math.min(...ends));
}

/** Whether the certificate was issued externally, in which case its owner renews it. */
function isExternal({ cert }: Pick<TlsPair, "cert">): boolean {
  const certificate = new X509Certificate(cert);
  // Our own certificate names the node id twice, so it is still recognised if one name is damaged.
  const names = certificate.ca ? [certificate.issuer, certificate.subject] : [certificate.issuer];
  return !certificate.checkIssued(certificate) && !names.some((name) => /^CN=[0-9a-f]{64}$/.test(name));
}

function isDamaged(tls: TlsPair): boolean {
  const certificate = new X509Certificate(tls.cert);
  return !isExternal(tls) && !certificate.verify(certificate.publicKey);
}

/**
 * The service key and certificate are kept across a succession until they are due, so that peers' sessions survive.
 * After a recovery they may be compromised and are regenerated.
 */
async function keysBeforeSuccession(keysFolder: string, now: Date): Promise<NodeKeys | undefined> {
  const [keys, moves] = await Promise.all([readNodeKeys(keysFolder), readOwnMoves(keysFolder)]).catch(() => []);
  const last = moves?.at(-1);
  const hasSucceeded = last !== undefined && !isRecovery(last) && endsOf(last).old === keys?.nodeId;
  return keys !== undefined && hasSucceeded && !isOutOfDate(keys, now) ? keys : undefined;
}

/** Also true for a certificate whose key is not there yet, because a user writes the two files one after the other. */
async function hasExternalCertificate(keysFolder: string): Promise<boolean> {
  const cert = await readPem(certificateFile(keysFolder)).catch(() => "");
  try {
    return isExternal({ cert });
  } catch {
    return false; // no certificate at all
  }
}

async function writeServiceFiles(
  keysFolder: string,
  { identityKey, recoveryHash }: IdentityKeys,
  kept: NodeKeys | undefined,
  now: Date,
): Promise<void> {
  const period = { notBefore: now.getTime() - CLOCK_SLACK_MS, notAfter: now.getTime() + DELEGATION_LIFETIME_MS };
  const serviceKey = kept?.serviceKey ?? generateKeyPairSync("ed25519").privateKey;
  const delegation = signDelegation(identityKey, createPublicKey(serviceKey), period, recoveryHash);
  if (kept === undefined) await writeDurably(join(keysFolder, KEY_FILES.serviceKey), pemOf(serviceKey));
  await writeDurably(join(keysFolder, KEY_FILES.delegation), `${JSON.stringify(delegation)}\n`);
  if (kept !== undefined || (await hasExternalCertificate(keysFolder))) return;
  const host = hostname();
  const tls = await selfSigned({
    commonName: delegation.delegation.node_id,
    dnsNames: host === "" || host === "localhost" ? ["localhost"] : ["localhost", host],
    ipAddresses: ["127.0.0.1", "::1"],
    notBefore: new Date(period.notBefore),
    notAfter: new Date(period.notAfter),
  });
  await writeDurably(join(keysFolder, KEY_FILES.tlsKey), tls.key);
  await writeDurably(join(keysFolder, KEY_FILES.tlsCert), tls.certificate);
}

function pemOf(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}
