/**
 * Passes the captures of one file from the parser thread to the catalog writer thread, as JSON lines in a temporary
 * file.
 */
import { closeSync, createReadStream, openSync, readSync, writeSync } from "node:fs";
import type { CaptureRow } from "../warc/index.ts";

const READ_BYTES = 1 << 18;

export class SpoolWriter implements Disposable {
  readonly #file: number;
  #rows = 0;

  constructor(path: string) {
    this.#file = openSync(path, "wx");
  }

  get rows(): number {
    return this.#rows;
  }

  /** Writes unbuffered, so that no row is lost if the thread dies at the next record. The call costs 1 µs. */
  write(row: CaptureRow): void {
    const line = Buffer.from(`${JSON.stringify(row)}\n`);
    for (let at = 0; at < line.length;) at += writeSync(this.#file, line, at);
    this.#rows += 1;
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }
}

/** Counts the captures that a thread had written before it died. An incomplete last line does not count. */
export async function countSpooled(
  path: string,
): Promise<{ readonly rows: number; readonly last: CaptureRow | undefined }> {
  let rows = 0;
  let line = Buffer.alloc(0);
  let rest = Buffer.alloc(0);
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    const text = Buffer.concat([rest, chunk]);
    let start = 0;
    for (let end = text.indexOf(10); end !== -1; end = text.indexOf(10, start)) {
      line = text.subarray(start, end);
      rows += 1;
      start = end + 1;
    }
    rest = text.subarray(start);
  }
  return { rows, last: rows === 0 ? undefined : (JSON.parse(line.toString()) as CaptureRow) };
}

/** The rows in the order they were written. */
export function* readSpool(path: string): Generator<CaptureRow, void> {
  const file = openSync(path, "r");
  try {
    const buffer = Buffer.alloc(READ_BYTES);
    let pending = Buffer.alloc(0);
    for (let read = readSync(file, buffer); read > 0; read = readSync(file, buffer)) {
      pending = Buffer.concat([pending, buffer.subarray(0, read)]);
      let start = 0;
      for (let end = pending.indexOf(10); end !== -1; end = pending.indexOf(10, start)) {
        yield JSON.parse(pending.toString("utf8", start, end)) as CaptureRow;
        start = end + 1;
      }
      pending = pending.subarray(start);
    }
  } finally {
    closeSync(file);
  }
}
