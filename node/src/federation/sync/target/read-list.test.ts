import { expect, test, vi } from "vitest";
import { statusError } from "../errors.ts";
import { type ListReading, readList } from "./read-list.ts";

/** A reading that needs a comparison, which the peer answers with a status. */
function reading(status: number, { acceptsCursor }: { readonly acceptsCursor: boolean }): ListReading {
  const page = { epoch: "e", items: [], withdrawn: [], next: "e:1", more: false };
  return {
    files: { cursor: "e:1" },
    lists: {
      changes: async () => (acceptsCursor ? page : undefined),
      reconcile: () => Promise.reject(statusError(status, "60")),
    },
    inventories: { ask: async () => ({ value: 0 }) },
    needsComparison: true,
    discovered: vi.fn(),
  } as unknown as ListReading;
}

const signal = new AbortController().signal;

test("a peer that is too busy for a precautionary comparison is followed by its changes meanwhile", async () => {
  const result = await readList(reading(429, { acceptsCursor: true }), signal);
  expect(result).toBe(false);
});

test.each([
  [429, false, "PEER_BUSY"],
  [403, true, "REFUSED"],
])("a comparison that gets %d (cursor accepted: %s) fails the run", async (status, acceptsCursor, code) => {
  await expect(readList(reading(status, { acceptsCursor }), signal)).rejects.toMatchObject({ code });
});
