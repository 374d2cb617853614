/** Both ways through the rules of SyncPolicy, by the rule's id. */
import { BYTES, type CelCase, type RuleCases, type Spec, selectors, TIME_ZONES, texts } from "./case.ts";

const policy = (fields: object): Spec => ({ nodeSelector: {}, peerSelector: {}, interval: "1h", ...fields });

const scheduled = (schedule: string, fields: object = {}): Spec => ({
  nodeSelector: {},
  peerSelector: {},
  schedule,
  ...fields,
});

function spol(accepts: readonly CelCase[], refuses: readonly CelCase[]): RuleCases {
  return { kind: "SyncPolicy", accepts, refuses };
}

export const SYNC_POLICY_CASES: Readonly<Record<string, RuleCases>> = {
  "policy-node-selector-required": spol(
    [{ why: "empty matches all", spec: policy({}) }],
    [{ why: "absent", spec: { peerSelector: {}, interval: "1h" } }],
  ),
  "policy-node-name-or-selector": spol(
    [{ why: "a name", spec: { nodeName: "library", peerSelector: {}, interval: "1h" } }],
    [{ why: "both", spec: policy({ nodeName: "library" }) }],
  ),
  "policy-peer-selector-required": spol(
    [{ why: "empty matches all", spec: policy({}) }],
    [{ why: "absent", spec: { nodeSelector: {}, interval: "1h" } }],
  ),
  "policy-peer-ids-or-selector": spol(
    [{ why: "ids", spec: { nodeSelector: {}, peerIDs: ["a".repeat(64)], interval: "1h" } }],
    [{ why: "both", spec: policy({ peerIDs: ["a".repeat(64)] }) }],
  ),
  "policy-schedule-or-interval": spol(
    [
      { why: "interval", spec: policy({}) },
      { why: "schedule", spec: { nodeSelector: {}, peerSelector: {}, schedule: "@hourly" } },
    ],
    [
      { why: "both", spec: policy({ schedule: "@hourly" }) },
      { why: "none", spec: { nodeSelector: {}, peerSelector: {} } },
    ],
  ),
  "policy-schedule-form": texts("SyncPolicy", scheduled, {
    good: [
      "0 3 * * *",
      "@hourly",
      "@midnight",
      "*/15 8-18/2 1,15 jan-jun MON-fri",
      "? 0 ? * ?",
      "00  02 01 01 07",
      "0 0 L * *",
      "0 0 LW * *",
      "0 0 15W * *",
      "0 0 * * 5L",
      "0 0 * * MON#2",
      "5/15 * * * *",
      "0 2/6 * jan/3 *",
    ],
    bad: [
      "61 25 * * *",
      "60 * * * *",
      "* 24 * * *",
      "* * 0 * *",
      "* * 32 * *",
      "* * * 13 *",
      "* * * * 8",
      "* * * * MONDAY",
      "1, * * * *",
      "*/0 * * * *",
      "1-2-3 * * * *",
      "a * * * *",
      "@reboot",
    ],
  }),
  "policy-time-zone": texts("SyncPolicy", (timeZone) => scheduled("@daily", { timeZone }), TIME_ZONES),
  "policy-node-selector-expressions": selectors("SyncPolicy", (nodeSelector) => policy({ nodeSelector })),
  "policy-peer-selector-expressions": selectors("SyncPolicy", (peerSelector) => policy({ peerSelector })),
  "policy-window-bandwidth-whole": texts(
    "SyncPolicy",
    (bandwidth) => policy({ windows: [{ start: "08:00", end: "18:00", bandwidth }] }),
    BYTES,
  ),
  "policy-daily-quota-whole": texts("SyncPolicy", (dailyQuota) => policy({ limits: { dailyQuota } }), BYTES),
  "policy-backoff-order": spol(
    [
      { why: "grows", spec: policy({ failure: { backoff: { min: "1s", max: "1m" } } }) },
      { why: "only one", spec: policy({ failure: { backoff: { min: "1h" } } }) },
      { why: "only one, in days", spec: policy({ failure: { backoff: { max: "1d" } } }) },
      { why: "hours and days", spec: policy({ failure: { backoff: { min: "24h", max: "1d" } } }) },
    ],
    [
      { why: "falls", spec: policy({ failure: { backoff: { min: "61s", max: "1m" } } }) },
      { why: "falls in days", spec: policy({ failure: { backoff: { min: "8d", max: "1w" } } }) },
    ],
  ),
  "policy-copies-order": spol(
    [
      { why: "all", spec: policy({ replication: { minCopies: 2, targetCopies: 3, maxCopies: 5 } }) },
      { why: "equal", spec: policy({ replication: { minCopies: 2, targetCopies: 2, maxCopies: 2 } }) },
      { why: "one", spec: policy({ replication: { maxCopies: 1 } }) },
    ],
    [
      { why: "target under min", spec: policy({ replication: { minCopies: 3, targetCopies: 2 } }) },
      { why: "max under target", spec: policy({ replication: { targetCopies: 3, maxCopies: 2 } }) },
      { why: "max under min", spec: policy({ replication: { minCopies: 3, maxCopies: 2 } }) },
    ],
  ),
};
