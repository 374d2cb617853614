/**
 * Audits: `POST /audit` asks a node for the digest of some ranges of a file that it claims to have. The caller has the
 * file too, and compares. A nonce prevents replies from a cached digest. `GET /audit` returns the caller's own audit
 * results.
 */
import { createHash } from "node:crypto";
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";

export const AUDIT = {
  path: "/audit",
  /** The number of ranges that this node requests, and the size of each. */
  ranges: 3,
  rangeBytes: 64 * 1024,
  /** Maximum number of ranges in a request. */
  maxRanges: 4,
  responseBytes: 4 * 1024,
  responseMs: 30_000,
  /** Number of most recent faults that are reported. */
  toldFaults: 10,
} as const;

const Whole = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const AuditRequestSchema = Type.Object({
  hash: Sha256Hex,
  nonce: Type.String({ pattern: "^[A-Za-z0-9_-]{22,64}$" }),
  ranges: Type.Array(Type.Object({ offset: Whole, length: Type.Integer({ minimum: 1, maximum: AUDIT.rangeBytes }) }), {
    minItems: 1,
    maxItems: AUDIT.maxRanges,
  }),
});
export type AuditChallenge = Static<typeof AuditRequestSchema>;

export const AuditResponseSchema = Type.Object({ digest: Sha256Hex });

/** One node's audit results for another. */
export const AuditFindingsSchema = Type.Object({
  /** Audits passed since the last fault. */
  passed: Whole,
  /** The time of the first of them, epoch milliseconds; absent if there is none. */
  since: Type.Optional(Whole),
  faults: Type.Array(
    Type.Object({
      hash: Sha256Hex,
      /** Epoch milliseconds. */
      at: Whole,
      /** `wrong`: the digest did not match. `late`: the audit timed out twice. */
      outcome: Type.Union([Type.Literal("wrong"), Type.Literal("late")]),
    }),
    { maxItems: AUDIT.toldFaults },
  ),
});
export type AuditFindings = Static<typeof AuditFindingsSchema>;

/** Domain separation prefix, so that the digest cannot be reused for another purpose. */
export const AUDIT_DOMAIN = "asfp-v1/audit\n";

/**
 * SHA-256 of the domain, the nonce and the file's hash as text, and the bytes of all ranges, in hex.
 *
 * @param read - the bytes from one offset to another, both inclusive; `undefined` when they are not there
 */
export async function auditDigest(
  { hash, nonce, ranges }: AuditChallenge,
  read: (range: { readonly start: number; readonly end: number }) => Promise<AsyncIterable<Uint8Array> | undefined>,
): Promise<string | undefined> {
  const digest = createHash("sha256").update(AUDIT_DOMAIN + nonce + hash);
  for (const { offset, length } of ranges) {
    const bytes = await read({ start: offset, end: offset + length - 1 });
    if (bytes === undefined) return undefined;
    for await (const chunk of bytes) digest.update(chunk);
  }
  return digest.digest("hex");
}
