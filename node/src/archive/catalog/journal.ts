/**
 * The journal has one line for each file that was ever stored or withdrawn, in order, with its collection, name and
 * time. Every index can be rebuilt from the journal and the files. If a collection has several lines for a file, the
 * last one applies.
 *
 * Other lines hold values that users set, such as the description of a collection (`../edits/edits.ts`). A version that does
 * not know a line type skips it.
 */
import { closeSync, fstatSync, fsyncSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";
import { type FileOrigin, readOrigin } from "../../model/files/file-origin.ts";
import { type Cause, type Decider, readCause } from "../history/withdrawal-cause.ts";
import {
  type DigestRecord,
  indexAfter,
  JournalDigests,
  readRange,
  recordsOf,
  truncateDigests,
  writeAt,
} from "./journal-digests.ts";

/** The metadata of a file that cannot be derived from its content. */
export interface JournalEntry {
  readonly collection: string;
  readonly hash: string;
  readonly filename: string | undefined;
  readonly size: number;
  /** Absent if it was not recorded. */
  readonly origin?: FileOrigin | undefined;
  /** RFC 3339. The last member of a line, where `replica-position.ts` of every version finds it. */
  readonly receivedAt: string;
}

/** Records that a collection no longer holds a file. The collection accepts it again only on explicit request. */
export interface Withdrawal {
  readonly collection: string;
  readonly hash: string;
  /** Hash of a longer file that begins with this one and took its place. */
  readonly replacedBy?: string | undefined;
  /** Earlier releases wrote neither. Only `../history/decode.ts` can tell what a line means. */
  readonly cause?: Cause | undefined;
  readonly by?: Decider | undefined;
  readonly isDateUnknown?: boolean | undefined;
  /** RFC 3339. The last member of a line, like `receivedAt`. */
  readonly withdrawnAt: string;
}

/** A value that a user set. The last one for a kind and key applies. */
export interface Edit {
  /** What the value is, such as `change`. */
  readonly kind: string;
  /** Identifies the value among those of its kind. */
  readonly key: string;
  /** JSON; `null` deletes the value. */
  readonly value: unknown;
  /** Absent for values that apply to the whole archive. */
  readonly collection?: string | undefined;
  /** Empty if no name was given. */
  readonly author: string;
  /** RFC 3339. */
  readonly editedAt: string;
}

/** A journal line and the offset after it. */
export interface JournalLine {
  readonly entry: JournalEntry | undefined;
  readonly withdrawal: Withdrawal | undefined;
  /** All three are absent when the line cannot be read. */
  readonly edit?: Edit | undefined;
  readonly end: number;
}

const READ_BYTES = 1 << 16;

export class Journal {
  readonly #file: number;
  readonly #path: string;
  readonly #keepsDigests: boolean;

  /** Truncates a last line that a crash left incomplete. @param keepsDigests - for the one writer of an archive's journal */
  constructor(path: string, { keepsDigests = false } = {}) {
    this.#file = openSync(path, "a+");
    this.#path = path;
    this.#keepsDigests = keepsDigests;
    const bytes = this.bytes;
    using digests = new JournalDigests(path);
    // A line that has a digest was complete, so the lack of its line feed is damage.
    const digested = digests.lastWithin(bytes)?.end ?? 0;
    if (this.#endOfLastLine(bytes) < digested) this.#endLineAt(digested);
    const whole = this.#endOfLastLine(bytes);
    if (whole < bytes) ftruncateSync(this.#file, whole);
    if (keepsDigests) this.#addDigests(digests, digests.truncate(whole), whole);
  }

  /** Length of all whole lines. */
  get bytes(): number {
    return fstatSync(this.#file).size;
  }

  /** Appends a line for each entry. All are on disk when this returns. */
  append(...entries: readonly (JournalEntry | Withdrawal | Edit)[]): void {
    this.appendLines(Buffer.from(entries.map((entry) => `${JSON.stringify(entry)}\n`).join("")));
  }

  /** Appends whole lines as they are. They are on disk when this returns. */
  appendLines(lines: Uint8Array): void {
    const start = this.bytes;
    using digests = this.#keepsDigests ? new JournalDigests(this.#path) : undefined;
    const last = digests?.truncate(start);
    // Damage must not swallow the new line.
    if (last?.end === start && readRange(this.#file, { start: start - 1, end: start })[0] !== 10)
      this.#endLineAt(start);
    for (let at = 0; at < lines.length;) at += writeSync(this.#file, lines, at);
    fsyncSync(this.#file);
    if (digests !== undefined) this.#addDigests(digests, last, start, lines);
  }

  /** Removes everything that was appended since the journal had this length. */
  truncate(bytes: number): void {
    if (bytes < this.bytes) truncateDigests(this.#path, bytes);
    ftruncateSync(this.#file, bytes);
    fsyncSync(this.#file);
  }

  /** Lines from a position on. */
  *linesFrom(position: number): Generator<JournalLine, void> {
    for (const { lines, offset } of this.chunks(position, this.bytes)) {
      for (let from = 0, to = 0; from < lines.length; from = to) {
        to = lines.indexOf(10, from) + 1;
        yield { ...parseLine(lines.toString("utf8", from, to)), end: offset + to };
      }
    }
  }

  /** The whole lines between two offsets, some at a time. */
  chunks(start: number, end: number): ReturnType<typeof journalChunks> {
    return journalChunks(this.#file, start, end);
  }

  close(): void {
    closeSync(this.#file);
  }

  /** Adds late digests for the lines between the last record and `start`, and then the digests of the new lines. */
  #addDigests(digests: JournalDigests, last: DigestRecord | undefined, start: number, added?: Uint8Array): void {
    let index = indexAfter(last);
    try {
      for (const { lines, offset } of this.chunks(last?.end ?? 0, start)) {
        const records = recordsOf(lines, { start: offset, index, isLate: true });
        digests.write(records);
        index += records.length;
      }
      if (added !== undefined) digests.write(recordsOf(added, { start, index, isLate: false }));
    } catch {
      // A full volume must not prevent a start or a takedown. Checks count the lines as unverified, and the next write catches up.
    }
  }

  /** Opens the file again, because `#file` can only append. */
  #endLineAt(end: number): void {
    using opened = new DisposableStack();
    writeAt(opened.adopt(openSync(this.#path, "r+"), closeSync), Buffer.from("\n"), end - 1);
  }

  #endOfLastLine(bytes: number): number {
    const buffer = Buffer.alloc(READ_BYTES);
    for (let end = bytes; end > 0;) {
      const start = Math.max(0, end - buffer.length);
      const read = readSync(this.#file, buffer, 0, end - start, start);
      const newline = buffer.subarray(0, read).lastIndexOf(10);
      if (newline !== -1) return start + newline + 1;
      end = start;
    }
    return 0;
  }
}

/** Like `Journal.chunks`, for a reader. */
export function* journalChunks(
  file: number,
  start: number,
  end: number,
): Generator<{ readonly lines: Buffer; readonly offset: number }, void> {
  for (let offset = start, wanted = READ_BYTES; offset < end;) {
    const buffer = Buffer.allocUnsafe(Math.min(wanted, end - offset));
    const read = readSync(file, buffer, 0, buffer.length, offset);
    const whole = buffer.subarray(0, read).lastIndexOf(10) + 1;
    if (whole === 0 && read < wanted) return;
    if (whole === 0) wanted *= 2;
    else yield { lines: buffer.subarray(0, whole), offset };
    offset += whole;
  }
}

const UNREADABLE = { entry: undefined, withdrawal: undefined };

/** A damaged line is skipped and does not affect the others. The hash is checked, because it becomes part of a path. */
export function parseLine(line: string): Omit<JournalLine, "end"> {
  try {
    const parsed = (JSON.parse(line) ?? {}) as Partial<JournalEntry & Withdrawal & Edit>;
    if (parsed.kind !== undefined) return { ...UNREADABLE, edit: editIn(parsed) };
    const { collection, hash, filename, size, receivedAt, withdrawnAt } = parsed;
    if (typeof collection !== "string" || typeof hash !== "string" || !isSha256Hex(hash)) return UNREADABLE;
    if (typeof withdrawnAt === "string")
      return { entry: undefined, withdrawal: { collection, hash, ...decisionIn(parsed), withdrawnAt } };
    if (typeof size !== "number" || typeof receivedAt !== "string") return UNREADABLE;
    const name = typeof filename === "string" ? filename : undefined;
    const origin = readOrigin(parsed.origin);
    return {
      entry: { collection, hash, filename: name, size, ...(origin && { origin }), receivedAt },
      withdrawal: undefined,
    };
  } catch {
    return UNREADABLE;
  }
}

export function isReadable(line: string): boolean {
  const { entry, withdrawal, edit } = parseLine(line);
  return (entry ?? withdrawal ?? edit) !== undefined || line.trim() === "";
}

function decisionIn({ replacedBy, cause, by, isDateUnknown }: Partial<Withdrawal>): Partial<Withdrawal> {
  return {
    ...(typeof replacedBy === "string" && isSha256Hex(replacedBy) && { replacedBy }),
    ...(cause !== undefined && { cause: readCause(cause), by: by === "owner" ? by : "archive" }),
    ...(isDateUnknown === true && { isDateUnknown }),
  };
}

function editIn({ kind, key, value, collection, author, editedAt }: Partial<Edit>): Edit | undefined {
  if (typeof kind !== "string" || typeof key !== "string" || value === undefined) return undefined;
  if (typeof author !== "string" || typeof editedAt !== "string") return undefined;
  return { kind, key, value, collection: typeof collection === "string" ? collection : undefined, author, editedAt };
}
