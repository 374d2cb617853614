/** Opens the peers and policies of a stopped node for one command. */
import {
  type FederationDocument,
  FederationDocumentSchema,
  type TrustDocument,
  TrustDocumentSchema,
} from "../../contract/documents/documents.ts";
import { readSavedPeers, removeSavedPeer, toSeenPeer } from "../../federation/gossip/peer-file.ts";
import { firstFederationDocument, firstTrustDocument } from "../../federation/identity/first-documents.ts";
import { DocumentHolder } from "../../federation/identity/sequenced-document.ts";
import { PeerNames } from "../../federation/names/peer-names.ts";
import { PeerTable } from "../../federation/peers/peer-table.ts";
import { createEditors, type FederationEditors } from "../../federation/settings/editors.ts";
import { FederationSettings } from "../../federation/settings/federation-settings.ts";
import { OperationError } from "../../operations/errors.ts";
import { embeddedConfig } from "../../platform/config/config.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { openStoppedArchive } from "./stopped-archive.ts";
import { ensureNodeId } from "./stopped-identity.ts";

interface StoppedFolder {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly isManaged: boolean;
}

/** What the operations on peers, policies, relaying and other archives need. @throws {OperationError} */
export async function federationPart(
  folder: Omit<StoppedFolder, "nodeId"> & { readonly isReading: boolean; readonly opened: AsyncDisposableStack },
): Promise<object> {
  const { dataDir, isManaged, isReading, opened } = folder;
  if (isManaged && !isReading) throw new OperationError("DOCUMENTS_MANAGED", {});
  const nodeId = isManaged ? "" : await ensureNodeId(dataDir);
  const editors = await openStoppedFederation({ dataDir, nodeId, isManaged }, opened);
  const identify = async (): Promise<never> => {
    throw new Error("only a running node can identify the peer at this address, and none runs on this folder");
  };
  return { nodeId: () => nodeId, federation: { ...editors, identify } };
}

/** The caller must hold the folder's lock. The entries of a configuration file are not known here. */
export async function openStoppedFederation(
  { dataDir, nodeId, isManaged }: StoppedFolder,
  opened: AsyncDisposableStack,
): Promise<FederationEditors> {
  const { name } = embeddedConfig(dataDir);
  const files = dataFiles(dataDir);
  const trust = new DocumentHolder<TrustDocument>(TrustDocumentSchema, files.trust);
  const federation = new DocumentHolder<FederationDocument>(FederationDocumentSchema, files.federation);
  await Promise.all([trust.load(), federation.load()]);
  // An archive whose peers were chosen before its first start is private, even if it is then given seeds.
  if (trust.current === undefined && !isManaged) await trust.offer(firstTrustDocument(name, new Date()));
  if (federation.current === undefined && !isManaged) await federation.offer(firstFederationDocument(name, new Date()));
  const { services } = opened.use(await openStoppedArchive(dataDir));
  const logger = createLogger("warn", name);
  const documents = { trust, federation };
  const settings = new FederationSettings({ services, documents, isManaged, ownIds: () => [nodeId], logger });
  await settings.start();
  const table = new PeerTable(() => true);
  table.restore((await readSavedPeers(dataDir, Date.now())).filter((peer) => peer.nodeId !== nodeId));
  const seen = table.all().map(toSeenPeer);
  const successions = { current: (id: string) => id, writtenAs: (id: string) => id };
  return createEditors({
    services,
    federation: settings,
    nodeId: () => nodeId,
    names: new PeerNames({ settings, table, successions, nodeId: () => nodeId, defaultName: undefined }),
    seen: () => seen,
    forget: (peer) => removeSavedPeer(dataDir, peer),
  });
}
