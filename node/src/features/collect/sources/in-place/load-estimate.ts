/** Estimates how long the rest of a load takes. Pure. */

export interface Amount {
  readonly files: number;
  readonly bytes: number;
}

/** Opening and committing a file takes about as long as reading this many bytes. */
const BYTES_PER_FILE = 500_000;
/** The first moments say more about starting threads than about the files. */
const MIN_ELAPSED_MS = 1_000;

const workOf = ({ files, bytes }: Amount): number => bytes + files * BYTES_PER_FILE;

/** @returns `undefined` while too little is known */
export function remainingSeconds(done: Amount, left: Amount, elapsedMs: number): number | undefined {
  if (workOf(done) === 0 || elapsedMs < MIN_ELAPSED_MS) return undefined;
  return Math.ceil((workOf(left) / workOf(done)) * (elapsedMs / 1_000));
}
