import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { entriesOf } from "./entries.ts";

const note = { host: "town.example", title: "Town hall", featured: true } as const;
const spec = { collections: [{ name: "city", access: "Public", sites: [note] }] } as const;
const node = effectiveNode(archiveNode({ spec }), SETTINGS);

test("pods get the notes on sites in the settings document", () => {
  const entries = entriesOf(node, {});
  expect(entries.sites).toEqual([{ collection: "city", ...note }]);
  expect(entries.collections[0]).not.toHaveProperty("sites");
});
