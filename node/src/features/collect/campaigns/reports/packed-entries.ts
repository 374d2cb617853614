/**
 * The entries of all logs of one run, packed outside the heap: about 25 bytes for a result. They are never stored in this
 * form. Members of an entry that this release does not know are left out.
 */
import { type LogEntry, REPORT_LIMITS, type SiteEntry } from "../../../../protocol/campaign-reports.ts";
import type { SiteIndex } from "../definitions/site-index.ts";
import { SiteNumbers } from "./site-numbers.ts";

/** No entry spans two chunks. The largest takes 16 bytes for each file, and 2 KiB more. */
const CHUNK_BYTES = 2 ** 16;
/** A position has 32 bits. */
const MAX_CHUNKS = 2 ** 16;
/** The first number of an entry is the index of its kind, or of its result after those, and these flags. */
const KINDS = ["held", "dropped", "rejected"] as const;
const FLAGS = { hasDetail: 1, hasBrowser: 2, usedBrowser: 4, all: 8 };

class Cursor {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  /** LEB128, without bit operators: they would cut a number to 32 bits. */
  write(...numbers: readonly number[]): void {
    for (let rest of numbers) {
      for (; rest >= 128; rest = Math.floor(rest / 128)) this.bytes[this.at++] = 128 + (rest % 128);
      this.bytes[this.at++] = rest;
    }
  }

  read(): number {
    for (let number = 0, unit = 1; ; unit *= 128) {
      const byte = this.bytes[this.at++] ?? 0;
      number += (byte & 127) * unit;
      if (byte < 128) return number;
    }
  }

  writeText(text: string): void {
    this.write(Buffer.byteLength(text));
    this.at += this.bytes.write(text, this.at);
  }

  readText(): string {
    const length = this.read();
    this.at += length;
    return this.bytes.toString("utf8", this.at - length, this.at);
  }
}

/** Numbers the values that many entries share. */
class Dictionary<Value> {
  readonly #numbers = new Map<Value, number>();
  readonly #values: Value[] = [];

  numberOf(value: Value): number {
    const known = this.#numbers.get(value);
    if (known !== undefined) return known;
    this.#numbers.set(value, this.#values.length);
    return this.#values.push(value) - 1;
  }

  at(number: number): Value {
    return this.#values[number] as Value;
  }
}

const scratch = Buffer.alloc(16 * REPORT_LIMITS.files + 2_048);

export class PackedEntries {
  readonly #sites: SiteNumbers;
  /** Results, kinds of problems and node ids. */
  readonly #words = new Dictionary<string>();
  readonly #versions = new Dictionary<number>();
  readonly #hashes = new Dictionary<string>();
  /** By the number of the hash: the size that was reported first. */
  readonly #sizes: number[] = [];
  readonly #chunks: Buffer[] = [Buffer.alloc(0)];
  /** Of the last chunk. */
  #usedBytes = 0;

  constructor(sites: () => SiteIndex) {
    this.#sites = new SiteNumbers(sites);
  }

  /** @param entry - a valid one @returns its position */
  add(entry: LogEntry): number {
    const out = new Cursor(scratch);
    if (entry.kind === "site") this.#writeSite(out, entry);
    else {
      out.write(KINDS.indexOf(entry.kind) * FLAGS.all);
      if (entry.kind === "rejected")
        out.write(this.#sites.add(entry.site), this.#words.numberOf(entry.crawler), entry.ended);
      else out.write(entry.hashes.length, ...entry.hashes.map((hash) => this.#hashes.numberOf(hash)));
    }
    scratch.copy(this.#chunkWithRoom(out.at), this.#usedBytes, 0, out.at);
    this.#usedBytes += out.at;
    return (this.#chunks.length - 1) * CHUNK_BYTES + this.#usedBytes - out.at;
  }

  at(position: number): LogEntry {
    const from = new Cursor(this.#chunks[Math.floor(position / CHUNK_BYTES)] as Buffer, position % CHUNK_BYTES);
    const head = from.read();
    const kind = KINDS[Math.floor(head / FLAGS.all)];
    if (kind === undefined) return this.#readSite(from, head);
    if (kind !== "rejected")
      return { kind, hashes: Array.from({ length: from.read() }, () => this.#hashes.at(from.read())) };
    return { kind, site: this.#sites.nameAt(from.read()), crawler: this.#words.at(from.read()), ended: from.read() };
  }

  #writeSite(out: Cursor, entry: SiteEntry): void {
    const { site, version, result, pages, bytes, failed, ended, detail, browser, files } = entry;
    const flags =
      (detail === undefined ? 0 : FLAGS.hasDetail) +
      (browser === undefined ? 0 : FLAGS.hasBrowser) +
      (browser === true ? FLAGS.usedBrowser : 0);
    const head = (KINDS.length + this.#words.numberOf(result)) * FLAGS.all + flags;
    const problems = Object.entries(entry.problems);
    out.write(head, this.#sites.add(site), this.#versions.numberOf(version), pages, bytes, failed, ended);
    out.write(problems.length);
    for (const [kind, urls] of problems) out.write(this.#words.numberOf(kind), urls);
    out.write(files.length);
    for (const { hash, size } of files) {
      const number = this.#hashes.numberOf(hash);
      this.#sizes[number] ??= size;
      if (this.#sizes[number] === size) out.write(number * 2);
      else out.write(number * 2 + 1, size);
    }
    if (detail !== undefined) out.writeText(detail);
  }

  #readSite(from: Cursor, head: number): SiteEntry {
    const entry: SiteEntry = {
      kind: "site",
      result: this.#words.at(Math.floor(head / FLAGS.all) - KINDS.length) as SiteEntry["result"],
      site: this.#sites.nameAt(from.read()),
      version: this.#versions.at(from.read()),
      pages: from.read(),
      bytes: from.read(),
      failed: from.read(),
      ended: from.read(),
      problems: {},
      files: [],
    };
    for (let left = from.read(); left > 0; left -= 1) entry.problems[this.#words.at(from.read())] = from.read();
    for (let left = from.read(); left > 0; left -= 1) {
      const code = from.read();
      const size = code % 2 === 0 ? (this.#sizes[code / 2] ?? 0) : from.read();
      entry.files.push({ hash: this.#hashes.at(Math.floor(code / 2)), size });
    }
    if (head & FLAGS.hasDetail) entry.detail = from.readText();
    if (head & FLAGS.hasBrowser) entry.browser = (head & FLAGS.usedBrowser) > 0;
    return entry;
  }

  /** The first chunk grows, because most runs are small. */
  #chunkWithRoom(bytes: number): Buffer {
    const [chunks, needed] = [this.#chunks, this.#usedBytes + bytes];
    const last = chunks.at(-1) as Buffer;
    if (needed <= last.length) return last;
    if (needed <= CHUNK_BYTES) {
      chunks[0] = Buffer.alloc(Math.min(CHUNK_BYTES, needed * 2));
      last.copy(chunks[0]);
    } else {
      if (chunks.length === MAX_CHUNKS) throw new RangeError("the results of one run exceed 4 GiB");
      chunks.push(Buffer.alloc(CHUNK_BYTES));
      this.#usedBytes = 0;
    }
    return chunks.at(-1) as Buffer;
  }
}
