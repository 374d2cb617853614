import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { podVolumes } from "../resources/volumes.ts";
import { entriesOf } from "./entries.ts";

const spec = {
  collections: [{ name: "city", access: "Public", fullText: false }],
  ingest: [{ name: "old", inPlace: true, copy: true, volume: { claimName: "warcs" } }],
  allowInBrowser: { claimNames: ["warcs"] },
} as const;
const node = effectiveNode(archiveNode({ spec }), SETTINGS);

test("pods get a source in place in the settings document", () => {
  expect(entriesOf(node, {})).toMatchObject({
    collections: [{ name: "city", fullText: false }],
    sources: [{ name: "old", collection: "city", inPlace: true, copy: true }],
  });
});

test("a claim of a source that the browser may use too is one read-only volume", () => {
  const ofClaim = podVolumes(node).filter(({ volume }) => "persistentVolumeClaim" in volume);
  const one = { volume: { name: "claim-0", persistentVolumeClaim: { readOnly: true } }, mount: { readOnly: true } };
  expect(ofClaim).toMatchObject([one, one]);
});
