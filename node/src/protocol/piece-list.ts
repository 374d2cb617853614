/**
 * Signed piece lists: the response of `GET /blob/{hash}/pieces` as JSON. A node that holds a file signs the digests of
 * its pieces. A node that fetches the file from several holders can then check each piece when it arrives. A wrong list
 * is evidence against the node that signed it, for anyone who can hash the file.
 */
import { hash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { DIGEST_BYTES, MAX_PIECES, pieceBytesOf } from "./pieces.ts";

/** The base64 length of the longest list. */
const MAX_CHARS = Math.ceil((MAX_PIECES * DIGEST_BYTES) / 3) * 4;
/** Maximum size of the whole response. */
export const PIECE_LIST_BYTES = MAX_CHARS + 4_096;

export const SignedPieceListSchema = Type.Object({
  hash: Sha256Hex,
  /** Bytes of the file. */
  size: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  piece_size: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  /** base64 of the SHA-256 of each piece, concatenated. */
  pieces: Type.String({ maxLength: MAX_CHARS }),
  /** Computed from `pieces` by {@link rootOf}. */
  root: Sha256Hex,
  voucher: NodeIdSchema,
  /**
   * base64url Ed25519 signature of the voucher's service key over all fields except `pieces`, domain
   * `DOMAINS.pieceList`.
   */
  sig: Type.String({ maxLength: 128 }),
});
export type SignedPieceList = Static<typeof SignedPieceListSchema>;

/** The pieces of a file, as one node describes them. */
export interface PieceDigests {
  readonly hash: string;
  readonly size: number;
  /** 32 bytes for each piece. */
  readonly digests: Uint8Array;
}

/**
 * The root of a Merkle tree as in RFC 9162. Its leaves are the digests of the pieces, not the pieces, so that one
 * digest serves both downloads and repairs.
 */
export function rootOf(digests: Uint8Array): string {
  const subtree = (first: number, count: number): Uint8Array => {
    if (count === 1) return joined(0, digests.subarray(first * DIGEST_BYTES, (first + 1) * DIGEST_BYTES));
    let left = 1;
    while (left * 2 < count) left *= 2;
    return joined(1, subtree(first, left), subtree(first + left, count - left));
  };
  const count = digests.length / DIGEST_BYTES;
  return count === 0 ? hash("sha256", "") : Buffer.from(subtree(0, count)).toString("hex");
}

export function signPieceList(
  { hash: of, size, digests }: PieceDigests,
  by: { readonly nodeId: string; readonly serviceKey: KeyObject },
): SignedPieceList {
  const signed = { hash: of, size, piece_size: pieceBytesOf(size), root: rootOf(digests), voucher: by.nodeId };
  const sig = signValue(DOMAINS.pieceList, signed, by.serviceKey);
  return { ...signed, pieces: Buffer.from(digests).toString("base64"), sig };
}

/**
 * Reads a signed list.
 *
 * @param serviceKey - of the node that should have signed it
 * @returns `undefined` unless it is a list for this file, signed by `voucher`
 */
export function readPieceList(
  list: unknown,
  of: { readonly hash: string; readonly voucher: string },
  serviceKey: KeyObject,
): PieceDigests | undefined {
  if (!Value.Check(SignedPieceListSchema, list)) return undefined;
  const { hash: about, size, piece_size, pieces, root, voucher, sig } = list;
  const digests = Buffer.from(pieces, "base64");
  const isFitting =
    about === of.hash &&
    voucher === of.voucher &&
    piece_size === pieceBytesOf(size) &&
    digests.length === Math.ceil(size / piece_size) * DIGEST_BYTES &&
    root === rootOf(digests);
  if (!isFitting) return undefined;
  const signed = { hash: about, size, piece_size, root, voucher };
  return isSignedBy(DOMAINS.pieceList, signed, sig, serviceKey) ? { hash: about, size, digests } : undefined;
}

function joined(domain: number, ...parts: readonly Uint8Array[]): Uint8Array {
  return hash("sha256", Buffer.concat([Uint8Array.of(domain), ...parts]), "buffer");
}
