/**
 * Decides when a profile or an inventory is built again. One for which the time ran out may succeed on a quieter machine, or the
 * index may be too large. So while the index stays the same, the number of requests between two attempts doubles. Pure.
 */

export interface SummaryEpochs {
  readonly isDue: boolean;
  /** The epoch to answer with if no summary is due, or if its time runs out. */
  readonly unlessCompleted: string;
}

/**
 * @param state - of the index and the rules. It is the epoch of a complete summary
 * @param known - the epoch of the caller's summary
 */
export function summaryEpochs(state: string, known = ""): SummaryEpochs {
  if (known === state) return { isDue: false, unlessCompleted: state };
  const requests = known.startsWith(`${state} `) ? Number(known.slice(state.length)) + 1 : 1;
  return { isDue: Number.isInteger(Math.log2(requests)), unlessCompleted: `${state} ${requests}` };
}
