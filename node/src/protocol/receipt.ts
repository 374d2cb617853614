/**
 * Receipts: `POST /blob/{hash}/retain` asks a node to promise that it keeps a file. The signed response names the
 * requester, so that no other node can use it to free a copy.
 */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { ASFP_LIMITS } from "./limits.ts";

export const RETAIN = { days: 30, maxDays: 90, responseBytes: 4 * 1024 } as const;

export const RetainRequestSchema = Type.Object({ until_days: Type.Integer({ minimum: 1, maximum: RETAIN.maxDays }) });

const Time = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export const SignedReceiptSchema = Type.Object({
  receipt: Type.Object({
    hash: Sha256Hex,
    /** Who keeps the file. */
    holder: NodeIdSchema,
    /** Who asked for it. */
    for: NodeIdSchema,
    /** Epoch milliseconds by the clock of the holder, both. */
    at: Time,
    until: Time,
  }),
  /** base64url Ed25519 signature of the holder's service key, domain `DOMAINS.receipt`. */
  sig: Type.String({ maxLength: 128 }),
  /** The holder has just checked all bytes against the hash. */
  verified: Type.Optional(Type.Boolean()),
});
export type SignedReceipt = Static<typeof SignedReceiptSchema>;

export function signReceipt(receipt: SignedReceipt["receipt"], serviceKey: KeyObject): SignedReceipt {
  return { receipt, sig: signValue(DOMAINS.receipt, receipt, serviceKey) };
}

interface ExpectedPromise extends Pick<SignedReceipt["receipt"], "hash" | "holder" | "for"> {
  readonly days: number;
  /** Epoch milliseconds. */
  readonly nowMs: number;
}

/**
 * Whether a holder has just promised this node to keep the file for at least `days` days. The clock is checked because
 * a holder whose clock is years behind would consider the promise expired once it is corrected.
 */
export function isPromised(
  response: unknown,
  { days, nowMs, ...of }: ExpectedPromise,
  serviceKey: KeyObject,
): response is SignedReceipt {
  if (!Value.Check(SignedReceiptSchema, response)) return false;
  const { receipt, sig } = response;
  const isFitting = receipt.hash === of.hash && receipt.holder === of.holder && receipt.for === of.for;
  const isLong = receipt.until - receipt.at >= days * 24 * 3_600_000;
  const isNew = Math.abs(receipt.at - nowMs) <= ASFP_LIMITS.clockSlackMs;
  return isFitting && isLong && isNew && isSignedBy(DOMAINS.receipt, receipt, sig, serviceKey);
}
