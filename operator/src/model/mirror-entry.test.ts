/** The entry of a mirror, from a valid and from an invalid spec. */
import type { SyncPolicySpec } from "@archivestream/crds";
import { CLOSED_RULES, MirrorSettingSchema } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { resolveMirror } from "./mirror-entry.ts";

const NAMES = { name: "theirs", collection: "news" };
const MIRROR = {
  ...NAMES,
  peerRef: { name: "library" },
  sites: ["example.org"],
  from: "2014",
  to: "2015-06",
  divided: true,
  indexOnly: false,
  fullText: true,
  rules: { access: "Federation", embargo: "1h" },
  consent: { deletions: true },
  takeOver: true,
  quota: "1Gi",
} as const satisfies SyncPolicySpec["mirror"];
const RULES = { access: "Federation", embargoSeconds: 3_600 };

test("a mistake in another field does not switch the full text on", () => {
  const { entry, problem } = resolveMirror({ ...MIRROR, divided: false, fullText: false, to: "2013" }, {});
  expect(problem).toContain("copies nothing");
  expect(entry).toMatchObject({ fullText: false, suspend: true });
});

test("every field of the entry can be set", () => {
  const { entry, problem } = resolveMirror(MIRROR, { limits: { bandwidth: "1Ki" }, suspend: true });
  expect(problem).toBeUndefined();
  expect(entry).toMatchObject({ from: "2014", to: "201506", rules: RULES, bandwidth: 1_024 });
  expect([...Object.keys(entry), "peer"].sort()).toEqual(Object.keys(MirrorSettingSchema.properties).sort());
});

test.each([
  ["spec.mirror.to", { to: "2013" }, RULES],
  ["spec.mirror.from", { from: "2014-13-40" }, RULES],
  ["spec.mirror.rules.exclude[0]", { rules: { exclude: ["private"] } }, CLOSED_RULES],
])("with an invalid %s, it is suspended, consents to nothing, and shows no more", (field, fields, rules) => {
  const { entry, problem } = resolveMirror({ ...MIRROR, ...fields }, {});
  expect(problem).toContain(`${field}: `);
  expect(entry).toEqual({ ...NAMES, rules, suspend: true });
});
