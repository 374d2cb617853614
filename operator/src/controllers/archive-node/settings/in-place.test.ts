import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { podVolumes } from "../resources/volumes.ts";
import { entriesOf } from "./entries.ts";
import { deliveredPaths } from "./entry-paths.ts";
import { fileEntries } from "./file-entries.ts";

const spec = {
  collections: [{ name: "city", access: "Public", fullText: false }],
  ingest: [{ name: "old", inPlace: true, copy: true, volume: { claimName: "warcs" } }],
  allowInBrowser: { claimNames: ["warcs"] },
} as const;
const node = { ...effectiveNode(archiveNode({ spec }), SETTINGS), entriesIn: "document" } as const;

test("pods get a source in place in the settings document; earlier releases, which would copy it, do not", () => {
  expect(entriesOf(node, deliveredPaths({ seedLists: {} }))).toMatchObject({
    collections: [{ name: "city", fullText: false }],
    sources: [{ name: "old", collection: "city", inPlace: true, copy: true }],
  });
  expect(fileEntries(node)).toMatchObject({
    sources: [],
    unsupported: [
      "spec.collections[city].fullText has no effect",
      "spec.ingest[old] has no effect, because it has inPlace",
    ],
  });
});

test("a claim of a source that the browser may use too is one read-only volume", () => {
  const ofClaim = podVolumes(node).filter(({ volume }) => "persistentVolumeClaim" in volume);
  const one = { volume: { name: "claim-0", persistentVolumeClaim: { readOnly: true } }, mount: { readOnly: true } };
  expect(ofClaim).toMatchObject([one, one]);
});
