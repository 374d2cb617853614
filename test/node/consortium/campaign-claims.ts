/** Compares what the members of the campaign show with each other, with the model, with the websites and with the disks. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { gunzipSync } from "node:zlib";
import type {
  CampaignProgress,
  CampaignSite,
  CampaignSitePage,
  CampaignTotals,
} from "../../../node/src/model/crawls/campaign-view.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { SITE_PATHS } from "../../testkit/federation/campaign-archives.ts";
import { CAMPAIGN, takesPart } from "./campaign-steps.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { OWNER } from "./mirror-steps.ts";

const PATH = `/api/v1/campaigns/${CAMPAIGN}`;

/** What must become true while all archives run and are connected. @returns the differences */
export async function unsettledCampaign(consortium: Consortium): Promise<readonly string[]> {
  const { members, model } = consortium;
  await inviteAgain(consortium);
  const following: number[] = [];
  for (const [at, member] of members.entries())
    if (at === OWNER || (model.arePeers(OWNER, at) && (await takesPart(member)))) following.push(at);
  const shown = await shownAt(consortium.member(OWNER));
  const { sites } = shown;
  const found = unfinished(consortium, shown);
  // An archive does not count the work of one that it blocks.
  for (const at of following.filter((one) => one !== OWNER && model.of(one).blocked.size === 0)) {
    const own = await shownAt(consortium.member(at));
    if (!isDeepStrictEqual(own, shown))
      found.push(`archive ${at} shows ${JSON.stringify(own)}, but the owner ${JSON.stringify(shown)}`);
  }
  if (found.length > 0) return found;
  const ofHolders = await Promise.all(following.map((at) => falseCopies(consortium, at, sites)));
  return [...sites.flatMap((site) => falsePages(consortium, site)), ...ofHolders.flat()];
}

/** The owner's administrator renews the invitations that have ended with a block. */
async function inviteAgain({ members, model, campaign }: Consortium): Promise<void> {
  const { dataDir } = members[OWNER] as Member;
  const invited = JSON.stringify(
    (await sendNodeCommand(dataDir, "campaign-show", { name: CAMPAIGN })).definition?.invited,
  );
  const peers = [...campaign.model.mayBeUninvited]
    .flatMap((at) => (model.arePeers(OWNER, at) ? (members[at] as Member).nodeId : []))
    .filter((nodeId) => !invited.includes(nodeId));
  if (peers.length > 0)
    await sendNodeCommand(dataDir, "campaign-change", { name: CAMPAIGN, command: { action: "invite", peers } });
}

/** @param shown - by the owner */
function unfinished({ members, campaign }: Consortium, shown: Awaited<ReturnType<typeof shownAt>>): string[] {
  const { state, totals, sites } = shown;
  if (state !== "complete" || sites.length === 0 || !isDeepStrictEqual(totals, totalsOf(sites)))
    return [`the campaign is not complete, or its totals are wrong: ${JSON.stringify(shown)}`];
  const { nodeId } = members[OWNER] as Member;
  const held = new Set(sites.flatMap(({ site, holders }) => (holders.includes(nodeId) ? site : [])));
  const { mayHaveLostSeeds, lostInRestore } = campaign.model;
  const kept = campaign.sites.filter(({ site }) => !mayHaveLostSeeds && !lostInRestore.has(site));
  const expected = [...sites, ...kept];
  return expected.flatMap(({ site }) => (held.has(site) ? [] : `the owner does not hold ${site}`));
}

/** Call it when the campaign has settled. */
export async function noteFinishedSites({ members, campaign }: Consortium): Promise<void> {
  for (const { site, crawler } of (await shownAt(members[OWNER] as Member)).sites) {
    const requests = campaign.sites.find((one) => one.site === site)?.counts() ?? [];
    campaign.model.finish(
      site,
      members.findIndex(({ nodeIds }) => nodeIds.has(crawler ?? "")),
      requests,
    );
  }
}

/** Wrong at any time, as counted at the web servers. */
export function refetchedSites({ campaign }: Consortium): readonly string[] {
  return campaign.sites.flatMap(({ site, counts }) => {
    const [before, now] = [campaign.model.requestsOf(site), counts().join()];
    return (before ?? now) === now ? [] : `${site} was done after ${before} requests, and has had ${now}`;
  });
}

/** When all these sites are done. */
function totalsOf(sites: readonly CampaignSite[]): CampaignTotals {
  const none = { waiting: 0, blocked: 0, crawling: 0, stored: 0, refused: 0, failed: 0, problems: {} };
  const bytes = sites.reduce((sum, site) => sum + site.bytes, 0);
  return { ...none, sites: sites.length, done: sites.length, pages: sites.length * SITE_PATHS.length, bytes };
}

async function shownAt(member: Member) {
  const { progress } = await member.json<{ readonly progress?: CampaignProgress }>("staff", PATH);
  const { sites } = await member.json<CampaignSitePage>("staff", `${PATH}/sites?limit=5000`);
  return { state: progress?.state, totals: progress?.totals, sites };
}

function falsePages({ campaign }: Consortium, { site, pages }: CampaignSite): readonly string[] {
  const counts = campaign.sites.find((one) => one.site === site)?.counts() ?? [];
  const isTrue = pages === SITE_PATHS.length && counts.filter((count) => count > 0).length === pages;
  return isTrue ? [] : [`${site} is done with ${pages} pages, which were requested ${counts.join()} times`];
}

async function falseCopies(consortium: Consortium, at: number, sites: readonly CampaignSite[]): Promise<string[]> {
  const member = consortium.member(at);
  const stored = await urlsOnDisk(member);
  const held = new Set(sites.flatMap(({ site, holders }) => (holders.includes(member.nodeId) ? site : [])));
  return consortium.campaign.sites
    .filter(({ site }) => held.has(site))
    .flatMap(({ url }) => SITE_PATHS.map((path) => url + path))
    .filter((url) => !stored.has(url))
    .map((url) => `archive ${at} is shown as a holder of ${url}, which is not on its disk`);
}

async function urlsOnDisk({ dataDir }: Member): Promise<ReadonlySet<string>> {
  const entries = await readdir(join(dataDir, "blobs", "sha256"), { recursive: true, withFileTypes: true });
  const urls = new Set<string>();
  for (const { parentPath, name } of entries.filter((entry) => entry.isFile())) {
    // Other steps damage and remove files.
    const text = await readFile(join(parentPath, name))
      .then((bytes) => String(gunzipSync(bytes)))
      .catch(() => "");
    for (const [, url = ""] of text.matchAll(/^WARC-Target-URI: <?([^>\r]+)/gm)) urls.add(url);
  }
  return urls;
}
