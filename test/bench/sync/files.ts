/** The files that the bench `sync` copies, and the judge of their copies. */
import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { output } from "../../../tools/scripts/command.mjs";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

export const ROWS = ["small", "mixed", "large"] as const;
export type Row = (typeof ROWS)[number];

const RECORD_BYTES = 50_000;
/** Roughly what the headers of a record take. */
const HEADER_BYTES = 400;

/** The size of each file in bytes. @param share - of the full number of files, or of the size of the large one */
export function sizesOf(row: Row, share: number): readonly number[] {
  if (row === "large") return [200e6 * share];
  const length = Math.ceil((row === "small" ? 1_000 : 400) * share);
  // From 10 kB to 3 MB, evenly on a logarithmic scale.
  return Array.from({ length }, (_, at) => (row === "small" ? 20_000 : 10_000 * 300 ** ((at + 0.5) / length)));
}

/** A compressed WARC file of about this size. Its records have digests, and random bodies without text. */
export function warcFile(name: string, sizeBytes: number): Buffer {
  const length = Math.ceil(sizeBytes / RECORD_BYTES);
  const headers = { "Content-Type": "application/octet-stream" };
  const records = Array.from({ length }, (_, at) => {
    const block = httpResponse({ headers, body: randomBytes(Math.round(sizeBytes / length) - HEADER_BYTES) });
    return gzipSync(warcRecord({ uri: `https://files.example.org/${name}/${at}`, block }), { level: 1 });
  });
  return Buffer.concat(records);
}

/** What `sha256sum` finds in the files below a folder, whatever their names. */
export async function digestsIn(folder: string): Promise<string> {
  const lines = await output("find", [folder, "-type", "f", "-exec", "sha256sum", "{}", "+"]);
  return (lines.match(/^[0-9a-f]{64}/gm) ?? []).toSorted().join("\n");
}
