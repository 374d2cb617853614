/** What `kubectl archive map` shows. It is also the format of its JSON. */

export interface MapContext {
  readonly name: string;
  /** Why it could not be read. Its archives are then unknown, not absent. */
  readonly unknown?: string;
}

export interface MapArchive {
  /** `CONTEXT/NAMESPACE/NAME`, or `outside/` and the node id or another name of an outside archive. */
  readonly id: string;
  /** Tells it from all other archives of the map. */
  readonly label: string;
  /** Absent for an outside archive. */
  readonly context?: string;
  readonly nodeID?: string | undefined;
  readonly state: "Problem" | "Unknown" | "Ready" | "Hibernated" | "Outside";
  readonly reason?: string | undefined;
  /** As the archive counts them, including suspended ones and those without a FederationPeer. */
  readonly peers?: { readonly total: number; readonly reached: number; readonly isCutFromSome: boolean };
}

/** One direction, as the cluster of `from` reports it. */
export interface MapRoute {
  readonly from: string;
  /** Absent for peers that have no FederationPeer. */
  readonly to?: string;
  readonly state: "Cut" | "Unknown" | "Connected" | "Suspended";
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

export interface MapCopy {
  readonly at: string;
  readonly by: "mirror" | "policy";
  readonly state: string;
}

export interface MapCollection {
  readonly name: string;
  /** Absent for a mirror that no SyncPolicy describes. */
  readonly owner?: string | undefined;
  /** The owner's `status.collections[].safety`, or `unknown`. */
  readonly safety: string;
  /** The number of verified copies that every file has, including the owner's. */
  readonly fewestCopies?: number | undefined;
  readonly copies: readonly MapCopy[];
}

export interface FederationMap {
  /** There is an archive, and nothing is cut, at risk or unknown. */
  readonly ok: boolean;
  readonly contexts: readonly MapContext[];
  readonly archives: readonly MapArchive[];
  readonly routes: readonly MapRoute[];
  readonly collections: readonly MapCollection[];
  /** What the map may lack. */
  readonly notes: readonly string[];
}

export const isBroken = ({ state }: MapRoute): boolean => state === "Cut" || state === "Unknown";
export const isAtRisk = ({ safety }: MapCollection): boolean => ["damaged", "orphaned", "at-risk"].includes(safety);
export const isInDoubt = ({ state }: MapArchive): boolean => state === "Problem" || state === "Unknown";
