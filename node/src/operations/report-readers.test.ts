import { expect, test } from "vitest";
import type { TokenCaller } from "../archive/caller.ts";
import { ReportReaders } from "./report-readers.ts";

const ann: TokenCaller = { kind: "token", identity: "ann", grants: { archive: "reader" } };
const bob: TokenCaller = { ...ann, identity: "bob" };

async function* parts(): AsyncGenerator<string, void> {
  yield "part";
}

test("a report is only for the caller who opened it, with the same roles", async () => {
  const readers = new ReportReaders();
  const id = readers.open(ann, parts());
  for (const other of [bob, { ...ann, grants: {} }])
    await expect(readers.read(other, id)).rejects.toThrow("interrupted");
  expect([await readers.read({ ...ann }, id), await readers.read(ann, id)]).toEqual(["part", null]);
});

test("a report continues from another address, and is told of it", async () => {
  const [readers, seen] = [new ReportReaders(), [] as unknown[]];
  const id = readers.open({ ...ann, address: "192.0.2.1" }, parts(), (caller) => seen.push(caller));
  const moved = { ...ann, address: "192.0.2.2" };
  expect([await readers.read(moved, id), seen]).toEqual(["part", [moved]]);
});

test("abandoned reports end only those of the same user", async () => {
  const readers = new ReportReaders();
  const id = readers.open(ann, parts());
  const [first = ""] = Array.from({ length: 100 }, () => readers.open(bob, parts()));
  await expect(readers.read(bob, first)).rejects.toThrow("interrupted");
  expect(await readers.read(ann, id)).toBe("part");
});
