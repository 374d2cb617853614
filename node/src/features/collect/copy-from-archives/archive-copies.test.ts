import { expect, test } from "vitest";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { ArchiveCopies, type ArchiveCopiesParts } from "./archive-copies.ts";
import type { SavedCopy } from "./copy-store.ts";

test.each([
  ["nothing", () => false, { state: "cancelled" }],
  ["its checkpoint", ({ remaining }: SavedCopy) => remaining !== undefined, { state: "failed", problem: "disk full" }],
  [
    "its end",
    ({ status }: SavedCopy) => status.state === "cancelled",
    { state: "failed", problem: "it continues after a restart, because disk full" },
  ],
])("a cancelled copy reports how it has ended if %s cannot be saved", async (_what, fails, end) => {
  const asked = Promise.withResolvers<void>();
  const archive = {
    address: { name: "Other", protocol: "cdx" },
    health: () => ({}),
    async *list(_query: unknown, signal: AbortSignal) {
      asked.resolve();
      await aborted(signal);
      signal.throwIfAborted();
      yield [];
    },
  };
  const copies = new ArchiveCopies({
    archives: { get: () => archive },
    collections: () => [{ name: "news", access: "Public", embargoSeconds: 0, exclude: [] }],
    store: { save: (copy: SavedCopy) => (fails(copy) ? Promise.reject(new Error("disk full")) : Promise.resolve()) },
    logger: { warn: () => {} },
  } as unknown as ArchiveCopiesParts);
  const { id } = await copies.begin({ archive: "other", collection: "news", url: "https://example.org/" }, "");
  await asked.promise;
  expect(await copies.cancel(id)).toMatchObject(end);
});
