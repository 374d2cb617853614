/** Asks a peer to prove that it has a file which this node has too. */
import { randomBytes } from "node:crypto";
import Value from "typebox/value";
import type { BlobContents, StoredFiles } from "../../../archive/archive.ts";
import { isFileFault } from "../../../archive/storage/errors.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { timeoutWithoutPauses } from "../../../platform/lifecycle/pauses.ts";
import { AUDIT, type AuditChallenge, AuditResponseSchema, auditDigest } from "../../../protocol/audit.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { isPeerFault } from "../errors.ts";

/**
 * `absent`: the peer does not claim to have the file. `unclear`: inconclusive, for example because the local copy is
 * damaged. `refused`: this node may not read the file there.
 */
export type AuditOutcome = "passed" | "wrong" | "late" | "offline" | "absent" | "refused" | "unclear";

export interface AuditParts {
  readonly calls: Pick<PeerCalls, "json">;
  readonly contents: BlobContents;
  readonly stored: Pick<StoredFiles, "check">;
  /** 0 to 1. */
  readonly random: () => number;
}

export interface AuditedFile {
  readonly collection: string;
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
}

export function challengeOf({ hash, size }: AuditedFile, random: () => number): AuditChallenge {
  const length = Math.min(size, AUDIT.rangeBytes);
  const ranges = Array.from({ length: size <= length ? 1 : AUDIT.ranges }, () => ({
    offset: Math.floor(random() * (size - length + 1)),
    length,
  }));
  return { hash, nonce: randomBytes(24).toString("base64url"), ranges };
}

/** @throws {StorageError} of this node's own copy; the signal's reason */
export async function auditPeer(
  parts: AuditParts,
  { peer, file, challenge }: { readonly peer: string; readonly file: AuditedFile; readonly challenge: AuditChallenge },
  signal: AbortSignal,
): Promise<AuditOutcome> {
  const { calls, contents } = parts;
  using timeout = timeoutWithoutPauses(AUDIT.responseMs);
  const options = { maxBytes: AUDIT.responseBytes, signal: anySignal([signal, timeout.signal]) };
  const call = { method: "POST", path: AUDIT.path, body: challenge } as const;
  const response = await calls.json(peer, call, options).catch((error: unknown) => {
    signal.throwIfAborted();
    if (timeout.signal.aborted) return "late" as const;
    if (isPeerFault(error)) return "offline" as const;
    throw error;
  });
  if (typeof response === "string") return response;
  if (response.status === 404 || response.status === 410) return "absent";
  if (response.status === 403) return "refused";
  if (response.status !== 200 || !Value.Check(AuditResponseSchema, response.body)) return "unclear";
  const read = auditDigest(challenge, (range) => contents.read(file.collection, file.hash, range, signal));
  const own = await read.catch((error: unknown) => {
    if (isFileFault(error)) return undefined;
    throw error;
  });
  if (own === undefined) return "unclear";
  if (own === response.body.digest) return "passed";
  // The local copy is verified before a peer is blamed.
  return (await parts.stored.check(file.hash, signal, true)) ? "wrong" : "unclear";
}
