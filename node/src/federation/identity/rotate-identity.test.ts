import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { endsOf } from "../../contract/identity/moves.ts";
import { readNodeKeys } from "./key-files.ts";
import { ensureLocalIdentity } from "./local-identity.ts";
import { protectIdentity, recoverIdentityKey, rotateIdentityKey } from "./rotate-identity.ts";

test("a node keeps the moves that led to its identity, and recovery replaces all compromised keys", async () => {
  const keys = await mkdtemp(join(tmpdir(), "moves-"));
  try {
    const now = new Date();
    const settled = async () => {
      await ensureLocalIdentity({ keys, accessTokenFile: join(keys, "token") }, now);
      return readNodeKeys(keys);
    };
    const recovery = generateKeyPairSync("ed25519");
    const first = await settled();
    expect(first.moves).toEqual([]);
    await protectIdentity(keys, recovery.publicKey);
    const hash = (await settled()).delegation.delegation.recovery_key_hash;
    expect(hash).toMatch(/^sha256:/);
    await rotateIdentityKey(keys, now);
    const rotated = await settled();
    await recoverIdentityKey(keys, rotated.nodeId, recovery.privateKey, now);
    const recovered = await settled();
    const ids = [first, rotated, recovered].map(({ nodeId }) => nodeId);
    expect(recovered.moves.map(endsOf)).toMatchObject([
      { old: ids[0], new: ids[1] },
      { old: ids[1], new: ids[2] },
    ]);
    expect(recovered.delegation.delegation.recovery_key_hash).toBe(hash);
    expect(recovered.serviceKey.equals(rotated.serviceKey)).toBe(false);
    expect(recovered.tls.key).not.toBe(rotated.tls.key);
    // Older releases wrote only the last move.
    await writeFile(join(keys, "succession.json"), JSON.stringify(rotated.moves[0]));
    expect((await readNodeKeys(keys)).moves).toHaveLength(1);
  } finally {
    await rm(keys, { recursive: true });
  }
});
