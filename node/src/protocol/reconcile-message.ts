/**
 * Messages of `POST /sync/reconcile`, by which two archives find out which files only one of them has. They are byte
 * for byte those of the Negentropy protocol, version 1 (<https://github.com/hoytech/negentropy>). A message divides the
 * sorted list of all items into ranges, and for each range has a skip marker, a fingerprint, or its ids.
 */
import { ReconcileError } from "./errors.ts";

export const RECONCILE_LIMITS = {
  messageBytes: 256 * 1024,
  /** More than a valid message of that size can have: of two adjacent ranges, one holds a fingerprint or ids. */
  ranges: 32_768,
  /** Maximum number of messages from one side. */
  rounds: 64,
} as const;

export const RECONCILE_TYPE = "application/vnd.asfp.rbsr";
export const ID_BYTES = 32;
export const FINGERPRINT_BYTES = 16;
/** First byte of each message. */
export const RECONCILE_VERSION = 0x61;

/** A position in the order of items (by time, then id), just before the first item that is not smaller. */
export interface Bound {
  /** `Infinity`: after all items. */
  readonly time: number;
  /** First bytes of an id; the others are zero. */
  readonly prefix: Uint8Array;
}

/** The other side's description of the items between the previous range and `upper`. */
export type Range = { readonly upper: Bound } & (
  | { readonly kind: "skip" }
  | { readonly kind: "fingerprint"; readonly fingerprint: Uint8Array }
  /** Concatenated, `ID_BYTES` each. */
  | { readonly kind: "ids"; readonly ids: Uint8Array }
);

const NO_PREFIX = new Uint8Array(0);
export const BEGIN: Bound = { time: 0, prefix: NO_PREFIX };
export const END: Bound = { time: Number.POSITIVE_INFINITY, prefix: NO_PREFIX };
const KINDS = { skip: 0, fingerprint: 1, ids: 2 } as const;

export function compareBounds(one: Bound, other: Bound): number {
  return one.time === other.time ? comparePrefixes(one.prefix, other.prefix) : one.time - other.time;
}

function refusal(reason: string): ReconcileError {
  return new ReconcileError("BAD_MESSAGE", { reason });
}

function comparePrefixes(one: Uint8Array, other: Uint8Array): number {
  for (let at = 0; at < Math.max(one.length, other.length); at += 1) {
    const difference = (one[at] ?? 0) - (other[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** @throws {ReconcileError} also when it has more ranges than `RECONCILE_LIMITS` allows, or they are out of order */
export function parseRanges(message: Uint8Array): readonly Range[] {
  const reader = new Reader(message);
  if (message.length > RECONCILE_LIMITS.messageBytes) throw refusal("message too long");
  if (reader.bytes(1)[0] !== RECONCILE_VERSION) throw refusal("of another version");
  const ranges: Range[] = [];
  let before = BEGIN;
  while (!reader.isAtEnd) {
    if (ranges.length === RECONCILE_LIMITS.ranges) throw refusal("too many ranges");
    const upper = reader.bound();
    if (compareBounds(upper, before) < 0) throw refusal("ranges out of order");
    ranges.push(reader.range(upper));
    before = upper;
  }
  return ranges;
}

class Reader {
  readonly #message: Uint8Array;
  #at = 0;
  #time = 0;

  constructor(message: Uint8Array) {
    this.#message = message;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#message.length;
  }

  bytes(length: number): Uint8Array {
    const end = this.#at + length;
    if (end > this.#message.length) throw refusal("it ends too early");
    const found = this.#message.subarray(this.#at, end);
    this.#at = end;
    return found;
  }

  /**
   * A varint: seven bits per byte, most significant first. Uses arithmetic, because shifts would truncate to 32 bits.
   */
  number(): number {
    for (let value = 0; ;) {
      const byte = this.bytes(1)[0] ?? 0;
      value = value * 128 + (byte % 128);
      if (value > Number.MAX_SAFE_INTEGER) throw refusal("a number beyond 2^53");
      if (byte < 128) return value;
    }
  }

  /** A time is encoded as the difference from the previous one plus one; zero means infinity. */
  bound(): Bound {
    const encoded = this.number();
    this.#time = encoded === 0 ? Number.POSITIVE_INFINITY : this.#time + encoded - 1;
    const length = this.number();
    if (length > ID_BYTES) throw refusal("an id that is too long");
    return { time: this.#time, prefix: this.bytes(length) };
  }

  range(upper: Bound): Range {
    const kind = this.number();
    if (kind === KINDS.skip) return { upper, kind: "skip" };
    if (kind === KINDS.fingerprint) return { upper, kind: "fingerprint", fingerprint: this.bytes(FINGERPRINT_BYTES) };
    if (kind === KINDS.ids) return { upper, kind: "ids", ids: this.bytes(this.number() * ID_BYTES) };
    throw refusal("a range of an unknown kind");
  }
}

/** Builds a message. The most recently written part can be discarded. */
export class MessageWriter {
  #bytes = new Uint8Array(4_096);
  #length = 0;
  #time = 0;

  constructor() {
    this.#append(Uint8Array.of(RECONCILE_VERSION));
  }

  get length(): number {
    return this.#length;
  }

  /** Only the final bound may follow, because times are encoded relative to the previous one. */
  cutTo(length: number): void {
    this.#length = length;
  }

  skip(upper: Bound): void {
    this.#begin(upper, KINDS.skip);
  }

  fingerprint(upper: Bound, fingerprint: Uint8Array): void {
    this.#begin(upper, KINDS.fingerprint);
    this.#append(fingerprint);
  }

  ids(upper: Bound, ids: Uint8Array): void {
    this.#begin(upper, KINDS.ids);
    this.#append(encodeNumber(ids.length / ID_BYTES));
    this.#append(ids);
  }

  message(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  #begin({ time, prefix }: Bound, kind: number): void {
    this.#append(encodeNumber(time === Number.POSITIVE_INFINITY ? 0 : time - this.#time + 1));
    this.#time = time;
    this.#append(encodeNumber(prefix.length));
    this.#append(prefix);
    this.#append(encodeNumber(kind));
  }

  #append(bytes: Uint8Array): void {
    const length = this.#length + bytes.length;
    if (length > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(length, this.#bytes.length * 2));
      larger.set(this.#bytes.subarray(0, this.#length));
      this.#bytes = larger;
    }
    this.#bytes.set(bytes, this.#length);
    this.#length = length;
  }
}

export function encodeNumber(value: number): Uint8Array {
  const digits = [value % 128];
  for (let rest = Math.floor(value / 128); rest > 0; rest = Math.floor(rest / 128)) digits.unshift((rest % 128) + 128);
  return Uint8Array.from(digits);
}
