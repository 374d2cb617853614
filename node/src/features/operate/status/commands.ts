/** The commands and manifests that change what the status page shows. Pure. */
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";

/** Node ids are hexadecimal, so they are safe in a shell. Other values that peers choose never appear in a command. */
export interface Commands {
  readonly diagnosePeer?: string;
  readonly approvePeer?: (nodeId: string) => string;
  /** For a policy of the operator. */
  readonly diagnosePolicy?: (name: string) => string;
  /** @param collection - a local name */
  readonly convertPolicy: (nodeId: string, collection: string) => string;
  readonly diagnoseNode: string | undefined;
  readonly backUp: string;
  /** Restores a backup that the archive does not continue. */
  readonly resolveBackup: (backup: string, nodeId: string) => string;
  /** Absent where `resolveBackup` is a manifest, which shows both choices. */
  readonly supersedeBackup?: (backup: string) => string;
  readonly changePeers?: string;
  readonly changePolicies?: string;
  readonly changeReplay: string;
  readonly changeBackups: string;
  readonly changeCertificate: string | undefined;
}

/** Peers and policies have their own pages. */
const STANDALONE: Commands = {
  convertPolicy: (nodeId, collection) =>
    `archive-node mirror add ${collection} --peer ${nodeId} --take-over --data DIR`,
  diagnoseNode: undefined,
  backUp: "archive-node backup --data DIR",
  resolveBackup: (backup, nodeId) => `archive-node restore --backup ${backup} --archive ${nodeId} --data DIR`,
  supersedeBackup: (backup) => `archive-node backup --supersede ${backup} --data DIR`,
  changeReplay: `publicUrl: https://archive.DOMAIN
replayHost: https://replay.DOMAIN
# Or, with a second domain:
archivedSites:
  url: https://*.OTHER_DOMAIN
  archive: https://archive.DOMAIN`,
  changeBackups: `backup:
  destination: { folder: FOLDER_ON_A_SHARE }
  # Or: destination: FOLDER_WITH_BUCKET_SETTINGS
  schedule: 30 2 * * *`,
  changeCertificate: undefined,
};

export function commandsFor({ kind, archive }: CollectionOwner): Commands {
  if (kind === "file") return STANDALONE;
  const edit = `# kubectl edit archivenode ${archive}`;
  return {
    diagnosePeer: "kubectl describe federationpeers\nkubectl archive why federationpeer/NAME",
    approvePeer: (nodeId) => `kubectl get federationpeers -o wide | grep ${nodeId.slice(0, 12)}
kubectl patch federationpeer NAME --type merge --patch '{"spec":{"admission":"Approved"}}'`,
    diagnosePolicy: (name) =>
      // The operator names the policy for `restoreFrom` after that field.
      name === "spec.restoreFrom" ? `kubectl describe archivenode ${archive}` : `kubectl describe syncpolicy ${name}`,
    convertPolicy: (
      nodeId,
      collection,
    ) => `# Find PEER for the node ID ${nodeId.slice(0, 12)}…, then: kubectl apply -f FILE
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: NAME
spec:
  nodeName: ${archive}
  mirror: { name: ${collection}, collection: ${collection}, peerRef: { name: PEER }, takeOver: true }`,
    diagnoseNode: `kubectl describe archivenode ${archive}`,
    backUp: `kubectl archive backup ${archive}`,
    resolveBackup: (backup, nodeId) => `${edit}
spec:
  backup:
    restore: { request: "${backup}", backup: "${backup}", archive: ${nodeId} }
    # Or: supersede: ["${backup}"]`,
    changePeers: `# Change: kubectl edit federationpeer NAME
# Add: kubectl apply -f FILE
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: NAME
spec:
  nodeID: ID
  endpoints:
    - name: main
      url: https://HOST/api/v1/federation`,
    changePolicies: `# Change: kubectl edit syncpolicy NAME
# Add: kubectl apply -f FILE
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: NAME
spec:
  nodeName: ${archive}
  peerSelector: {}
  collections:
    include: [COLLECTION]
  interval: 10m`,
    changeReplay: `${edit}
spec:
  endpoint:
    publicURL: https://archive.DOMAIN
    replayHost: https://replay.DOMAIN
    # Or, with a second domain:
    archivedSites:
      url: https://*.OTHER_DOMAIN
      archive: https://archive.DOMAIN`,
    changeBackups: `${edit}
spec:
  backup:
    schedule: 30 2 * * *
    destinationRef: { name: SECRET }
    # Or, for a folder: volume: { claimName: CLAIM }`,
    changeCertificate: `${edit}
spec:
  tls:
    secretRef: { name: SECRET }`,
  };
}
