/**
 * Withdrawal requests: `POST /withdrawals` asks a peer to withdraw what the caller has withdrawn. A user of the peer
 * decides. Until then, repeating the request returns `received`; afterwards it returns the decision.
 */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";

export const WITHDRAWAL_REQUESTS = {
  path: "/withdrawals",
  requestBytes: 16 * 1024,
  responseBytes: 4 * 1024,
  /** Interval at which a request is repeated until it is decided. */
  repeatMs: 10 * 60_000,
} as const;

const Moment = Type.String({ pattern: "^[0-9]{4,14}$" });
const Text = Type.String({ minLength: 1, maxLength: 500 });

/** The maximum time of a `Date`. */
const LAST_MS = 8.64e15;

const RequestSchema = Type.Object({
  /** Chosen by the sender, new for each request and receiver. */
  id: Type.String({ pattern: "^[0-9a-f]{32}$" }),
  from: NodeIdSchema,
  /** The recipient. The request is invalid for any other node. */
  to: NodeIdSchema,
  /** Epoch milliseconds. */
  at: Type.Integer({ minimum: 0, maximum: LAST_MS }),
  reason: Text,
  /** Either the hash of a file or the address of a page. */
  file: Type.Optional(Sha256Hex),
  address: Type.Optional(Type.String({ minLength: 1, maxLength: 2048 })),
  /** Only captures of the page since and until then, both inclusive. */
  since: Type.Optional(Moment),
  until: Type.Optional(Moment),
});

export const SignedWithdrawalRequestSchema = Type.Object({
  request: RequestSchema,
  /** base64url Ed25519 signature of the sender's service key, domain `DOMAINS.withdrawalRequest`. */
  sig: Type.String({ maxLength: 128 }),
});
export type SignedWithdrawalRequest = Static<typeof SignedWithdrawalRequestSchema>;
export type WithdrawalRequest = SignedWithdrawalRequest["request"];

export const WithdrawalResponseSchema = Type.Object({
  /** `received`: not decided yet. `not-held`: there is nothing to withdraw. */
  state: Type.Union([
    Type.Literal("received"),
    Type.Literal("accepted"),
    Type.Literal("rejected"),
    Type.Literal("not-held"),
  ]),
  /** A comment from the user who decided. */
  note: Type.Optional(Text),
});
export type WithdrawalResponse = Static<typeof WithdrawalResponseSchema>;

export function signWithdrawalRequest(request: WithdrawalRequest, serviceKey: KeyObject): SignedWithdrawalRequest {
  return { request, sig: signValue(DOMAINS.withdrawalRequest, request, serviceKey) };
}

export function isSignedRequest({ request, sig }: SignedWithdrawalRequest, serviceKey: KeyObject): boolean {
  return isSignedBy(DOMAINS.withdrawalRequest, request, sig, serviceKey);
}
