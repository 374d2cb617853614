/** A fuzz target: a parser of untrusted input, seed inputs, and invariants that must hold for every input. */
import type { FuzzInput } from "./mutate.ts";

export interface FuzzTarget {
  /** Scripts whose coverage guides the fuzzer: all of ours that the target loads, and libraries that parse. */
  readonly watched: RegExp;
  /** Run first in every run: typical inputs of every kind, and earlier findings. */
  readonly seeds: () => readonly FuzzInput[];
  /** Tokens that the parser treats specially. */
  readonly words: readonly (string | Uint8Array)[];
  /** Processor time that one input of 64 KiB may take, milliseconds. Several times what the worst seed takes. */
  readonly maxCpuMs: number;
  /** Throws if the parser violates an invariant. @param folder - for files, removed afterwards */
  readonly exercise: (bytes: Uint8Array, folder: string) => void | Promise<void>;
}

/** Ignores the errors that the parser is specified to throw. */
export function unlessRefused<T>(refusal: abstract new (...args: never[]) => Error, work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof refusal) return undefined;
    throw error;
  }
}

/** A finding that the target itself detected. */
export function mustHold(holds: boolean, what: string): void {
  if (!holds) throw new Error(what);
}

/** Seeds of a target whose inputs are single texts or byte strings. */
export function plainSeeds(seeds: readonly (string | Uint8Array)[]): FuzzInput[] {
  return seeds.map((seed) => ({ wrapping: "plain", pieces: [Buffer.from(seed)] }));
}
