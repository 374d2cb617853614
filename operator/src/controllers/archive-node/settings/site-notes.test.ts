import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { entriesOf } from "./entries.ts";
import { deliveredPaths } from "./entry-paths.ts";
import { fileEntries } from "./file-entries.ts";

const note = { host: "town.example", title: "Town hall", featured: true } as const;
const spec = { collections: [{ name: "city", access: "Public", sites: [note] }] } as const;
const node = { ...effectiveNode(archiveNode({ spec }), SETTINGS), entriesIn: "document" } as const;

test("pods get the notes on sites in the settings document; earlier releases do not", () => {
  const entries = entriesOf(node, deliveredPaths({ seedLists: {} }));
  expect(entries.sites).toEqual([{ collection: "city", ...note }]);
  expect(entries.collections[0]).not.toHaveProperty("sites");
  expect(fileEntries(node).unsupported).toEqual(["spec.collections[city].sites has no effect"]);
});
