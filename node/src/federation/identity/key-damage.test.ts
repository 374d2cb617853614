import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { findKeyDamage, readDelegation, recoveryHashOf } from "./key-damage.ts";
import { readNodeKeys, readSealingKeys } from "./key-files.ts";
import { ensureLocalIdentity, localNodeId } from "./local-identity.ts";
import { recoverIdentityKey, revokeIdentityKey, rotateIdentityKey } from "./rotate-identity.ts";

const NOW = new Date();
const recoveryKey = generateKeyPairSync("ed25519").privateKey;
let keys: string;
const at = (name: string) => join(keys, name);
const ensure = (now = NOW) => ensureLocalIdentity({ keys, accessTokenFile: at("token") }, now);

beforeEach(async () => {
  keys = (await tempDir("key-damage")).path;
  await recoverIdentityKey(keys, "ab".repeat(32), recoveryKey, NOW);
  await ensure();
  await rotateIdentityKey(keys, NOW);
  await ensure();
});
afterEach(() => rm(keys, { recursive: true }));

async function identity() {
  const { nodeId, moves, sealingKeys } = await readNodeKeys(keys);
  return { nodeId, moves, sealingKeys, recovery: recoveryHashOf(await readFile(at("recovery.pub"), "utf8")) };
}

test.each([
  ["identity.key", 100],
  ["recovery.pub", 50],
  ["succession.json", 50],
  ["sealing.keys", 50],
  ["delegation.json", 5],
  ["service.key", 5],
  ["tls.key", 5],
  ["tls.crt", 20],
])("a changed bit in %s is reported, repaired or harmless", async (name, numRuns) => {
  expect((await findKeyDamage(keys)).size).toBe(0);
  const before = await identity();
  for (const position of await fc.sample(fc.noBias(fc.nat()), { numRuns, seed: 1 })) {
    const intact = await readFile(at(name));
    const offset = (position >> 3) % intact.length;
    await writeFile(at(name), intact.with(offset, intact.readUInt8(offset) ^ (1 << (position % 8))));
    if ((await findKeyDamage(keys)).has(name)) {
      await writeFile(at(name), intact);
      continue;
    }
    await ensure();
    // The last character of a signature has unused bits.
    expect({ ...(await identity()), moves: before.moves }).toEqual(before);
    const { tls, moves } = await readNodeKeys(keys);
    expect(moves).toHaveLength(2);
    const certificate = new X509Certificate(tls.cert);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
  }
});

test.each([
  ["missing", () => rm(at("identity.key"))],
  ["another one", () => writeFile(at("identity.key"), recoveryKey.export({ type: "pkcs8", format: "pem" }))],
])("an identity key that is %s signs nothing, and the recovery key replaces it", async (_, damage) => {
  const { nodeId } = await identity();
  await damage();
  for (const use of [() => ensure(), localNodeId, rotateIdentityKey, revokeIdentityKey])
    await expect(use(keys, NOW)).rejects.toThrow(nodeId);
  const moved = await recoverIdentityKey(keys, nodeId, recoveryKey, NOW);
  await ensure();
  expect([(await identity()).nodeId, (await findKeyDamage(keys)).size]).toEqual([moved.new, 0]);
});

test("a renewal keeps naming the registered recovery key while its file is damaged", async () => {
  const { recovery } = await identity();
  await writeFile(at("recovery.pub"), generateKeyPairSync("ed25519").publicKey.export({ type: "spki", format: "pem" }));
  expect(await ensure(new Date(NOW.getTime() + 61 * 86_400_000))).toBe(true);
  expect((await readDelegation(keys))?.recovery_key_hash).toBe(recovery);
  expect([...(await findKeyDamage(keys)).keys()]).toEqual(["recovery.pub"]);
});

test("sealing keys without a digest, as earlier releases wrote them, are not damaged", async () => {
  await writeFile(at("sealing.keys"), `\n${await readSealingKeys(keys)}`);
  expect((await findKeyDamage(keys)).size).toBe(0);
});
