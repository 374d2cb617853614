/** Who answered a look-up across archives. */

/** The outcome of asking one archive for captures. */
export interface CaptureQueryOutcome {
  /** Absent: this node if it has answered, and otherwise archives that it cannot name. */
  readonly nodeId: string | undefined;
  readonly hasAnswered: boolean;
  /** Its access rules forbid the look-up, which does not count as an answer. */
  readonly hasRefused?: boolean;
  /** A limit on peers, time or requests left it out, or it is away. */
  readonly isUnasked?: boolean;
  /** It was already known to be unavailable. */
  readonly isAway?: boolean;
  /** It has captures for which the list has no room. */
  readonly hasMore?: boolean;
}

/** For a read replica, which reaches other archives only through its primary. */
export const UNKNOWN_ARCHIVES: CaptureQueryOutcome = { nodeId: undefined, hasAnswered: false, isAway: true };

/** An archive whose captures an answer may lack, as readers know it. */
export interface MissingArchive {
  /** Absent if it is unknown. */
  readonly name: string | undefined;
  /** Of a Memento or CDX archive: the view that has only its captures, and waits longer. */
  readonly view: string | undefined;
  readonly hasRefused: boolean;
}

/** The outcomes of all look-ups of one request, by `nodeId`. */
export type ArchiveOutcomes = Map<string | undefined, CaptureQueryOutcome>;

/** An archive that has missed one look-up stays missing. */
export function noteOutcomes(known: ArchiveOutcomes | undefined, outcomes: readonly CaptureQueryOutcome[]): void {
  for (const outcome of outcomes) {
    const isOwn = outcome.nodeId === undefined && outcome.hasAnswered;
    if (!isOwn && known?.get(outcome.nodeId)?.hasAnswered !== false) known?.set(outcome.nodeId, outcome);
  }
}
