/** Errors of operations, and of the ways to reach them. Codes appear in logs: add new ones, never rename. */

import { errorKind } from "../contract/coded-error.ts";
import { holdsNoFile, NO_PREVIEW, noCollection } from "../contract/message-phrases.ts";
import type { AdmissionProblem } from "../model/collections/collection-holders.ts";

export const OperationError = errorKind("OperationError", {
  /** The folder is that of a stopped node of the operator. */
  DOCUMENTS_MANAGED: () =>
    "peers and policies of this node are managed externally (in Kubernetes by FederationPeer and SyncPolicy " +
    "objects); change them there, or repeat the command while the node runs",
  STOPPED_REPLICA: () =>
    "this is the folder of a stopped read replica; run the command on the primary, or while the replica runs",
  /** The operation cannot run on the folder of a stopped node. */
  NEEDS_NODE: () => "this command needs a running node, and none runs on this folder",
  /** `field` is a JSON pointer into the input. */
  BAD_PARAMETERS: ({ field, problem }: { field: string; problem: string }) => `${field}: ${problem}`,
  /** Without `field`, the whole operation is. */
  LOCAL_ONLY: ({ field }: { field: string | undefined }) =>
    `${field === undefined ? "this" : `"${field}"`} is possible only with --data, on a machine of the archive`,
  CHANGED_MEANWHILE: () => "it was created, changed or removed meanwhile; read it, and repeat your change",
  NO_PREVIEW: () => `${NO_PREVIEW}; nothing was changed`,
  /** `listedBy` is the command that lists the entries. */
  ENTRY_UNKNOWN: ({ noun, name, listedBy }: { noun: string; name: string; listedBy?: string | undefined }) =>
    `there is no ${noun} "${name}"${listedBy === undefined ? "" : `; see archive-node ${listedBy}`}`,
  WITHDRAWAL_REQUEST_UNKNOWN: ({ id }: { id: string }) => `this archive has no withdrawal request ${id} of that peer`,
  /** An address was given without a node id. */
  NODE_ID_MISSING: ({ address, claims, reason }: { address: string; claims: string | undefined; reason: string }) =>
    claims === undefined
      ? `${reason}; find out its node id another way and repeat with --node-id ID`
      : `${address} claims to be ${claims}. Confirm that with its owner, then run: archive-node peer add ` +
        `${address} --node-id ${claims}`,
  FILE_UNKNOWN: ({ collection, hash }: { collection: string; hash: string }) =>
    `${holdsNoFile(collection)} ${hash}; see archive-node collection files ${collection}`,
  COLLECTION_UNKNOWN: ({ collection }: { collection: string }) => `this archive has ${noCollection(collection)}`,
  NAME_AMBIGUOUS: ({ name, own }: { name: string; own: string }) =>
    `the declared collection "${name}" has no effect, because its name is or was the public name of "${own}"; ` +
    `write "${own}" if you mean that one, or rename the declared one`,
  /** `problem` is a whole sentence. */
  BAD_COLLECTION_CHANGE: ({ problem }: { problem: string }) => `nothing was changed: ${problem}`,
  HOLDER_NOT_ADMITTED: ({ message }: { problem: AdmissionProblem; message: string }) => message,
  COPY_SOURCE_UNKNOWN: ({ collection }: { collection: string }) =>
    `the collection ${collection} has no copies from this archive`,
  WITHDRAWAL_UNKNOWN: ({ collection }: { collection: string }) =>
    `nothing with this id is withdrawn from ${collection}`,
  BAD_ADDRESS: ({ problem }: { problem: string }) => problem,
  TOKEN_UNKNOWN: ({ id }: { id: string }) => `there is no token ${id}; see archive-node token list`,
  SOURCE_UNKNOWN: ({ name }: { name: string }) => `there is no source "${name}": see archive-node source list`,
  CRAWL_UNKNOWN: ({ id }: { id: string }) => `there is no crawl ${id}, or it ended long ago`,
  /** No backup destination is configured. */
  NO_BACKUPS: () =>
    "no backup destination is configured: set `backup` in the configuration, or spec.backup of the ArchiveNode",
  /** A read replica could not forward a command. */
  PRIMARY_UNREACHABLE: ({ reason }: { reason: string }) =>
    `this is a read replica, and the primary that runs its commands is unavailable (${reason}); try again later. If this was a withdrawal or a restriction, its pages are still visible`,
  REPLICA_STARTING: () => "this read replica is still starting; try again when it is ready",
  /** An error from the running node; `message` is a whole sentence. */
  REFUSED: ({ message }: { message: string }) => message,
  /** The running node does not respond on its socket. */
  NOT_ANSWERING: ({ path, reason }: { path: string; reason: string }) =>
    `the node running on ${path} does not respond: ${reason}; try again`,
});
export type OperationError = typeof OperationError.prototype;
