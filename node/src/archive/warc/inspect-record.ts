/**
 * Reads one record's block once and finds what indexes and checks need: the HTTP head, whether the digests match, the
 * digest of the payload, and the first bytes of a request's body.
 */
import { inspectInMemory } from "./inspect-in-memory.ts";
import { inspectStreamed } from "./inspect-streamed.ts";
import type { ArchiveRecord, InspectedRecord } from "./record.ts";

/**
 * Returns a promise only for a block that has to be streamed. Most blocks are in memory, and a promise for each would
 * cost more than the inspection.
 *
 * @throws {WarcError} `BLOCK_DAMAGED`, as a rejected promise, when the block cannot be read to its end
 */
export function inspectRecord(record: ArchiveRecord): InspectedRecord | Promise<InspectedRecord> {
  const { bytes } = record.block;
  return bytes === undefined ? inspectStreamed(record) : inspectInMemory(record, bytes);
}
