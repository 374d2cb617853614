/**
 * Proves that a request comes from a member of the archive. The access token is not enough: commands can name folders
 * on the primary's machine, so they are only for those who have a shell on a member. The token does not
 * open the files of mirrors either.
 */
import { createHmac, createPrivateKey, timingSafeEqual } from "node:crypto";
import { readToken } from "../../federation/identity/access-token.ts";
import type { NodeIdentity } from "../../federation/identity/node-identity.ts";
import { MEMBER_PROOF_HEADER, type MemberCredentials } from "../../model/replicas/member-api.ts";

/** Parsing the key takes longer than most requests between members. */
let last: { readonly tlsKey: string; readonly proof: string } | undefined;

/**
 * A secret: send it only over a `MemberConnection`, whose server has proved that it has the same key.
 *
 * @param tlsKey - the private key that all members share (PEM)
 */
export function memberProof(tlsKey: string): string {
  if (last?.tlsKey === tlsKey) return last.proof;
  const key = createPrivateKey(tlsKey).export({ type: "pkcs8", format: "der" });
  last = { tlsKey, proof: createHmac("sha256", key).update("archive-node member command").digest("hex") };
  return last.proof;
}

export function memberCredentials(identity: Pick<NodeIdentity, "keys" | "tokenFile">): MemberCredentials {
  return async () => ({
    authorization: `Bearer ${await readToken(identity.tokenFile)}`,
    [MEMBER_PROOF_HEADER]: memberProof(identity.keys().tls.key),
  });
}

export function isMemberProof(offered: string, tlsKey: string): boolean {
  const [actual, expected] = [Buffer.from(offered), Buffer.from(memberProof(tlsKey))];
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}
