/** Decides whether the checkout costs clearly more than a release. Pure. */
import { percentile } from "../table.ts";

export const STEPS = ["start", "command", "upload", "search", "replay", "sync"] as const;
export type Step = (typeof STEPS)[number];

export interface Cost {
  readonly processorMs: number;
  readonly peakBytes: number;
}

export type Round = Readonly<Record<Step, Cost>>;

/**
 * An increase counts if it exceeds both. The floor keeps noise in small figures from failing a run. Processor time has the wider
 * ratio because it varies with other load on the same cores.
 */
const TOLERANCES: Readonly<Record<keyof Cost, { readonly ratio: number; readonly floor: number }>> = {
  processorMs: { ratio: 1.5, floor: 100 },
  peakBytes: { ratio: 1.2, floor: 15e6 },
};

export interface Comparison {
  readonly released: number;
  readonly checkout: number;
  readonly isWorse: boolean;
}

/** Compares the medians of the rounds. @throws {RangeError} a figure is missing, which must not pass as "not worse" */
export function compare(
  step: Step,
  measure: keyof Cost,
  rounds: { readonly released: readonly Round[]; readonly checkout: readonly Round[] },
): Comparison {
  const medianOf = (ofProgram: readonly Round[]): number => {
    const values = ofProgram.map((round) => round[step][measure]);
    if (values.length === 0 || !values.every(Number.isFinite)) throw new RangeError(`${step} has no ${measure}`);
    return percentile(values, 0.5);
  };
  const [released, checkout] = [medianOf(rounds.released), medianOf(rounds.checkout)];
  const { ratio, floor } = TOLERANCES[measure];
  return { released, checkout, isWorse: checkout > released * ratio && checkout - released > floor };
}
