/** The definition of a campaign with its notice, a block of seeds and the reports of a member, for the test vectors. */
import type { KeyObject } from "node:crypto";
import type { Delegation } from "../../node/src/contract/identity/delegation.ts";
import { type CampaignDefinition, signDefinition } from "../../node/src/protocol/campaign.ts";
import type { LogEntry, MemberStatus } from "../../node/src/protocol/campaign-reports.ts";
import { lineText, seedBlockHash, seedBlocksOf } from "../../node/src/protocol/campaign-seeds.ts";

export function sampleCampaign(delegation: Delegation, serviceKey: KeyObject, invited: string) {
  const { node_id: owner, not_before: version } = delegation.delegation;
  const seeds = { "example.org": "https://www.example.org/news/", "example.net": "example.net/" };
  const lines = Object.entries(seeds).map(([site, url]) => lineText({ site, since: version, url }));
  const [block = ""] = seedBlocksOf(lines.length, (at) => lines[at] ?? "").blocks;
  const hash = seedBlockHash(block);
  const limits = { pages: 10_000, bytes: 1024 ** 3, seconds: 86_400 };
  const definition: CampaignDefinition = {
    ...{ owner, campaign: "rescue", version, delegation, id: "00112233445566778899aabbccddeeff", ancestors: [] },
    invited: [{ node_id: invited, addresses: ["https://b.example.org/api/v1/federation"] }],
    terms: { collection: "news", scope: "Host", limits, delay_ms: 1_000, per_host: 1 },
    terms_since: version,
    seeds: { count: 2, sites: 2, blocks: [hash] },
    ...{ browser: false, browser_sites: [], assigned: [], lease_seconds: 600 },
    ...{ created: version, started: version, paused: false, declared: false },
  };
  return { ...signDefinition(definition, serviceKey), block, hash };
}

export function sampleReports(definition: CampaignDefinition, delegation: Delegation, file: string) {
  const { owner, campaign, id, version: run } = definition;
  const header = { owner, campaign, id, member: delegation.delegation.node_id, version: run + 60_000, delegation };
  const status: MemberStatus = {
    ...{ version: run, approved: run, capacity: 8, browser: false, state: "active", run },
    claims: [{ site: "example.net", at: run + 1_000, pages: 3, bytes: 30_000 }],
  };
  const entry: LogEntry = {
    ...{ kind: "site", site: "example.org", version: run, result: "stored", pages: 12, bytes: 120_000, failed: 0 },
    ...{ problems: { login: 1 }, files: [{ hash: file, size: 6 }], ended: run + 59_000 },
  };
  return { status: { ...header, status }, batch: { ...header, run, entries: [entry] } };
}
