import { expect, test } from "vitest";
import { COPY } from "../replication/placement.ts";
import type { DueItem } from "../wanted/calls.ts";
import { chooseMirrorFiles, type MirrorChoiceParts } from "./choose-files.ts";

test("a signed original is copied even if it is found while the peer selects the files, and a withheld file waits", async () => {
  const originals = new Set<string>();
  const call = async (_name: string, { hashes }: { hashes: readonly string[] }) =>
    hashes.filter((hash) => originals.has(hash));
  const parts: MirrorChoiceParts = {
    peer: "owner",
    collection: "news",
    mirror: { remote: "news", isOwner: true, limits: { sites: ["example.org"] }, mayDeleteSurplus: false },
    mirrors: { signedFiles: async () => new Set(["selected", "original", "other", "hidden"]) },
    holdings: { heldOf: async () => new Set() },
    store: { call } as unknown as MirrorChoiceParts["store"],
    lists: {
      select: async () => {
        originals.add("original").add("unsigned");
        return { selected: new Set(["selected"]), restricted: new Set(["hidden"]) };
      },
    },
    byCopies: undefined,
  };
  const items = ["selected", "original", "other", "hidden", "unsigned"].map((hash) => ({ hash }) as DueItem);
  expect(await chooseMirrorFiles(parts, items, new AbortController().signal)).toEqual([
    COPY,
    COPY,
    { kind: "left-out", reason: "not-selected" },
    { kind: "left-out", reason: "not-selected", waitMs: 3_600_000 },
    { kind: "left-out", reason: "unsigned" },
  ]);
});
