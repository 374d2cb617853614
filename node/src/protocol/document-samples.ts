/**
 * Estimates how many documents several archives hold together, with copies counted once. Each archive sends a sample
 * of its documents: those with the lowest hashes. Samples can be merged into the sample of all the archives, so
 * several archives get the same numbers as one archive that holds everything. Ranking uses these numbers, in a single
 * archive too. Pure.
 */

/** Below this many documents, the sample is the whole set and the count is exact. Above, it is within about 3 %. */
export const DOCUMENT_SAMPLE = 1_024;
/** Hashes are integers below this. */
export const HASH_SPACE = 2 ** 32;
const HASH_BYTES = 4;

/**
 * The expected number of hashes below the likely bound. With uniform hashes, the chance of too few for a sample is
 * 10^-12.
 */
const EXPECTED = 1.25 * DOCUMENT_SAMPLE;

/** A bound that almost always has enough hashes below it for a sample. */
export function likelyBound(hashes: number): number {
  return hashes <= EXPECTED ? HASH_SPACE : (HASH_SPACE * EXPECTED) / hashes;
}

/** Sorted and distinct. @param hashes - of a set's documents, in any order, possibly with duplicates */
export function sampleOf(hashes: Uint32Array): Uint32Array {
  for (let below = likelyBound(hashes.length); ; below *= 2) {
    const distinct = distinctBelow(hashes, below);
    if (distinct.length >= DOCUMENT_SAMPLE || below >= HASH_SPACE) return distinct.slice(0, DOCUMENT_SAMPLE);
  }
}

/** Plain loops, because they run for every word of a query. */
function distinctBelow(hashes: Uint32Array, bound: number): Uint32Array {
  const lowest = new Uint32Array(hashes.length);
  let count = 0;
  for (let at = 0; at < hashes.length; at += 1) {
    const hash = hashes[at] ?? 0;
    if (hash >= bound) continue;
    lowest[count] = hash;
    count += 1;
  }
  const sorted = lowest.subarray(0, count).sort();
  let kept = Math.min(1, count);
  for (let at = 1; at < count; at += 1) {
    const hash = sorted[at] ?? 0;
    if (hash === sorted[at - 1]) continue;
    sorted[kept] = hash;
    kept += 1;
  }
  return sorted.subarray(0, kept);
}

/** @param samples - each sorted and distinct */
export function joinSamples(samples: readonly Uint32Array[]): Uint32Array {
  if (samples.length <= 1) return samples[0] ?? new Uint32Array();
  const half = samples.length >> 1;
  return joinTwo(joinSamples(samples.slice(0, half)), joinSamples(samples.slice(half)));
}

function joinTwo(a: Uint32Array, b: Uint32Array): Uint32Array {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const joined = new Uint32Array(Math.min(DOCUMENT_SAMPLE, a.length + b.length));
  let count = 0;
  let inA = 0;
  let inB = 0;
  for (; count < joined.length && inA < a.length && inB < b.length; count += 1) {
    const ofA = a[inA] ?? 0;
    const ofB = b[inB] ?? 0;
    joined[count] = Math.min(ofA, ofB);
    inA += Number(ofA <= ofB);
    inB += Number(ofB <= ofA);
  }
  const rest = (inA < a.length ? a.subarray(inA) : b.subarray(inB)).subarray(0, joined.length - count);
  joined.set(rest, count);
  return joined.subarray(0, count + rest.length);
}

export function countOf(sample: Uint32Array): number {
  const highest = sample.at(-1);
  if (sample.length < DOCUMENT_SAMPLE || highest === undefined) return sample.length;
  // Among N uniform numbers, the n-th lowest is near n/N of the range.
  return Math.round(((DOCUMENT_SAMPLE - 1) * HASH_SPACE) / highest);
}

export function packSample(sample: Uint32Array): string {
  const view = new DataView(new ArrayBuffer(sample.length * HASH_BYTES));
  for (let at = 0; at < sample.length; at += 1) view.setUint32(at * HASH_BYTES, sample[at] ?? 0);
  return Buffer.from(view.buffer).toString("base64");
}

/** Reads a sample that a peer sent. It is sorted and truncated if necessary, because it is untrusted. */
export function unpackSample(text: string): Uint32Array {
  const bytes = Buffer.from(text, "base64");
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const hashes = new Uint32Array(Math.floor(bytes.length / HASH_BYTES));
  let isSample = hashes.length <= DOCUMENT_SAMPLE;
  for (let at = 0, before = -1; at < hashes.length; at += 1) {
    const hash = view.getUint32(at * HASH_BYTES);
    isSample &&= hash > before;
    hashes[at] = hash;
    before = hash;
  }
  return isSample ? hashes : sampleOf(hashes);
}
