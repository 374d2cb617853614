/**
 * Remembers which rows an export has written, and finds those that the archive no longer shows. Each row makes two claims:
 * that its capture is visible, and that its content is. The present list of captures confirms them or not.
 */
import { hash } from "node:crypto";
import type { ExportRow } from "../../archive/services/export-service.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { captureOfCursor, parseCursor } from "../../features/read/exports/cursor.ts";

const captureOf = (row: ExportRow): string => captureOfCursor(row.cursor ?? "");

/** The content of a revisit is that of its original, which can be withdrawn alone, and another may then take its place. */
function contentClaim(row: ExportRow): string | undefined {
  if (row.kind === "capture") return JSON.stringify(row);
  if (row.kind === "gap") return undefined;
  const hasLink = row.kind === "link" && row.relation !== "redirect";
  const hasText = row.kind === "text" && `${row.title}${row.text}${row.hiddenText}` !== "";
  return hasLink || hasText ? bodyClaim(row, row.originalDigest) : undefined;
}

const bodyClaim = (row: ExportRow, originalDigest: string | null | undefined): string =>
  `body ${captureOf(row)} ${digestKey(originalDigest ?? "-")}`;

/** Claims are kept as 52 bits of their hashes, because an export can have a hundred million captures. */
const numberOf = (claim: string): number => Number.parseInt(hash("sha256", claim).slice(0, 13), 16);

export class WrittenRows {
  #claims = new Float64Array(1_024);
  #count = 0;
  #latest: readonly (string | undefined)[] = [];

  add(row: ExportRow): void {
    const claims = [captureOf(row), contentClaim(row)];
    for (const claim of claims) if (claim !== undefined && !this.#latest.includes(claim)) this.#push(numberOf(claim));
    this.#latest = claims;
  }

  #push(claim: number): void {
    if (this.#count === this.#claims.length)
      this.#claims = new Float64Array(this.#claims.buffer.transfer(2 * this.#claims.byteLength));
    this.#claims[this.#count] = claim;
    this.#count += 1;
  }

  /** @param isOfCaptures - whether the written rows are capture rows */
  review(isOfCaptures: boolean): Review {
    return new Review(this.#claims.subarray(0, this.#count).sort(), isOfCaptures);
  }
}

export class Review {
  readonly #claims: Float64Array;
  readonly #isConfirmed: Uint8Array;
  readonly #isOfCaptures: boolean;
  /** The present rows of captures whose file or original has changed. */
  readonly #changed = new Map<string, ExportRow>();

  constructor(sortedClaims: Float64Array, isOfCaptures: boolean) {
    this.#claims = sortedClaims;
    this.#isConfirmed = new Uint8Array(sortedClaims.length);
    this.#isOfCaptures = isOfCaptures;
  }

  /** Takes a row of the present list of captures. */
  confirm(present: ExportRow): void {
    if (present.kind !== "capture" || !this.#confirm(captureOf(present))) return;
    if (!this.#isOfCaptures) {
      if (present.original !== null) this.#confirm(bodyClaim(present, present.original?.digest));
    } else if (!this.#confirm(JSON.stringify(present))) this.#changed.set(captureOf(present), present);
  }

  get isAllConfirmed(): boolean {
    return !this.#isConfirmed.includes(0);
  }

  /** What takes the place of a written row: itself, another row, or nothing. */
  corrected(row: ExportRow): ExportRow | undefined {
    const holds = (claim: string | undefined) =>
      claim === undefined || this.#isConfirmed[this.#firstFrom(numberOf(claim))] === 1;
    if (!holds(captureOf(row))) return undefined;
    if (holds(contentClaim(row))) return row;
    if (row.kind === "capture") return this.#changed.get(captureOf(row));
    const { collection, url, timestamp, cursor = "" } = row;
    const isFirst = parseCursor(cursor)?.row === 1;
    return isFirst ? { kind: "gap", collection, url, timestamp, reason: "original-missing", cursor } : undefined;
  }

  /** @returns whether a written row has made this claim */
  #confirm(claim: string): boolean {
    const number = numberOf(claim);
    const first = this.#firstFrom(number);
    for (let at = first; this.#claims[at] === number; at += 1) this.#isConfirmed[at] = 1;
    return this.#claims[first] === number;
  }

  #firstFrom(number: number): number {
    let [low, high] = [0, this.#claims.length];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.#claims[middle] ?? 0) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
