/** The result of a preview. Later releases may add members, effects and codes. */
export interface Effects {
  /** Captures that will no longer be shown; at least so many if `isCut`. */
  readonly captures: number;
  readonly isCut: boolean;
  /** The first of their URLs, and the times of the oldest and the newest. */
  readonly addresses: readonly string[];
  readonly first?: string;
  readonly last?: string;
  /** Other captures that lose their content; at least so many if `areRevisitsCut`. */
  readonly revisits: number;
  readonly areRevisitsCut: boolean;
  /** Files that will no longer be served, and their size. */
  readonly files: number;
  readonly bytes: number;
  /** What becomes visible, and to whom. Nodes of release 0.1 leave it out. */
  readonly shown?: readonly {
    readonly collection: string;
    readonly audience: string;
    readonly captures: number;
    readonly isCut: boolean;
  }[];
  readonly partners: readonly {
    readonly nodeId: string;
    readonly name: string;
    readonly effect: string;
    readonly collection?: string;
  }[];
  readonly notes: readonly { readonly code: string; readonly subject?: string }[];
  readonly removedCopies?: RemovedCopies;
  readonly canUndo: boolean;
}

/** The promised and the last copies that a change removes. */
export interface RemovedCopies {
  /** Numbers of files; at least so many if `isCut`. */
  readonly promised: number;
  readonly last: number;
  readonly isCut: boolean;
  /** The first 20 of each kind. */
  readonly files: readonly {
    readonly collection: string;
    readonly hash: string;
    readonly filename?: string;
    readonly promisedUntil?: string;
    readonly isLast: boolean;
  }[];
}
