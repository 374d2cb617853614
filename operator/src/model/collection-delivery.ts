/** What the ArchiveNode controller tells the controller that writes the status of an ArchiveCollection. */
import type { ArchiveCollectionReason } from "@archivestream/crds";
import type { CollectionReport, SourceReport } from "@archivestream/node/contract";
import type { ArchiveLoss } from "./archive-loss.ts";

/** Several holders of a collection run on one machine. */
export interface SharedMachine {
  readonly sharedMachine: string;
  readonly holdersOnSharedMachine: number;
}

export interface CollectionRefusal {
  readonly reason: Exclude<ArchiveCollectionReason<"Accepted">, "Accepted">;
  readonly message: string;
}

/** What was made of one generation of an object. */
export interface CollectionDecision {
  readonly generation: number;
  /** False if the object has no effect at all. */
  readonly isApplied: boolean;
  readonly refusals: readonly CollectionRefusal[];
  /** The other declarations of its collection, for messages. */
  readonly rivals: readonly string[];
  readonly quotaBytes?: number | undefined;
}

export interface CollectionDelivery extends CollectionDecision {
  /**
   * - `current`: all pods have the present settings, and new ones get them. `behind`: not yet.
   * - `hibernating`: no pod is wanted, but one is still stopping, or the present settings are not stored yet.
   * - `unpolled`: as after a restart of the operator, which says nothing against a stored status.
   */
  readonly pods: "current" | "behind" | "unpolled" | "unavailable" | "hibernating" | "hibernated" | "suspended";
  /** From the status of the ArchiveNode. */
  readonly loss?: ArchiveLoss | undefined;
  readonly report?: CollectionReport | undefined;
  readonly machine?: SharedMachine | undefined;
  /** Undefined while the primary has not said which it has. */
  readonly sources?: readonly SourceReport[] | undefined;
}
