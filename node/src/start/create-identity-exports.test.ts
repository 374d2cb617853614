import { expect, test } from "vitest";
import { createExports } from "./create-identity-exports.ts";

test.each([
  ["nothing", {}, [], true],
  ["a bucket for its files", { objectStore: {} }, [], false],
  ["backups", { backup: {} }, [], false],
  ["only a file in the trash", {}, [{ collection: "news" }], false],
])("whether a running archive with %s takes another identity", async (_name, config, trashed, mayImport) => {
  const parts = {
    loaded: { embedded: true, config: { files: {}, ...config } },
    services: { collections: { totals: async () => new Map() }, trash: { list: async () => trashed } },
    peerSettings: { peers: [], groups: [] },
  };
  expect(await createExports(parts as never).mayImport()).toBe(mayImport);
});
