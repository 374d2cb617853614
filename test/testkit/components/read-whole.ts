/** Reads a file as the archive does: indexes it, then reads each record at its indexed offset. */
import { readCaptures } from "../../../node/src/archive/captures/read-captures.ts";
import { memorySource } from "../../../node/src/archive/warc/byte-source.ts";
import { openPayload } from "../../../node/src/archive/warc/payload.ts";
import type { CaptureRow } from "../../../node/src/archive/warc/record.ts";
import { readRecordAt } from "../../../node/src/archive/warc/record-reader.ts";

export async function readWhole(bytes: Uint8Array) {
  const rows: CaptureRow[] = [];
  const source = memorySource(bytes);
  const report = await readCaptures(source, { row: (row) => void rows.push(structuredClone(row)) });
  const bodies: string[] = [];
  for (const { place } of rows) {
    await using opened = await readRecordAt(source, place);
    const parts: Uint8Array[] = [];
    for await (const part of (await openPayload(opened.record)).body) parts.push(part);
    bodies.push(Buffer.concat(parts).toString("latin1"));
  }
  return { rows, report, bodies };
}
