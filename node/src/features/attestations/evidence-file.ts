/** Writes evidence as a ZIP file. */
import { createHash, hash } from "node:crypto";
import type { ViewReader } from "../../archive/reader.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { type AttestationSigner, signAttestation } from "../../protocol/attestation.ts";
import { EVIDENCE_FILES, listText } from "../../protocol/evidence.ts";
import { ZipWriter } from "../../replay/wacz/zip-writer.ts";
import type { KnownCapture } from "./capture-inquiry.ts";

interface Evidence {
  readonly known: KnownCapture;
  readonly summary: string;
  readonly signer: AttestationSigner;
  readonly now: Date;
  readonly view: ViewReader;
}

/** Opens the same record again, if the view still shows it. Its content is not kept in memory while holders are asked. */
export async function* reopened(
  view: ViewReader,
  { content, contentId }: KnownCapture,
  signal: AbortSignal,
): AsyncGenerator<RawCapture, void> {
  for await (const held of view.heldAt(content, signal))
    if (held !== "unreadable" && held.capture.contentId === contentId) yield held.capture;
}

/** @throws {Error} if the capture was hidden or changed meanwhile; the file then lacks its directory, and cannot be opened */
export async function* evidenceFile(
  { known, summary, signer, now, view }: Evidence,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void> {
  const { content, sinceMs, attestations } = known;
  const summaryBytes = Buffer.from(summary);
  const dates = { held_since: Math.min(sinceMs, now.getTime()), signed_at: now.getTime() };
  const own = signAttestation({ ...content, ...dates, summary_sha256: hash("sha256", summaryBytes) }, signer);
  const zip = new ZipWriter(now);
  // The content is not compressed, so that its first bytes are read before the response begins.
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
