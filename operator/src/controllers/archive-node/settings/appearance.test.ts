import type { SettingsDocument } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { pngImage } from "../../../../../test/testkit/samples/png-image.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { invalidEntriesMessage } from "../status/blocked.ts";
import { entriesOf } from "./entries.ts";
import { withValidEntries } from "./valid-entries.ts";

const LOGO = pngImage(8, 8).toString("base64");
const nodeWith = (spec: EffectiveNode["spec"]) => effectiveNode(archiveNode({ spec }), SETTINGS);
const entries = (node: EffectiveNode) => entriesOf(node, {});

test("each field of spec.appearance is an entry, and administrators decide on the others", () => {
  const node = nodeWith({ appearance: { name: "Library", privacyURL: "https://library.example/privacy" } });
  expect(entries(node).appearance).toEqual([{ name: "Library" }, { privacyUrl: "https://library.example/privacy" }]);
  expect(entries(nodeWith({}))).not.toHaveProperty("appearance");
});

test("an invalid field is reported and keeps its last valid value, and the others apply", () => {
  const previous = { entries: entries(nodeWith({ appearance: { logo: LOGO } })) } as unknown as SettingsDocument;
  const appearance = { name: "Library", logo: "PHN2Zy8+", termsURL: "https://user:secret@library.example/" };
  const node = withValidEntries(nodeWith({ appearance }), previous);
  expect(entries(node).appearance).toEqual([{ name: "Library" }, { logo: LOGO }]);
  expect(invalidEntriesMessage(node)).toMatch(/spec\.appearance\.logo: use a PNG.*spec\.appearance\.termsURL: use/);
});
