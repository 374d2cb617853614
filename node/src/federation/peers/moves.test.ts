import { createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { signDelegation } from "../../contract/identity/delegation.ts";
import { type SignedMove, toldMoves } from "../../contract/identity/moves.ts";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { signRecovery } from "../../contract/identity/recovery.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { Moves } from "./moves.ts";

const NOW_MS = Date.UTC(2026, 11, 1);
const newKey = () => generateKeyPairSync("ed25519").privateKey;
const idOf = (key: KeyObject) => nodeIdOf(createPublicKey(key));
const succession = (from: KeyObject, to: KeyObject) => signSuccession(from, to, NOW_MS);

/** A statement signed by the holder of an identity key. */
function recordOf(key: KeyObject, { recovery, moves = [] }: { recovery?: KeyObject; moves?: readonly SignedMove[] }) {
  const period = { notBefore: NOW_MS, notAfter: NOW_MS + 1 };
  const publicKey = recovery === undefined ? undefined : createPublicKey(recovery);
  const delegation = signDelegation(key, createPublicKey(newKey()), period, publicKey);
  return { ...recordSigner(NOW_MS).record(1).record, node_id: idOf(key), delegation, ...toldMoves(idOf(key), moves) };
}

/** The state of a node whose documents name the identity of `key`. */
function remembers(key: KeyObject, isRevoked: (nodeId: string) => boolean = () => false) {
  return new Moves({ isWritten: (nodeId) => nodeId === idOf(key), isRevoked });
}

test("a peer that was offline during three moves finds the node, and refuses each former id", () => {
  const keys = [newKey(), newKey(), newKey(), newKey()] as const;
  const [first, second, third, last] = keys;
  const moves = remembers(first);
  const chain = [succession(first, second), succession(second, third), succession(third, last)];
  expect(moves.learn(recordOf(last, { moves: chain }))).toBe("moved");
  expect(moves.current(idOf(first))).toBe(idOf(last));
  expect(moves.former).toEqual([first, second, third].map(idOf));
  expect(keys.map((key) => moves.movesSince(idOf(key)))).toEqual([3, 2, 1, 0]);
});

test("a peer that was offline while a node moved and its new key was stolen follows the known recovery key", () => {
  const first = newKey();
  const stolen = newKey();
  const last = newKey();
  const recovery = newKey();
  const moves = remembers(first);
  moves.learn(recordOf(first, { recovery }));
  const recovered = (by: KeyObject) => [succession(first, stolen), signRecovery(idOf(stolen), by, last, NOW_MS)];
  moves.learn(recordOf(last, { moves: recovered(newKey()) }));
  expect(moves.current(idOf(first))).toBe(idOf(stolen));
  moves.learn(recordOf(last, { recovery, moves: recovered(recovery) }));
  expect(moves.current(idOf(first))).toBe(idOf(last));
});

test("the recovery key reclaims an identity that an attacker has moved and revoked", () => {
  const stolen = newKey();
  const thief = newKey();
  const owner = newKey();
  const recovery = newKey();
  const revoked = new Set<string>();
  const moves = remembers(stolen, (nodeId) => revoked.has(nodeId));
  expect(moves.learn(recordOf(stolen, { recovery }))).toBe("noted");
  // The thief can use the stolen key to declare another recovery key, but the first declaration wins.
  const his = newKey();
  moves.learn(recordOf(stolen, { recovery: his }));
  moves.learn(recordOf(thief, { moves: [succession(stolen, thief)] }));
  expect(moves.current(idOf(stolen))).toBe(idOf(thief));
  const again = newKey();
  moves.learn(recordOf(again, { moves: [signRecovery(idOf(stolen), his, again, NOW_MS)] }));
  expect(moves.current(idOf(stolen))).toBe(idOf(thief));
  moves.learn(recordOf(owner, { recovery, moves: [signRecovery(idOf(stolen), recovery, owner, NOW_MS)] }));
  expect(moves.current(idOf(stolen))).toBe(idOf(owner));
  revoked.add(idOf(stolen));
  expect(moves.current(idOf(stolen))).toBe(idOf(owner));
  moves.learn(recordOf(thief, { moves: [succession(stolen, thief)] }));
  expect(moves.current(idOf(stolen))).toBe(idOf(owner));
});

test("a node that moves again and again is followed, and at the end of its chain not locked out", () => {
  const keys = Array.from({ length: 70 }, newKey);
  const [first] = keys as [KeyObject];
  const moves = remembers(first);
  for (const [at, key] of keys.entries()) {
    const before = keys[at - 1];
    if (before !== undefined) moves.learn(recordOf(key, { moves: [succession(before, key)] }));
    if (at <= 60) expect(moves.current(idOf(first))).toBe(idOf(key));
  }
  expect(moves.former).not.toContain(moves.current(idOf(first)));
});

test("an identity that declared no recovery key cannot be recovered", () => {
  const lost = newKey();
  const other = newKey();
  const recovery = newKey();
  const moves = remembers(lost);
  const recovered = recordOf(other, { moves: [signRecovery(idOf(lost), recovery, other, NOW_MS)] });
  expect(moves.learn(recovered)).toBe("nothing");
  expect(moves.current(idOf(lost))).toBe(idOf(lost));
});

test("a node that goes back to an id that it had does not cause a cycle", () => {
  const first = newKey();
  const second = newKey();
  const moves = remembers(first);
  moves.learn(recordOf(second, { moves: [succession(first, second)] }));
  expect(moves.learn(recordOf(first, { moves: [succession(second, first)] }))).toBe("nothing");
  expect(moves.current(idOf(first))).toBe(idOf(second));
});

test("entries of nodes that no document lists any more are evicted for others", () => {
  const written = new Set<string>();
  const moves = new Moves({ isWritten: (nodeId) => written.has(nodeId), isRevoked: () => false }, 2);
  const pairs = [0, 1, 2].map(() => [newKey(), newKey()] as const);
  for (const [old] of pairs) written.add(idOf(old));
  for (const [old, next] of pairs) {
    moves.learn(recordOf(next, { moves: [succession(old, next)] }));
    written.delete(idOf(pairs[0]?.[0] ?? old));
  }
  expect(moves.former).toEqual(pairs.slice(1).map(([old]) => idOf(old)));
});

test("former ids come from stored moves and from the record, but not from a forged, second or revoked move", () => {
  const [first, second, last, thief] = [newKey(), newKey(), newKey(), newKey()];
  const record = recordOf(last, { moves: [succession(first, second), succession(second, last)] });
  const former = [first, second].map(idOf).sort();
  expect(remembers(last).formerIds(idOf(last), record)).toEqual(former);
  expect(remembers(last, (nodeId) => nodeId === idOf(second)).formerIds(idOf(last), record)).toEqual([]);
  const forged = { ...succession(thief, last), succession: succession(first, last).succession };
  expect(remembers(last).formerIds(idOf(last), recordOf(last, { moves: [forged] }))).toEqual([]);
  const moves = remembers(first);
  moves.learn(record);
  expect(moves.formerIds(idOf(last), undefined)).toEqual(former);
  expect(moves.formerIds(idOf(thief), recordOf(thief, { moves: [succession(first, thief)] }))).toEqual([]);
});
