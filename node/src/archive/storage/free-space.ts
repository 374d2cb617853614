/**
 * Computes the free space that is announced to peers. The figure is coarse and changes rarely, because it is part of
 * the peer record, which is sent to every node of the federation on each change.
 */
import { statfsSync } from "node:fs";

const RECHECK_MS = 10 * 60_000;

/** A power of two. The previously announced value is kept while it is close enough. */
export function advertisedSpace(freeBytes: number, advertisedBefore: number | undefined): number {
  if (freeBytes < 1) return 0;
  const isNear =
    advertisedBefore !== undefined && freeBytes >= advertisedBefore * 0.75 && freeBytes < advertisedBefore * 3;
  return isNear ? advertisedBefore : 2 ** Math.floor(Math.log2(freeBytes));
}

export class FreeSpace {
  readonly #dataDir: string;
  readonly #reserveBytes: number;
  readonly #monotonicMs: () => number;
  #freeBytes: number | undefined;
  #checkedMs = Number.NEGATIVE_INFINITY;

  /** @param reserveBytes - space to keep free */
  constructor(
    { dataDir, reserveBytes }: { readonly dataDir: string; readonly reserveBytes: number },
    monotonicMs: () => number,
  ) {
    this.#dataDir = dataDir;
    this.#reserveBytes = reserveBytes;
    this.#monotonicMs = monotonicMs;
  }

  /** @returns `undefined` if the free space cannot be read */
  advertised(before: number | undefined): number | undefined {
    if (this.#monotonicMs() - this.#checkedMs >= RECHECK_MS) {
      this.#checkedMs = this.#monotonicMs();
      this.#freeBytes = freeOn(this.#dataDir);
    }
    return this.#freeBytes === undefined ? undefined : advertisedSpace(this.#freeBytes - this.#reserveBytes, before);
  }
}

function freeOn(folder: string): number | undefined {
  try {
    const { bavail, bsize } = statfsSync(folder);
    return bavail * bsize;
  } catch {
    return undefined;
  }
}
