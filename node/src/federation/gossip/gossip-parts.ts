/** The dependencies of gossip, provided by the node or by a simulation. */
import type { KeyObject } from "node:crypto";
import type { PeerFailure } from "../../contract/reports/federation-reports.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { checkPeerRecord, SignedPeerRecord } from "../../protocol/peer-record.ts";
import type { isSuspicionSigned } from "../../protocol/suspicion.ts";
import type { PeerLinks } from "../peers/peer-links.ts";
import type { PeerTable } from "../peers/peer-table.ts";
import type { Revocations } from "../peers/revocations.ts";
import type { GossipClock } from "./clock.ts";
import type { Documents } from "./members.ts";
import type { RelayedRecordsParts } from "./relayed-records.ts";

/** Access to this node's own peer record. */
export interface OwnRecordAccess {
  current(): Promise<SignedPeerRecord>;
  /** Called when others suspect this node. It then publishes a record with a higher incarnation, which refutes them. */
  refute(incarnation: number): Promise<SignedPeerRecord>;
  /** Called when the node is about to stop. */
  leave(): Promise<SignedPeerRecord>;
}

export interface GossipParts {
  readonly table: PeerTable;
  readonly links: PeerLinks;
  readonly documents: () => Documents;
  /** Whether the trust document currently admits a node; false for this node itself. */
  readonly mayDial: (nodeId: string) => boolean;
  /** Whether a peer is only probed. It is told nothing about other peers. */
  readonly isOnlyProbed?: ((nodeId: string) => boolean) | undefined;
  /** The time since a peer responded to any call, such as a long poll. */
  readonly silentMs?: ((nodeId: string) => number) | undefined;
  readonly ownNodeId: () => string;
  readonly own: OwnRecordAccess;
  readonly serviceKey: () => KeyObject;
  readonly revocations: Pick<Revocations, "toRelay" | "take">;
  /** Signature checks. They are injected so that a simulation can verify once for all its nodes. */
  readonly checkRecord: typeof checkPeerRecord;
  readonly isSuspicionSigned: typeof isSuspicionSigned;
  /** See {@link RelayedRecordsParts.onOwnRecord}. */
  readonly onOwnRecord?: RelayedRecordsParts["onOwnRecord"];
  /** Converts a handshake error to the failure shown in reports. */
  readonly failureOf: (error: unknown) => PeerFailure;
  /** Base URLs given on the command line. */
  readonly seeds: readonly string[];
  readonly clock: GossipClock;
  /** 0 to 1. */
  readonly random: () => number;
  readonly logger: Logger;
}
