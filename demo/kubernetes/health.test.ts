/** The checks with which the demo decides that it has succeeded, and its command line. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shellLine } from "../../tools/scripts/shell-line.mjs";
import { untilHealthy } from "./health.mjs";
import { objectProblems, searchProblems } from "./problems.mjs";

const READY = { type: "Ready", status: "True" };
const TOO_FEW = { type: "CopiesSufficient", status: "False", reason: "TooFew" };
const AWAY = { type: "MembersReady", status: "False", reason: "Away" };
const NO_IMAGE = [{ state: { waiting: { reason: "ImagePullBackOff" } } }];

test.each([
  ["ArchiveNode", { observedGeneration: 2, conditions: [READY, { type: "Degraded", status: "False" }] }, []],
  ["ArchiveNode", { conditions: [READY, TOO_FEW] }, ["is not CopiesSufficient: TooFew"]],
  ["ArchiveNode", { observedGeneration: 1, conditions: [READY] }, ["has no current status"]],
  ["FederationGroup", {}, ["has no current status"]],
  ["FederationGroup", { conditions: [READY, AWAY] }, ["is not MembersReady: Away"]],
  ["FederationPeer", { conditions: [{ ...READY, status: "Unknown", message: "gone" }] }, ["is not Ready: gone"]],
  ["SyncPolicy", { conditions: [READY], lastRun: { result: "Partial" } }, ["has not succeeded: Partial"]],
  ["SyncPolicy", { conditions: [READY], lastRun: { result: "Succeeded" } }, []],
  ["Pod", { containerStatuses: NO_IMAGE }, ["is waiting: ImagePullBackOff"]],
  ["Pod", { phase: "Succeeded", conditions: [{ ...READY, status: "False" }] }, []],
])("the problems of a %s with the status %j", (kind, status, problems) => {
  const found = objectProblems({ kind, metadata: { name: "one", generation: 2 }, status });
  expect(found).toEqual(problems.map((problem) => `${kind} one ${problem}`));
});

test.each([
  [{}, []],
  [{ hits: [{ collection: "town-5f2c8a0d" }] }, []],
  [{ peers: [{ name: "museum", status: "dead" }] }, ["The search lacks the archive museum: dead"]],
  [{ hits: [] }, ["The search finds nothing in the collection town"]],
  [{ indexing: ["town"] }, ["The collection town is still being indexed"]],
])("the problems of a search result with %j", (change, problems) => {
  const healthy = { hits: [{ collection: "town" }], peers: [{ name: "museum", status: "ok" }] };
  expect(searchProblems({ ...healthy, ...change }, ["town"])).toEqual(problems);
});

test("a problem or an error that remains at the deadline fails the demo", async () => {
  await expect(untilHealthy(async () => ["one", "two"], 0)).rejects.toThrow(/not healthy.*\n {2}one\n {2}two/);
  await expect(untilHealthy(() => Promise.reject(new Error("refused")), 0)).rejects.toThrow(
    /not healthy.*\n {2}refused/,
  );
});

test("printed commands keep their arguments in a shell", () => {
  const words = ["/home/o'neill/my clone", "?a=$b&c", "{{.a|b}}"];
  expect(String(execFileSync("sh", ["-c", shellLine("printf", "%s;", ...words)]))).toBe(`${words.join(";")};`);
});

test("a mistyped option starts nothing", () => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, "./demo.mjs"), "down"]);
  expect([status, String(stdout)]).toEqual([1, ""]);
  expect(String(stderr)).toMatch(/Unknown option: down.*--down/s);
});
