/** Writes the evidence for a capture: a ZIP file with the capture's content, a printable summary, and the attestations. */
import { createHash, hash } from "node:crypto";
import type { ViewReader } from "../../../archive/reader.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { type AttestationSigner, signAttestation } from "../../../protocol/attestation.ts";
import { EVIDENCE_FILES, listText } from "../../../protocol/evidence.ts";
import { ZipWriter } from "../../../replay/wacz/zip-writer.ts";
import type { KnownCapture } from "./capture-inquiry.ts";

interface Evidence {
  readonly known: KnownCapture;
  readonly summary: string;
  readonly signer: AttestationSigner;
  readonly now: Date;
  readonly view: ViewReader;
}

/**
 * Opens the capture that `inquire` has described once more, or yields nothing if it has been hidden from the reader since. A
 * second read is needed because the content is not kept in memory while the holders are asked.
 */
export async function* reopened(
  view: ViewReader,
  { content, contentId }: KnownCapture,
  signal: AbortSignal,
): AsyncGenerator<RawCapture, void> {
  for await (const held of view.heldAt(content, signal))
    if (held !== "unreadable" && held.capture.contentId === contentId) yield held.capture;
}

/**
 * Yields the bytes of the ZIP file with the evidence.
 *
 * @throws {Error} if the capture was hidden or changed after it was first read. The bytes that were already sent then lack
 * the directory at the end of a ZIP file, so the download cannot be opened
 */
export async function* evidenceFile(
  { known, summary, signer, now, view }: Evidence,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void> {
  const { content, sinceMs, attestations } = known;
  const summaryBytes = Buffer.from(summary);
  const dates = { held_since: Math.min(sinceMs, now.getTime()), signed_at: now.getTime() };
  const own = signAttestation({ ...content, ...dates, summary_sha256: hash("sha256", summaryBytes) }, signer);
  const zip = new ZipWriter(now);
  // The content comes first and is not compressed, so the ZIP writer yields nothing until it has read the content's first
  // bytes. A capture that cannot be opened any more then causes an error response, and not a broken download.
  yield* zip.entry(EVIDENCE_FILES.content, checked(reopened(view, known, signal), content.sha256), { isPacked: false });
  yield* zip.entry(EVIDENCE_FILES.summary, [summaryBytes], { isPacked: true });
  yield* zip.entry(EVIDENCE_FILES.list, [Buffer.from(listText([own, ...attestations]))], { isPacked: true });
  yield* zip.end();
}

async function* checked(captures: AsyncIterable<RawCapture>, sha256: string): AsyncGenerator<Uint8Array, void> {
  for await (const { body } of captures) {
    const read = createHash("sha256");
    for await (const chunk of body) {
      read.update(chunk);
      yield chunk;
    }
    if (read.digest("hex") === sha256) return;
    break;
  }
  throw new Error("the capture was hidden or changed while its evidence was written");
}
