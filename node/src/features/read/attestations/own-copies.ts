/** Reads and hashes this archive's copies of a capture, and tells since when this archive itself has held each. */
import { createHash } from "node:crypto";
import type { HeldCapture } from "../../../archive/services/held-captures.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { AttestedContent } from "../../../protocol/attestation.ts";

export interface ReadContent {
  /**
   * What an attestation says about the capture. Its hash is computed from the body, because the digests in WARC files and
   * indexes are only claims of whoever wrote them.
   */
  readonly content: AttestedContent;
  readonly sizeBytes: number;
}

export interface OwnCopy extends ReadContent {
  readonly held: HeldCapture;
  /** Since when this archive has held the copy, in epoch milliseconds. */
  readonly sinceMs: number;
}

/** The largest body that is hashed for an attestation. Citation links have the same limit. */
const MAX_BYTES = 1024 ** 3;

/**
 * Reads the whole body of a capture, and returns its hash and size, with the status and headers that an attestation covers.
 *
 * @returns `undefined` if the body is larger than `MAX_BYTES`
 * @throws any error from reading the body
 */
export async function readContent(capture: RawCapture, signal: AbortSignal): Promise<ReadContent | undefined> {
  const { url, timestamp, status, headers, length = 0 } = capture;
  if (length > MAX_BYTES) return undefined;
  const hash = createHash("sha256");
  let sizeBytes = 0;
  const chunks = capture.body[Symbol.asyncIterator]();
  const next = () => unlessAborted(chunks.next(), signal);
  for (let chunk = await next(); chunk.done !== true; chunk = await next()) {
    hash.update(chunk.value);
    sizeBytes += chunk.value.length;
    if (sizeBytes > MAX_BYTES) return undefined;
  }
  const field = (wanted: string): string =>
    headers
      .flatMap(([name, value]) => (name.toLowerCase() === wanted ? value : []))
      .join(", ")
      .toWellFormed();
  const content = {
    ...{ url: url.toWellFormed(), timestamp, status },
    ...{
      content_type: field("content-type"),
      content_encoding: field("content-encoding"),
      location: field("location"),
    },
    sha256: hash.digest("hex"),
  };
  return { content, sizeBytes };
}

/**
 * Reads and hashes each copy. Yields `unreadable` for a copy that cannot be read or is too large.
 *
 * @param observedSinceMs - when this archive took over another archive's journal, or 0. No copy counts as held before then,
 * because the journal's earlier dates say when the other archive received a file
 */
export async function* readCopies(
  copies: AsyncIterable<HeldCapture | "unreadable">,
  observedSinceMs: number,
  signal: AbortSignal,
): AsyncGenerator<OwnCopy | "unreadable", void> {
  for await (const held of copies) {
    const read = held === "unreadable" ? undefined : await readContent(held.capture, signal).catch(() => undefined);
    signal.throwIfAborted();
    if (held === "unreadable" || read === undefined) yield "unreadable";
    else yield { ...read, held, sinceMs: heldSinceMs(held, observedSinceMs, Date.now()) };
  }
}

/**
 * Since when this archive has held a capture: usually since it received the capture's record. A revisit also needs the record
 * of its original, so the later of the two dates applies.
 *
 * The result is the present time if a revisit does not name its original. Replay then uses the latest earlier capture, so an
 * owner could change the revisit's content by withdrawing that capture, and the new content would get the old date. The
 * present time also replaces a date that cannot be parsed, or that a wrong clock has put into the future.
 */
function heldSinceMs({ records, isOriginalGuessed }: HeldCapture, observedSinceMs: number, nowMs: number): number {
  const sinceMs = Math.max(observedSinceMs, ...records.map(({ heldSince }) => Date.parse(heldSince)));
  return isOriginalGuessed || Number.isNaN(sinceMs) ? nowMs : Math.min(sinceMs, nowMs);
}
