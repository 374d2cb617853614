/** Stores lists in `sites.db` as JSON, which is compressed unless it is short. Pure. */
import { deflateRawSync, inflateRawSync } from "node:zlib";

const MIN_COMPRESSED_CHARS = 1_000;

export function packed(list: readonly unknown[]): string | Uint8Array {
  const json = JSON.stringify(list);
  return json.length < MIN_COMPRESSED_CHARS ? json : deflateRawSync(json, { level: 3 });
}

export const unpacked = (stored: unknown): readonly unknown[] =>
  JSON.parse(stored instanceof Uint8Array ? inflateRawSync(stored).toString() : String(stored)) as unknown[];
