/** Keys for signed seeds, which must be the same in every run. */
import { createPrivateKey, createPublicKey, type KeyPairExportResult } from "node:crypto";

const ED25519_PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

export function fixedKeyPair(name: string): KeyPairExportResult<object> {
  const key = Buffer.concat([ED25519_PKCS8_PREFIX, Buffer.alloc(32, name)]);
  const privateKey = createPrivateKey({ key, format: "der", type: "pkcs8" });
  return { privateKey, publicKey: createPublicKey(privateKey) };
}
