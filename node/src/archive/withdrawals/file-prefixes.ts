/** Compares the bytes of two files that are said to be versions of each other. A forged record can say that of any two. */
import { createHash } from "node:crypto";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { FileIntegrity } from "../integrity/file-integrity.ts";

/** `undefined` if the archive never had one of them, or cannot read the longer one. */
export type BeginsWith = (longer: string, shorter: string) => Promise<boolean | undefined>;

interface Parts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly ingest: Pick<IngestService, "withdrawnFiles">;
  readonly integrity: Pick<FileIntegrity, "read">;
}

/** A takedown waits for the result. */
const READ_MS = 15_000;
const CACHE_BYTES = 256 * 1024;

/** Results are remembered, so that a preview, the withdrawal and its retry read a file only once. */
export function createPrefixCheck({ index, ingest, integrity }: Parts): BeginsWith {
  const results = new RecentValues<boolean>(CACHE_BYTES);
  const storedSize = async (hash: string) => (await index.read("filesOf", [hash]))[0]?.size;

  const compare: BeginsWith = async (hash, shorter) => {
    const size = await storedSize(hash);
    if (size === undefined) return undefined;
    const startBytes = (await storedSize(shorter)) ?? (await ingest.withdrawnFiles.sizeOf(shorter));
    if (startBytes === undefined) return undefined;
    if (startBytes > size) return false;
    const signal = AbortSignal.timeout(READ_MS);
    const chunks = integrity.read({ hash, size }, { range: { start: 0, end: startBytes - 1 }, isReused: true });
    const start = await unlessAborted(hashOf(chunks, signal), signal).catch(() => undefined);
    if (start === shorter) return true;
    // Damaged bytes disprove nothing.
    return start !== undefined && hash !== shorter && (await beginsWith(hash, hash)) ? false : undefined;
  };

  const beginsWith: BeginsWith = async (longer, shorter) => {
    const result = results.get(longer + shorter) ?? (await compare(longer, shorter));
    if (result !== undefined) results.set(longer + shorter, result);
    return result;
  };
  return beginsWith;
}

async function hashOf(chunks: Promise<AsyncIterable<Uint8Array>>, signal: AbortSignal): Promise<string> {
  const digest = createHash("sha256");
  for await (const chunk of await chunks) {
    signal.throwIfAborted();
    digest.update(chunk);
  }
  return digest.digest("hex");
}
