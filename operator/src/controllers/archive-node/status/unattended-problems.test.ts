/** Problems that stop no pod show in the conditions and Events. */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { condition, nodeFacts, POD, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { transitionNotes } from "./transitions.ts";

const schedule = "0 3 31 2 *";

test.each<[string, ArchiveNodeSpec]>([
  ["spec.backup", { backup: { schedule, destinationRef: { name: "bucket" } } }],
  ["spec.crawl[site]", { crawl: [{ name: "site", seeds: ["https://example.org/"], schedule }] }],
  ["spec.ingest[scans]", { ingest: [{ name: "scans", volume: { claimName: "scans" }, schedule }] }],
])("a schedule of %s that never runs is reported", (field, spec) => {
  const status = statusOf({ spec });
  const message = expect.stringContaining(`${field}.schedule is ${schedule}, at which no run ever begins`) as string;
  for (const type of ["Accepted", "Ready"] as const)
    expect(condition(status, type)).toMatchObject({ status: "False", message });
});

test("a failed crawl is reported with an Event, also while the pod is silent, until a run succeeds", () => {
  const message = "the last run of crawl site captured nothing";
  const status = statusOf({ observed: { facts: nodeFacts({ failedCrawls: { count: 1, message } }) } });
  expect(condition(status, "CrawlsFailed")).toMatchObject({ status: "True", message });
  expect(condition(status, "Ready")).toMatchObject({ status: "True", reason: "CrawlsFailed" });
  expect(condition(status, "Ready")?.message).toContain(message);
  expect(transitionNotes(statusOf(), status)).toMatchObject([{ type: "Warning", reason: "NothingCaptured" }]);
  expect(condition(statusOf({ status, observed: { facts: { pods: new Map() } } }), "CrawlsFailed")?.status).toBe(
    "True",
  );
  const facts = nodeFacts({ failedCrawls: { count: 0, message: "" } });
  expect(condition(statusOf({ status, observed: { facts } }), "CrawlsFailed")).toBeUndefined();
});

test("TrustSynced does not stay True for a new document that a silent pod has not confirmed", () => {
  const observed = { pods: [{ ...POD, ready: false }], facts: { pods: new Map() } };
  const before = statusOf();
  expect(condition(statusOf({ status: before, observed }), "TrustSynced")?.status).toBe("True");
  const status = { ...before, trust: { sequence: 0 } };
  expect(condition(statusOf({ status, observed }), "TrustSynced")?.status).toBe("Unknown");
});

test("restrictions that the pods cannot get are named first", () => {
  const blocked = { reason: "Forbidden", message: "the API server refused", cause: undefined } as const;
  const status = statusOf({ input: { blocked, restrictions: { failure: "denied" } } });
  expect(condition(status, "ConfigSynced")).toMatchObject({ status: "False", reason: "RestrictionsPending" });
  expect(condition(status, "Ready")?.message).toMatch(/^new restrictions .* are not in effect: denied; the API/);
});
