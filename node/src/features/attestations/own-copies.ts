/** Reads this archive's copies of a capture to their end, and tells since when the archive itself has had each. */
import { createHash } from "node:crypto";
import type { HeldCapture } from "../../archive/services/held-captures.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { AttestedContent } from "../../protocol/attestation.ts";

export interface ReadContent {
  /** Computed from the bytes, because the digests in files and indexes are only claims. */
  readonly content: AttestedContent;
  readonly sizeBytes: number;
}

export interface OwnCopy extends ReadContent {
  readonly held: HeldCapture;
  /** Epoch milliseconds. */
  readonly sinceMs: number;
}

/** As for citations. */
const MAX_BYTES = 1024 ** 3;

/** @returns `undefined` if the capture is too large @throws whatever its body throws */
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

/** @param observedSinceMs - the journal's earlier dates are those of another archive */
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
 * A revisit is complete only with its original, so the later of their dates applies. Now applies if the original is a
 * guess, because an owner could otherwise change the revisit's content by a withdrawal and keep its date. Now also replaces
 * a date that cannot be read, or that a wrong clock has put into the future.
 */
function heldSinceMs({ records, isOriginalGuessed }: HeldCapture, observedSinceMs: number, nowMs: number): number {
  const sinceMs = Math.max(observedSinceMs, ...records.map(({ file }) => Date.parse(file.receivedAt)));
  return isOriginalGuessed || Number.isNaN(sinceMs) ? nowMs : Math.min(sinceMs, nowMs);
}
