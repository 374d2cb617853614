/** Pods never run a crawl with a restriction that they do not know. */
import { CrawlSpecSchema } from "@archivestream/crds";
import { type AdminSettings, CAPTURE_OPTIONS, type SettingsDocument } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { unknownOptions } from "../../../model/unknown-options.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { unknownOptionsOf } from "./delivery-mode.ts";
import { SettingsIssuer } from "./settings-issuer.ts";

const report = (members: Partial<AdminSettings>): AdminSettings => ({ problems: [], ...members });
const CURRENT = report({ captureOptions: [...CAPTURE_OPTIONS] });
const LATER = CAPTURE_OPTIONS.filter((name) => name !== "depth");

test("the CRDs have every capture option", () => {
  expect(Object.keys(CrawlSpecSchema.properties)).toEqual(expect.arrayContaining([...CAPTURE_OPTIONS]));
});

test("an option is unknown unless every pod knows it", () => {
  expect(unknownOptions([CURRENT])).toEqual([]);
  expect(unknownOptions([CURRENT, undefined])).toEqual(LATER);
  expect(unknownOptions([report({ hasLinkedPages: true })])).toEqual(LATER.filter((name) => name !== "linkedPages"));
});

test("before pods have reported, only the operator's own image is trusted to know later options", () => {
  const own = effectiveNode(archiveNode({ spec: {} }), SETTINGS);
  const pinned = effectiveNode(archiveNode({ spec: { version: "0.0.1" } }), SETTINGS);
  const running = ({ image }: EffectiveNode) => ({ pods: [], statefulSet: { image } }) as unknown as ObservedState;
  expect(unknownOptionsOf(own, running(own))).toEqual([]);
  expect(unknownOptionsOf(pinned, running(pinned))).toEqual(LATER);
  expect(unknownOptionsOf(own, running(pinned))).toEqual(LATER);
});

test("an unknown restriction stops its crawl and its site, and an unknown extension does not", () => {
  const seeds = ["https://a.example/"];
  const crawl = [
    { name: "narrow", seeds, depth: 1 },
    { name: "wide", seeds, linkedPages: true },
  ];
  const site = { collection: "default", host: "a.example", frequency: "daily" } as const;
  const siteCare = [{ ...site, depth: 1 }, site];
  const node = {
    ...effectiveNode(archiveNode({ spec: { crawl } }), SETTINGS),
    objects: { sources: [], names: [], siteCare },
    unknownOptions: CAPTURE_OPTIONS,
  } as unknown as EffectiveNode;
  const files = { credentials: {}, seedLists: {}, seedContents: new Map<string, string>() };
  const { text } = new SettingsIssuer().issue(node, files, {
    annotation: undefined,
    held: [],
    createdAt: "2026-01-01T00:00:00Z",
    now: new Date(0),
  });
  const { entries } = JSON.parse(text) as SettingsDocument;
  expect(entries.crawls).toMatchObject([{ name: "narrow", suspend: true }, { name: "wide" }]);
  expect(entries.crawls?.[1]).not.toHaveProperty("suspend");
  expect(entries.siteCare).toMatchObject([{ frequency: "never" }, { frequency: "daily" }]);
});
