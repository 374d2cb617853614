/** Reads a capture to its end and computes its digest. The digests in indexes and in the lists of peers are only claims. */
import { createHash } from "node:crypto";
import type { PageDescription, PageService } from "../../../archive/services/page-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { isTruncated } from "../../../model/captures/truncation.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Citation } from "./link.ts";

export interface ReadCopy extends Citation, PageDescription {
  readonly status: number;
  /** Its body says nothing about where it leads, so the digest does not identify it. */
  readonly isRedirect: boolean;
  readonly isTruncated: boolean;
  readonly sizeBytes: number;
  /** Id of the peer that sent it; absent: this archive. */
  readonly heldBy: string | undefined;
}

/** As for captures from peers. */
const MAX_BYTES = 1024 ** 3;
const DESCRIBED_BYTES = 256 * 1024;

/** @returns `undefined` if it is too large */
export async function readCopy(
  capture: RawCapture,
  pages: Pick<PageService, "describe">,
  signal: AbortSignal,
): Promise<ReadCopy | undefined> {
  const { url, timestamp, status, headers, heldBy, length = 0 } = capture;
  if (length > MAX_BYTES) return undefined;
  const hash = createHash("sha256");
  const start: Uint8Array[] = [];
  let sizeBytes = 0;
  const chunks = capture.body[Symbol.asyncIterator]();
  const next = () => unlessAborted(chunks.next(), signal);
  for (let chunk = await next(); chunk.done !== true; chunk = await next()) {
    hash.update(chunk.value);
    if (sizeBytes < DESCRIBED_BYTES) start.push(Buffer.from(chunk.value));
    sizeBytes += chunk.value.length;
    if (sizeBytes > MAX_BYTES) return undefined;
  }
  return {
    url,
    timestamp,
    digest: `sha256:${hash.digest("hex")}`,
    ...(await pages.describe(headers, Buffer.concat(start))),
    status,
    isRedirect: status >= 300 && status < 400 && fieldOf(headers, "location") !== undefined,
    isTruncated: isTruncated(capture),
    sizeBytes,
    heldBy,
  };
}
