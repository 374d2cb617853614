import { expect, test } from "vitest";
import type { Participation } from "../../../../contract/settings/participations.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { CampaignFile } from "../progress/campaign-files.ts";
import { type CollectorParts, FileCollector } from "./file-collector.ts";

const MIB = 1024 ** 2;
const fileOf = (hash: string, crawler: string, more: Partial<CampaignFile> = {}): CampaignFile => ({
  ...{ hash, crawler, size: 4 * MIB, run: 1, holders: [crawler] },
  ...more,
});

/** The only keeper of second copies, while the owner is away. */
function keeper(participation: Partial<Participation>, approved = 1) {
  const campaign = {
    ...{ role: "participant", name: "vote", ref: { owner: "o" }, members: ["o", "a", "b", "self"] },
    ...{ participation, approved, definition: { terms: { limits: { bytes: 1024 * MIB } }, terms_since: 1 } },
  } as unknown as HeldCampaign;
  const [reported, fetched]: [CampaignFile[], string[]] = [[], []];
  const none = async () => new Set();
  const parts = {
    services: { holdings: { heldOf: async () => new Set(fetched), withdrawnOf: none } },
    reports: { files: () => reported, live: () => ["a", "b", "self"] },
    erasingIntake: { replacedOf: none },
    local: { possibleHolders: () => ["self"] },
    fetchFile: async ({ hash }: CampaignFile) => fetched.push(hash) && { kind: "stored" },
    ...{ nodeId: () => "self", monotonicMs: () => 0, fetched: () => undefined, wake: () => undefined },
  };
  const collector = new FileCollector(parts as unknown as CollectorParts, "vote", "mirror");
  const collect = async (...files: CampaignFile[]) => {
    reported.unshift(...files);
    await collector.collect(campaign);
    await new Promise(setImmediate);
    return fetched.toSorted();
  };
  return { collector, collect, loseAll: () => fetched.splice(0) };
}

test("the second copies of a run, of all crawlers together, stay within the participant's own limit", async () => {
  const { collector, collect } = keeper({ limits: { bytes: 13 * MIB } });
  const earlier = fileOf("held", "a", { holders: ["a", "self"] });
  expect(await collect(earlier, fileOf("own", "self"), fileOf("1", "a"))).toEqual(["1"]);
  expect(collector.problem).toBeUndefined();
  expect(await collect(fileOf("2", "b"), fileOf("3", "a"), fileOf("4", "a", { run: 2 }))).toEqual(["1", "2", "4"]);
  expect(collector.problem).toContain("this archive's limit of bytes");
});

test("terms that wait for approval allow no second copies, and keepAll allows all", async () => {
  expect(await keeper({}, 0).collect(fileOf("1", "a"))).toEqual([]);
  expect(await keeper({ limits: { bytes: 1 }, keepAll: true }).collect(fileOf("1", "a"))).toEqual(["1"]);
});

test("a file that is lost after it has arrived is fetched again", async () => {
  const { collect, loseAll } = keeper({});
  await collect(fileOf("1", "a"));
  expect(await collect()).toEqual(["1"]);
  loseAll();
  expect(await collect()).toEqual(["1"]);
});
