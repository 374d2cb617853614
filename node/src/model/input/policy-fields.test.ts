import { expect, test } from "vitest";
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import { POLICY_FIELDS, type PolicyFields, policyFieldsOf, withPolicyFields } from "./policy-fields.ts";

const [A, B] = ["a".repeat(64), "b".repeat(64)];
const EVERYTHING: PolicySetting = {
  name: "all",
  peers: [A, B],
  include: ["web", "news"],
  exclude: ["drafts"],
  includeCopies: true,
  direction: "Both",
  dryRun: true,
  suspend: true,
  priority: -3,
  schedule: "30 2 * * *",
  timeZone: "Europe/Berlin",
  jitterSeconds: 0,
  windows: [
    { start: "22:00", end: "06:00", days: ["Mon", "Sun"], maxBytesPerSecond: 10 * 2 ** 20 },
    { start: "12:00", end: "13:00" },
  ],
  replication: { minCopies: 2, targetCopies: 4, maxCopies: 6 },
  maxBytesPerSecond: 1_500,
  maxBytesPerDay: 50e9,
  maxTransfers: 8,
  maxItemBytes: 2 ** 31,
  onlySound: true,
  sameName: "KeepLocal",
  backoff: { minSeconds: 90, maxSeconds: 7_200 },
  deadlineSeconds: 86_400,
};

test("every field is written as a text that gives the same policy", () => {
  const fields = policyFieldsOf(EVERYTHING);
  expect(POLICY_FIELDS.filter((name) => !(name in fields))).toEqual(["interval"]);
  expect(withPolicyFields({ name: "all" }, fields)).toEqual(EVERYTHING);
  expect(entryProblem("policies", EVERYTHING)).toBeUndefined();
});

test("empty fields restore the defaults, and absent ones keep their values", () => {
  const empty = Object.fromEntries(POLICY_FIELDS.map((name) => [name, ""]));
  expect(withPolicyFields(EVERYTHING, empty)).toEqual({ name: "all", intervalSeconds: 300 });
  const { schedule: _schedule, ...rest } = EVERYTHING;
  expect(withPolicyFields(EVERYTHING, { interval: "1h", maxCopies: "" })).toEqual({
    ...rest,
    intervalSeconds: 3_600,
    replication: { minCopies: 2, targetCopies: 4 },
  });
});

test.each<[PolicyFields, Partial<PolicySetting>]>([
  [
    { window: "fri-mon 8:00 - 18:00 2 MiB" },
    { windows: [{ start: "08:00", end: "18:00", days: ["Mon", "Fri", "Sat", "Sun"], maxBytesPerSecond: 2 ** 21 }] },
  ],
  [{ peer: ` ${A.toUpperCase()}, ${B}` }, { peers: [A, B] }],
  [{ peer: "all", direction: "pull", mode: "dryrun" }, { dryRun: true }],
  [
    { interval: "1y", deadline: "1y" },
    { intervalSeconds: 31_536_000, deadlineSeconds: 31_536_000 },
  ],
])("%j is understood", (fields, members) => {
  expect(withPolicyFields({ name: "p" }, fields)).toEqual({ name: "p", intervalSeconds: 300, ...members });
});

test.each<PolicyFields>([
  { peer: `${A}\nall` },
  { peer: "," },
  { collection: "../x" },
  { interval: "10" },
  { interval: "1y1s" },
  { timeZone: "Mars/Olympus" },
  { window: "25:00-26:00" },
  { window: "Mo-Fr 08:00-18:00" },
  { window: "08:00-18:00 fast" },
  { bandwidth: "0" },
  { minCopies: "1.5" },
  { mode: "constructor" },
  { suspend: "yes" },
])("%j is refused", (fields) => {
  expect(withPolicyFields({ name: "p" }, fields)).toMatchObject({ field: Object.keys(fields)[0] });
});

test.each<[PolicyFields, string]>([
  [{ interval: "5m", schedule: "0 2 * * *" }, "/schedule"],
  [{ direction: "Announce", mode: "DryRun" }, "/dryRun"],
  [{ minCopies: "4", maxCopies: "3" }, "/replication"],
  [{ backoffMin: "1h", backoffMax: "1m" }, "/backoff"],
])("%j contradicts itself", (fields, path) => {
  expect(entryProblem("policies", withPolicyFields({ name: "p" }, fields))).toMatchObject({ path });
});
