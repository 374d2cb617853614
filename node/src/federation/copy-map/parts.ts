/** What the copy map needs from the rest of the node. */

import type { HoldingQueries, StoredFiles } from "../../archive/archive.ts";
import type { FileHistory } from "../../archive/history/file-history.ts";
import type { Placement } from "../../contract/collections/placement.ts";
import type { PresentId, PresentNodeId } from "../../contract/identity/present-id.ts";
import type { IndexProgress } from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { CollectionLoop } from "../mirrors/loop/collection-loop.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import type { AuditOutcome } from "../sync/replication/audit-peer.ts";
import type { DroppedCopies } from "./copy-map-service.ts";
import type { SizedFile } from "./store/calls.ts";

export interface PeerFacts {
  /** The settings have an entry for it, even if that is suspended or blocked. */
  readonly isConfigured: boolean;
  readonly isTrusted: boolean;
  /** False once it is known to be down. */
  readonly answers: boolean;
  /** A plain peer is not asked, and its copies do not count. */
  readonly isPlain: boolean;
}

export interface CopyPolicy {
  /** The peers from which it copies the collection. */
  readonly peers: readonly string[];
  readonly replication?: { readonly minCopies: number; readonly targetCopies: number } | undefined;
}

export interface CopyMapParts {
  readonly file: string;
  readonly loop: CollectionLoop;
  /** Never rejects. */
  readonly onDropped?: (dropped: DroppedCopies) => Promise<void>;
  /** Returns the same array until the list changes. */
  readonly collections: () => readonly CollectionConfig[];
  /** The policies that copy a collection. Called often. */
  readonly policiesOf: (collection: string) => readonly CopyPolicy[];
  /** The archives that mirror a collection, according to its record. Called often. */
  readonly mirrorsOf: (collection: CollectionConfig) => readonly string[];
  /** Which members of a group keep it. The same object until it changes. Called often. */
  readonly placementOf?: (collection: CollectionConfig) => Placement | undefined;
  /** Whether a member of a group may hold the collection without being trusted. */
  readonly isOpenTo?: (peer: string, collection: CollectionConfig) => boolean;
  /** Registers a listener for changes of the collections, their policies, their mirrors and the trust in peers. */
  readonly onPlanChange: (listener: () => void) => void;
  /** Whether a trusted peer may have the files of a collection. */
  readonly mayCopy: (peer: string, collection: string) => boolean;
  /** Whether a holder that hides the same captures as this archive may refuse it the file. */
  readonly isWithheld: (collection: CollectionConfig, hash: string, signal: AbortSignal) => Promise<boolean>;
  /** Of an index-only mirror whose record is current. */
  readonly indexOf?: (collection: string) => IndexProgress | undefined;
  readonly nodeId: () => PresentNodeId;
  /** Follows the moves of this node and of peers to other identities. */
  readonly currentId: PresentId;
  /** Of this node too. */
  readonly nameOf: (nodeId: string) => string;
  readonly peerOf: (nodeId: string) => PeerFacts;
  /** Whether `answers` may be about to change, which raises no event. */
  readonly isInDoubt: (nodeId: string) => boolean;
  /** Registers a listener for a peer's new record, and for calls that begin or cease to fail. */
  readonly onPeerChange: (listener: () => void) => void;
  readonly calls: Pick<PeerCalls, "json">;
  /** Asks a peer to prove that it has a file, and passes the outcome to `CopyEvidence.record`. */
  readonly audit: (
    peer: string,
    file: SizedFile & { readonly collection: string },
    signal: AbortSignal,
  ) => Promise<AuditOutcome>;
  readonly holdings: Pick<HoldingQueries, "changes" | "nextChange" | "withdrawnOf" | "filesOf">;
  readonly stored: Pick<StoredFiles, "check" | "onVerified" | "total"> & {
    readonly damaged: Pick<StoredFiles["damaged"], "snapshot">;
  };
  readonly history: Pick<FileHistory, "freedOf">;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "debug" | "warn" | "error">;
}
