import type { SourceReport } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { transitionNotes } from "./transitions.ts";

const IDLE: SourceReport = {
  name: "old",
  isKnown: true,
  files: 10,
  bytes: 2e12,
  pendingFiles: 0,
  pendingBytes: 0,
  growingFiles: 0,
  changedFiles: 0,
  missingFiles: 0,
};
const reporting = (changes: Partial<SourceReport>) => ({
  observed: { facts: nodeFacts({ sources: [{ ...IDLE, ...changes }] }) },
});

test.each([
  [{}, "SourcesAvailable", "True", "Available", "can be read"],
  [{}, "SourcesLoaded", "True", "Loaded", "indexed"],
  [{ unreachable: "not mounted" }, "SourcesAvailable", "False", "Unreachable", "source old: not mounted"],
  [{ unreachable: "not mounted" }, "SourcesLoaded", "Unknown", "Pending", "SourcesAvailable"],
  [{ changedFiles: 1, missingFiles: 2 }, "SourcesAvailable", "False", "FilesChanged", "1 changed and 2 missing files"],
  [{ missingFiles: 2 }, "SourcesAvailable", "False", "FilesMissing", "source old: 2 missing files"],
  [
    { pendingFiles: 30, pendingBytes: 6e12, remainingSeconds: 10_800 },
    "SourcesLoaded",
    "False",
    "Loading",
    "10 of 40 files indexed, 2 TB of 8 TB, about 3h left",
  ],
  [{ copy: {} }, "SourcesLoaded", "False", "Copying", "10 files (2 TB) remain to be copied"],
  [{ copy: { problem: "the disk is full" } }, "SourcesLoaded", "False", "CopyFailed", "the disk is full"],
  [{ copy: {}, files: 0 }, "SourcesLoaded", "True", "Loaded", "copied"],
] as const)("%j makes %s %s, and the archive stays ready", (changes, type, status, reason, text) => {
  const result = statusOf(reporting(changes));
  expect(condition(result, type)).toMatchObject({ status, reason, message: expect.stringContaining(text) as string });
  expect(condition(result, "Ready")?.status).toBe("True");
});

test("the status stays as it is while the operator or the pod restarts, and goes with the source", () => {
  const status = statusOf(reporting({ missingFiles: 2 }));
  expect(status.sources).toMatchObject([{ name: "old", files: 10, missingFiles: 2 }]);
  expect(statusOf({ status, observed: { facts: { pods: new Map() } } })).toEqual(status);
  expect(statusOf({ status, ...reporting({ isKnown: false, files: 0 }) })).toEqual(status);
  const without = statusOf({ status });
  expect([without.sources, condition(without, "SourcesAvailable")]).toEqual([undefined, undefined]);
});

test("an outage and its end are Events, a healthy source is none", () => {
  const [none, well, away] = [statusOf({}), statusOf(reporting({})), statusOf(reporting({ unreachable: "away" }))];
  expect(transitionNotes(none, well)).toEqual([]);
  expect(transitionNotes(none, away)).toMatchObject([{ type: "Warning" }]);
  expect(transitionNotes(away, well)).toMatchObject([{ type: "Normal" }]);
});

test("a new source, or a new request to copy, is not loaded before the primary has reported it", () => {
  const status = statusOf(reporting({}));
  const old = { name: "old", inPlace: true, volume: { claimName: "warcs" } };
  const loaded = (...ingest: readonly (typeof old & { readonly copy?: boolean })[]) =>
    condition(statusOf({ status, spec: { ingest }, ...reporting({}) }), "SourcesLoaded")?.status;
  expect([loaded(old), loaded(old, { ...old, name: "new" }), loaded({ ...old, copy: true })]).toEqual([
    "True",
    "Unknown",
    "Unknown",
  ]);
});
