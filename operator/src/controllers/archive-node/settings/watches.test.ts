import type { SettingsDocument } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { invalidEntriesMessage } from "../status/blocked.ts";
import { entriesOf } from "./entries.ts";
import { withValidEntries } from "./valid-entries.ts";

const HOURS = { name: "hours", url: "https://town.example/hours" };
const FLOODS = { name: "floods", query: "flood", collections: ["default"], pauseMinutes: 0 };
const nodeWith = (spec: EffectiveNode["spec"]) => effectiveNode(archiveNode({ spec }), SETTINGS);
const entries = (node: EffectiveNode) => entriesOf(node, {});

test("an invalid watch is reported and keeps its last valid value, and the others apply", () => {
  const previous = { entries: entries(nodeWith({ watches: [HOURS] })) } as unknown as SettingsDocument;
  const node = withValidEntries(
    nodeWith({ watches: [{ ...HOURS, url: "https://town.example:99999/" }, FLOODS] }),
    previous,
  );
  expect(entries(node).watches).toEqual([HOURS, FLOODS]);
  expect(invalidEntriesMessage(node)).toMatch(/spec\.watches\[.*\]\.url: /);
});
