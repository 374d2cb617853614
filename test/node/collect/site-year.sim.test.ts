/**
 * A year in which sites die, move, break for a day, are taken over, or only publish news, while the archive is restored
 * from its backup and fails over. The judge is the fate that the test has given each site.
 */
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { Club, type Fate } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const collection = "default";
/** The first sites meet these fates, one a month from the second month on. `movedTo` is on the site's host. */
const LOSSES: readonly (readonly [Fate, string])[] = [
  ["casino", "replaced"],
  ["silent", "unreachable"],
  [{ movedTo: "/hosting/" }, "moved"],
  ["parked", "replaced"],
  ["unstyled", "incomplete"],
  ["refusing", "blocked"],
  [{ movedTo: "/new/" }, "moved"],
  ["casino", "replaced"],
  ["deleted", "unreachable"],
  ["scripted", "incomplete"],
];
const OUTAGES: readonly Fate[] = ["failing", "silent", "unstyled", "parked", "refusing"];

interface ListedSite {
  readonly club: Club;
  readonly url: string;
  /** The state in which it must be reported. */
  lostAs?: string;
}

/** Every other site is a folder of its host. */
async function startSite(stack: AsyncDisposableStack, number: number): Promise<ListedSite> {
  const [club, successor] = [new Club(number), new Club(number)];
  const folder = number % 2 === 0 ? "/club/" : "/";
  const pageAt = (path: string) => {
    if (path.startsWith(folder)) return club.page(path.slice(folder.length));
    if (path.startsWith("/new/")) return successor.page(path.slice("/new/".length));
    return path === "/hosting/" ? "<title>Cheap hosting</title><p>Order webspace and mailboxes today.</p>" : undefined;
  };
  return { club, url: stack.use(await startWebsite(pageAt, `127.0.7.${number + 1}`)).url + folder };
}

async function startLibrary(stack: AsyncDisposableStack) {
  const notices: { readonly event: string; readonly text: string }[] = [];
  const webhook = await startWebsite({
    "/": (request, response) =>
      void json(request).then((notice) => {
        notices.push(notice as (typeof notices)[number]);
        response.end();
      }),
  });
  const webhookFile = join(stack.use(await tempDir("webhook")).path, "url");
  await writeFile(webhookFile, stack.use(webhook).url);
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const settings: object = {
    notifications: { webhookFile },
    backup: { destination },
    restoreFrom: destination,
    restoreIfPresent: true,
  };
  const archive = stack.use(await operatedArchive(2, settings));
  const [first, second] = archive.members as [OperatedMember, OperatedMember];
  await first.start();
  const library = {
    notices,
    primary: first,
    restore: async () => {
      await first.place.ask("backup-start", {});
      await world.pass("30s");
      await first.place.kill();
      await rm(first.place.dataDir, { recursive: true });
      await first.start();
    },
    addReplica: second.start,
    failOver: async () => {
      await first.place.kill();
      const primary = { term: 1, name: second.name, url: second.url };
      await archive.publish({ primary: { ...primary, state: "Starting" } });
      await second.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
      await archive.publish({ primary: { ...primary, state: "Active" } });
      library.primary = second;
    },
  };
  return library;
}

async function untilCrawled({ place }: OperatedMember, sites: readonly ListedSite[]) {
  const states = [];
  for (const { url: address } of sites) {
    const isCrawled = async () => {
      const status = await place.ask("site-state", { collection, address });
      if ((status.nextCrawlMs ?? 0) > Date.now()) return status;
      await world.pass("2s");
      return undefined;
    };
    states.push(await waitUntil(`the run of ${address}`, isCrawled, { deadlineMs: 600_000 }));
  }
  return states;
}

/** @returns the sites that are broken only today */
function beginMonth(month: number, sites: readonly ListedSite[]): readonly ListedSite[] {
  for (const { club } of sites) club.issue = month;
  const [lost, loss] = [sites[month - 1], LOSSES[month - 1]];
  if (lost && loss) [lost.club.fate, lost.lostAs] = loss;
  const broken = sites.slice(LOSSES.length).filter((_site, at) => (at + month) % 6 === 0);
  for (const [at, { club }] of broken.entries()) club.fate = OUTAGES[(at + month) % OUTAGES.length] ?? "failing";
  return broken;
}

async function runYear(count: number): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const library = await startLibrary(stack);
  const sites = await Promise.all(Array.from({ length: count }, (_site, number) => startSite(stack, number)));
  const rows = sites.map(({ url, club }) => `${url},Friends of the ${club.title},Agreed by ${club.title}`);
  const file = Buffer.from(["URL,Creator,Private note", ...rows].join("\n")).toString("base64");
  await library.primary.place.ask("site-import", { collection, file, frequency: "monthly", privateNetworks: true });
  const records = await library.primary.place.ask("site-record-list", { collection });
  expect(records.filter(({ creator, privateNote }) => creator && privateNote)).toHaveLength(count);
  await untilCrawled(library.primary, sites);
  const reported = async () =>
    (await untilCrawled(library.primary, sites)).map(({ needsPerson, state }) => (needsPerson ? state : undefined));

  for (let month = 1; month <= 12; month += 1) {
    const before = sites.map(({ lostAs }) => lostAs);
    const broken = beginMonth(month, sites);
    await world.skip("31d");
    if (month === 8) await world.pass("3s").then(library.failOver);
    expect(await reported(), `the first run of month ${month}`).toEqual(before);
    if (month === 4) await library.restore();
    if (month === 7) await library.addReplica();
    const repaired = month > 6 ? "redesigned" : "alive";
    for (const { club } of broken) club.fate = repaired;
    await world.skip("3d");
    expect(await reported(), `the second run of month ${month}`).toEqual(sites.map(({ lostAs }) => lostAs));
    await world.skip("1m");
    await world.pass("2s");
  }
  expect(await library.primary.place.ask("site-record-list", { collection })).toEqual(records);
  await expectEndOfYear(library, sites);
}

async function expectEndOfYear(library: Awaited<ReturnType<typeof startLibrary>>, sites: readonly ListedSite[]) {
  const { place, webUrl } = library.primary;
  const notices = library.notices.filter(({ event }) => /^(?:site|crawl)/.test(event));
  expect(notices.map(({ text }) => Number.parseInt(text, 10))).toEqual(LOSSES.map((_loss, at) => at + 1));
  const decisions = async () => (await place.ask("decision-list", {})).decisions.filter(({ kind }) => kind === "sites");
  expect(await decisions()).toMatchObject([{ happened: "10 sites need attention." }]);
  expect((await place.ask("status", {})).problems.filter(({ code }) => /site|crawl|revisit/.test(code))).toEqual([]);
  const publicText = async (path: string) => (await fetch(webUrl + path)).text();
  for (const { club, url } of sites.slice(0, LOSSES.length)) {
    const { host, pathname } = new URL(url);
    const address = pathname === "/" ? host : `${host}?path=${pathname}`;
    expect(await publicText(`/api/v1/collections/default/sites/${address}`)).toContain(`"title":"${club.title}"`);
  }
  expect(await publicText(`/default/2099id_/${sites[0]?.url}`)).toContain("casino");
  await place.ask("site-stop", { collection, sites: sites.slice(0, LOSSES.length).map(({ url }) => url) });
  expect(await decisions()).toEqual([]);
}

const CLAIM = "every lasting loss is reported at its second run, and no healthy site";
test(`of 16 sites, ${CLAIM}`, { tags: "system", timeout: 900_000 }, () => runYear(16));
test(`of 150 sites, ${CLAIM}`, { tags: "full", timeout: 3_600_000 }, () => runYear(150));
