/** Which peers' promises count before a copy is released. */
import { expect, test } from "vitest";
import { freeCopy } from "./free-copy.ts";

const HASH = "f".repeat(64);

/** Releases a copy that requires two other copies. @returns the peers that keep the file */
async function freeing(peers: readonly string[]): Promise<readonly string[]> {
  const gone: (readonly string[])[] = [];
  const parts = {
    promises: { leave: async () => ({ [Symbol.dispose]: () => {} }) },
    peers: () => peers,
    isTrusted: () => true,
    obtainPromise: async () => true,
    deleteCopy: async (holders: readonly string[]) => void gone.push(holders),
  };
  const holders = await freeCopy(parts, { hash: HASH, minCopies: 2 }, new AbortController().signal);
  expect(gone).toEqual([holders]);
  return holders;
}

test("a node that the documents name twice is one holder", async () => {
  await expect(freeing(["moved", "moved"])).rejects.toMatchObject({ code: "TOO_FEW_COPIES", details: { found: 1 } });
  expect(await freeing(["moved", "moved", "another"])).toEqual(["moved", "another"]);
});
