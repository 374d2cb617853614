/** Errors of operations, and of the ways to reach them. Codes appear in logs: add new ones, never rename. */
import { type CodedErrorOf, errorKind } from "../contract/coded-error.ts";
import type { AdmissionProblem } from "../contract/collection-holders.ts";

export interface ControlErrorDetails {
  /** The folder is that of a stopped node of the operator. */
  readonly DOCUMENTS_MANAGED: object;
  readonly STOPPED_REPLICA: object;
  /** The operation cannot run on the folder of a stopped node. */
  readonly NEEDS_NODE: object;
  /** `field` is a JSON pointer into the input. */
  readonly BAD_PARAMETERS: { readonly field: string; readonly problem: string };
  /** Without `field`, the whole operation is. */
  readonly LOCAL_ONLY: { readonly field: string | undefined };
  readonly CHANGED_MEANWHILE: object;
  /** `listedBy` is the command that lists the entries. */
  readonly ENTRY_UNKNOWN: { readonly noun: string; readonly name: string; readonly listedBy?: string | undefined };
  readonly WITHDRAWAL_REQUEST_UNKNOWN: { readonly id: string };
  /** An address was given without a node id. */
  readonly NODE_ID_MISSING: { readonly address: string; readonly claims: string | undefined; readonly reason: string };
  readonly FILE_UNKNOWN: { readonly collection: string; readonly hash: string };
  readonly COLLECTION_UNKNOWN: { readonly collection: string };
  /** `problem` is a whole sentence. */
  readonly BAD_COLLECTION_CHANGE: { readonly problem: string };
  readonly HOLDER_NOT_ADMITTED: { readonly problem: AdmissionProblem; readonly message: string };
  readonly WITHDRAWAL_UNKNOWN: { readonly collection: string };
  readonly BAD_ADDRESS: { readonly problem: string };
  readonly TOKEN_UNKNOWN: { readonly id: string };
  readonly SOURCE_UNKNOWN: { readonly name: string };
  readonly CRAWL_UNKNOWN: { readonly id: string };
  /** No backup destination is configured. */
  readonly NO_BACKUPS: object;
  /** A read replica could not forward a command. */
  readonly PRIMARY_UNREACHABLE: { readonly reason: string };
  /** The primary runs a release that accepts no forwarded commands. */
  readonly PRIMARY_OUTDATED: object;
  readonly REPLICA_STARTING: object;
  /** An error from the running node; `message` is a whole sentence. */
  readonly REFUSED: { readonly message: string };
  /** The running node does not respond on its socket. */
  readonly NOT_ANSWERING: { readonly path: string; readonly reason: string };
}
export type ControlErrorCode = keyof ControlErrorDetails;

const MESSAGES: { readonly [C in ControlErrorCode]: (details: ControlErrorDetails[C]) => string } = {
  DOCUMENTS_MANAGED: () =>
    "peers and policies of this node are managed externally (in Kubernetes by FederationPeer and SyncPolicy " +
    "objects); change them there, or repeat the command while the node runs",
  STOPPED_REPLICA: () =>
    "this is the folder of a stopped read replica; run the command on the primary, or while the replica runs",
  NEEDS_NODE: () => "this command needs a running node, and none runs on this folder",
  BAD_PARAMETERS: ({ field, problem }) => `${field}: ${problem}`,
  LOCAL_ONLY: ({ field }) =>
    `${field === undefined ? "this" : `"${field}"`} is possible only with --data, on a machine of the archive`,
  CHANGED_MEANWHILE: () => "it was created, changed or removed meanwhile; read it, and repeat your change",
  ENTRY_UNKNOWN: ({ noun, name, listedBy }) =>
    `there is no ${noun} "${name}"${listedBy === undefined ? "" : `; see archive-node ${listedBy}`}`,
  WITHDRAWAL_REQUEST_UNKNOWN: ({ id }) => `this archive has no withdrawal request ${id} of that peer`,
  NODE_ID_MISSING: ({ address, claims, reason }) =>
    claims === undefined
      ? `${reason}; find out its node id another way and repeat with --node-id ID`
      : `${address} claims to be ${claims}. Confirm that with its owner, then run: archive-node peer add ` +
        `${address} --node-id ${claims}`,
  FILE_UNKNOWN: ({ collection, hash }) =>
    `collection "${collection}" holds no file ${hash}; GET /api/v1/collections/${collection}/warcs lists its ` +
    "files",
  COLLECTION_UNKNOWN: ({ collection }) => `this archive has no collection "${collection}"`,
  BAD_COLLECTION_CHANGE: ({ problem }) => `nothing was changed: ${problem}`,
  HOLDER_NOT_ADMITTED: ({ message }) => message,
  WITHDRAWAL_UNKNOWN: ({ collection }) => `nothing with this id is withdrawn from ${collection}`,
  BAD_ADDRESS: ({ problem }) => problem,
  TOKEN_UNKNOWN: ({ id }) => `there is no token ${id}; see archive-node token list`,
  SOURCE_UNKNOWN: ({ name }) => `there is no source "${name}": see archive-node source list`,
  CRAWL_UNKNOWN: ({ id }) => `there is no crawl ${id}, or it ended long ago`,
  NO_BACKUPS: () =>
    "no backup destination is configured: set `backup` in the configuration, or spec.backup of the ArchiveNode",
  PRIMARY_UNREACHABLE: ({ reason }) =>
    `this is a read replica, and the primary that runs its commands is unavailable (${reason}); try again later`,
  PRIMARY_OUTDATED: () =>
    "this is a read replica, and its primary runs an earlier release: run the command there, or wait for the upgrade",
  REPLICA_STARTING: () => "this read replica is still starting; try again when it is ready",
  REFUSED: ({ message }) => message,
  NOT_ANSWERING: ({ path, reason }) => `the node running on ${path} does not respond: ${reason}; try again`,
};

export const ControlError = errorKind<ControlErrorDetails>("ControlError", MESSAGES);
export type ControlError<C extends ControlErrorCode = ControlErrorCode> = CodedErrorOf<ControlErrorDetails, C>;
