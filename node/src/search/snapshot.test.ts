import { expect, test } from "vitest";
import { SnapshotSeal } from "./snapshot.ts";

const at = (position: number) => ({ position, isRenewing: position > 1 });

test("a snapshot can be decrypted only with the key that encrypted it", () => {
  const seal = new SnapshotSeal();
  expect([1, 123_456_789].map((position) => seal.open(seal.seal(at(position))))).toEqual([at(1), at(123_456_789)]);
  expect(new SnapshotSeal().open(seal.seal(at(7)))).toBeUndefined();
});

test("a snapshot reveals neither its position nor whether two are equal", () => {
  const seal = new SnapshotSeal();
  const snapshots = [7, 7, 8, 1_000_000].map((position) => seal.seal(at(position)));
  expect(new Set(snapshots).size).toBe(4);
  expect(new Set(snapshots.map((text) => text.length)).size).toBe(1);
});

test("a client cannot forge a position", () => {
  const seal = new SnapshotSeal();
  const sealed = Buffer.from(seal.seal(at(7)), "base64url");
  sealed.writeUInt8(sealed.readUInt8(17) ^ 1, 17);
  expect(["7", "", "?", sealed.toString("base64url")].map((text) => seal.open(text))).toEqual(Array(4).fill(undefined));
});
