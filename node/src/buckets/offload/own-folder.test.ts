import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { inOwnFolder, lastUsed } from "./own-folder.ts";

const before = generateKeyPairSync("ed25519");
const now = generateKeyPairSync("ed25519");
const oldId = nodeIdOf(before.publicKey);
const nodeId = nodeIdOf(now.publicKey);
const moves = [signSuccession(before.privateKey, now.privateKey, Date.UTC(2026, 11, 1))];
const remembered = { folder: `warcs/${oldId}/`, epoch: "e", sent: 7, deleted: 3 };
const begun = { folder: `warcs/${nodeId}/`, epoch: "", sent: 0, deleted: 0 };

test("a node that moved to a new identity keeps using its folder", () => {
  expect(inOwnFolder(remembered, { nodeId, moves })).toEqual(remembered);
});

test("a node on a copy of another node's volume leaves that node's folder alone", () => {
  expect(inOwnFolder(remembered, { nodeId, moves: [] })).toEqual(begun);
  expect(inOwnFolder(undefined, { nodeId, moves })).toEqual(begun);
});

test("a restore continues in the recorded folder, also if that of a former key has more files", () => {
  const folders = [0, 2, 3].map((size) => ({ folder: `with ${size}`, objects: { size } }));
  expect(lastUsed(folders, "with 2").folder).toBe("with 2");
  for (const recorded of [undefined, "foreign", "with 0"]) expect(lastUsed(folders, recorded).folder).toBe("with 3");
});

test("a node that has stopped during its first uploads keeps that folder after a key change", () => {
  const { folder } = remembered;
  expect(inOwnFolder(undefined, { nodeId, moves }, folder)).toEqual({ ...begun, folder });
  expect(inOwnFolder(undefined, { nodeId, moves: [] }, folder)).toEqual(begun);
});
