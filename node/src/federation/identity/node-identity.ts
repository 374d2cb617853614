/** The running node's keys, token and documents, and how they are kept current while it runs. */

import { join } from "node:path";
import {
  DOCUMENT_FILES,
  type FederationDocument,
  FederationDocumentSchema,
  KEY_FILES,
  type TrustDocument,
  TrustDocumentSchema,
} from "../../contract/documents/documents.ts";
import { compressedFile } from "../../contract/documents/stored-documents.ts";
import type { LoadedConfig } from "../../platform/config/config.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { WatchedFiles } from "../../platform/config/file-watcher.ts";
import { AccessToken } from "./access-token.ts";
import { firstFederationDocument, firstTrustDocument } from "./first-documents.ts";
import { requireIdentityKey } from "./key-damage.ts";
import { type NodeKeys, readNodeKeys, readPem, readTlsPair, type TlsPair } from "./key-files.ts";
import { ensureLocalIdentity } from "./local-identity.ts";
import { DocumentHolder } from "./sequenced-document.ts";

export interface AdminTls extends TlsPair {
  /** PEM of the CA that signs the operator's client certificate. */
  readonly ca: string;
}

export interface NodeIdentity {
  readonly token: AccessToken;
  readonly trust: DocumentHolder<TrustDocument>;
  readonly federation: DocumentHolder<FederationDocument>;
  /** The most recently loaded keys. */
  readonly keys: () => NodeKeys;
  /** Loads the keys now, without waiting for the watcher. */
  readonly reloadKeys: () => Promise<void>;
  readonly adminTls: () => AdminTls | undefined;
  readonly tokenFile: string;
  /** Calls back with fresh keys whenever their files change. */
  readonly watch: (listeners: IdentityListeners) => readonly WatchedFiles[];
}

export interface IdentityListeners {
  readonly keysChanged: (keys: NodeKeys) => void;
  readonly adminTlsChanged: (tls: AdminTls) => void;
  /** @param trouble - why no token is accepted any more */
  readonly tokenChanged: (problem: string | undefined) => void;
}

/** Where a node without an operator keeps its token. */
export function tokenFileOf({ config, embedded }: Pick<LoadedConfig, "config" | "embedded">): string {
  return embedded ? dataFiles(config.dataDir).accessToken : join(config.files.access, KEY_FILES.accessToken);
}

/**
 * Loads keys, token and documents. A standalone node first creates what is missing.
 *
 * @throws {IdentityError} naming the file
 */
export async function openIdentity(loaded: LoadedConfig, now: () => Date): Promise<NodeIdentity> {
  const { config, embedded } = loaded;
  const tokenFile = tokenFileOf(loaded);
  if (embedded) await ensureLocalIdentity({ keys: config.files.keys, accessTokenFile: tokenFile }, now());
  const token = new AccessToken(tokenFile);
  await token.takeFile();
  let keys = await readNodeKeys(config.files.keys);
  const adminFolder = config.listen.admin === undefined ? undefined : config.files.adminTls;
  let adminTls = adminFolder === undefined ? undefined : await readAdminTls(adminFolder);

  const files = documentFiles(loaded);
  const trust = new DocumentHolder<TrustDocument>(TrustDocumentSchema, files.keptTrust);
  const federation = new DocumentHolder<FederationDocument>(FederationDocumentSchema, files.keptFederation);
  await Promise.all([trust.load(), federation.load()]);
  await Promise.all([trust.offerFile(files.trust), federation.offerFile(files.federation)]);
  if (embedded) await settleDocuments({ trust, federation }, loaded, now());

  let keysChanged: IdentityListeners["keysChanged"] | undefined;
  const reloadKeys = async (): Promise<void> => {
    // New secrets must not be sealed with a key that is derived from a damaged one.
    if (embedded) await requireIdentityKey(config.files.keys);
    keys = await readNodeKeys(config.files.keys);
    keysChanged?.(keys);
  };
  const watchedFiles = (listeners: IdentityListeners): readonly WatchedFiles[] => [
    { files: [tokenFile], changed: () => takeToken(token, listeners) },
    { files: [files.trust, compressedFile(files.trust)], changed: () => trust.offerFile(files.trust) },
    {
      files: [files.federation, compressedFile(files.federation)],
      changed: () => federation.offerFile(files.federation),
    },
    {
      files: Object.values(KEY_FILES).map((name) => join(config.files.keys, name)),
      changed: reloadKeys,
    },
    ...(adminFolder === undefined
      ? []
      : [
          watchAdmin(adminFolder, (tls) => {
            adminTls = tls;
            listeners.adminTlsChanged(tls);
          }),
        ]),
  ];
  const watch: NodeIdentity["watch"] = (listeners) => {
    keysChanged = listeners.keysChanged;
    return watchedFiles(listeners);
  };
  return { token, trust, federation, keys: () => keys, reloadKeys, adminTls: () => adminTls, tokenFile, watch };
}

/** Creates the documents in a new data folder, or applies the command line's trust mode to the existing one. */
async function settleDocuments(
  { trust, federation }: Pick<NodeIdentity, "trust" | "federation">,
  { config, federation: { trust: mode, seeds } }: LoadedConfig,
  now: Date,
): Promise<void> {
  if (trust.current === undefined) {
    await trust.offer(firstTrustDocument(config.name, now, mode ?? (seeds.length > 0 ? "Public" : "Private")));
  } else if (mode !== undefined) {
    await trust.edit((current) => ({ ...current, mode }), now);
  }
  if (federation.current === undefined) await federation.offer(firstFederationDocument(config.name, now));
}

async function takeToken(token: AccessToken, { tokenChanged }: IdentityListeners): Promise<void> {
  await token.takeFile();
  tokenChanged(token.problem);
}

function watchAdmin(folder: string, changed: (tls: AdminTls) => void): WatchedFiles {
  const names = [KEY_FILES.tlsKey, KEY_FILES.tlsCert, KEY_FILES.adminCa];
  return {
    files: names.map((name) => join(folder, name)),
    changed: async () => changed(await readAdminTls(folder)),
  };
}

async function readAdminTls(folder: string): Promise<AdminTls> {
  const [pair, ca] = await Promise.all([readTlsPair(folder), readPem(join(folder, KEY_FILES.adminCa))]);
  return { ...pair, ca };
}

function documentFiles({ config, embedded }: LoadedConfig) {
  const { trust: keptTrust, federation: keptFederation } = dataFiles(config.dataDir);
  return {
    keptTrust,
    keptFederation,
    trust: embedded ? keptTrust : join(config.files.trust, DOCUMENT_FILES.trust),
    federation: embedded ? keptFederation : join(config.files.federation, DOCUMENT_FILES.federation),
  };
}
