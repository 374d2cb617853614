/** A curator tries sites and crawls first, and keeps or discards what they captured. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { TrialFiles } from "../../../node/src/archive/trials/trial-files.ts";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";

const SYSTEM = { tags: "system" };
const collection = "default";
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let hosts = 0;
beforeAll(async () => {
  ({ archive } = await MirrorArchive.startAll(cleanUp, killable("archive")));
});
afterAll(() => cleanUp.disposeAsync());

async function run(typed: string): Promise<string> {
  const { stdout, stderr } = await runCommandInProcess(...typed.split(" "), "--data", archive.place.dataDir);
  return stdout + stderr;
}
async function startHost(pages: Parameters<typeof startWebsite>[0]) {
  hosts += 1;
  const site = cleanUp.use(await startWebsite(pages, `127.0.9.${hosts}`));
  return { ...site, address: new URL(site.url).host };
}
async function startClub() {
  const club = new Club(hosts);
  return { club, ...(await startHost((path) => club.page(path.slice(1)))) };
}
/** A site of 26 pages, which takes half a minute. */
const startLarge = () =>
  startHost((path) => {
    const links = Array.from("abcdefghijklmnopqrstuvwxy", (page) => `<a href="/${page}">${page}</a>`);
    return path.includes(".") ? undefined : `<title>Parish</title><p>${path}</p>${links.join("")}`;
  });

const add = (url: string, options: string) =>
  run(`site save ${url} --frequency daily --private-networks true ${options}`);
const trials = async () => (await archive.place.ask("trial-list", { collection })).trials;
const trialOf = async (name: string) => (await trials()).find((trial) => trial.name === name);
const ready = (name: string) =>
  archive.until(`the trial of ${name}`, async () => {
    const trial = await trialOf(name);
    return trial?.stage === "ready" && { ...trial, id: trial.id ?? "" };
  });
const stateOf = (address: string) => archive.place.ask("site-state", { collection, address });
const crawled = (address: string) =>
  archive.until(`the run of ${address}`, async () => ((await stateOf(address)).nextCrawlMs ?? 0) > Date.now());
const revisits = async (url: string) => (await archive.api.cdx(url)).map((line) => line.includes("warc/revisit"));
/** What readers, catalogues and reports get about the collection's sites. */
async function published(): Promise<string> {
  await world.pass("5s");
  const report = await archive.place.ask("site-report", { collection });
  const list = await archive.place.ask("site-list", { collection, offset: 0, limit: 100 });
  return JSON.stringify([report, list, await run("site dublin-core")]);
}

test(
  "in the browser, a list is imported as a trial, its bad addresses are corrected, and all are kept",
  SYSTEM,
  async () => {
    const names = ["choir", "rowers", "chess", "bees", "darts"];
    const clubs = new Map(names.map((name, at) => [name, new Club(at)]));
    const { url, address } = await startHost((path) => {
      const [, name = "", file = ""] = path.split("/");
      return clubs.get(name)?.page(file);
    });
    const user = new Administrator(archive);
    const cells = ["URL", ...["choir", "rowers", "ches", "bee", "dart"].map((name) => `${url}/${name}/`)].join("\n");
    await user.open("/_site/import");
    await user.press("Preview", { collection, frequency: "monthly", cells, privateNetworks: "true", trial: "true" });
    expect(await user.press("Import")).toContain("5 trials were requested");
    await archive.until("all trials", async () => (await trials()).every(({ stage }) => stage === "ready"));
    expect(await user.open("/_trials")).toMatch(/Look at these first \(3\).*404.*Fine \(2\)/s);

    for (const typo of ["ches", "bee", "dart"]) {
      const page = await user.open(`/_site/notes?collection=default&host=${address}/${typo}/`);
      expect(page).toMatch(/Trial: Unreachable.*\(Trial\)/s);
      expect(page).toMatch(/class="button" href="[^"]+">Change the address<\/a><button class="minor"[^>]*>Keep/);
      await user.open(/href="([^"]+)">Change the address/.exec(page)?.[1]?.replaceAll("&amp;", "&") ?? "");
      await user.press("Show what it covers", { to: `${url}/${typo}s/` });
      await user.press("Change the address");
      await ready(`${address}/${typo}s/`);
    }
    expect(await published()).not.toContain(address);
    expect(await user.open("/_trials")).not.toContain("Look at these first");
    expect(await user.press("Keep")).toContain("5 trials were kept");
    const shown = await published();
    for (const name of names) expect(shown).toContain(`${address}/${name}/`);
    expect(shown).not.toMatch(/\/(?:ches|bee|dart)\//);
    expect([...clubs.values()].map(({ visits }) => visits)).toEqual([1, 1, 1, 1, 1]);
    await run(`site stop ${names.map((name) => `${url}/${name}/`).join(" ")}`);
  },
);

test("Keep for all sites of the table leaves the trials that found trouble, and shows them", SYSTEM, async () => {
  const [good, bad] = [await startClub(), await startHost(() => undefined)];
  await add(`${good.url} ${bad.url}`, "--trial");
  for (const { address } of [good, bad]) await ready(address);
  const user = new Administrator(archive);
  await user.open(`/_site/notes?collection=${collection}`);
  expect(await user.press("Apply", { all: "true", do: "keep" })).toMatch(
    /1 trial was kept.*Look at these first \(1\)/s,
  );
  expect(await published()).not.toContain(bad.address);
  await run(`site remove ${good.url} ${bad.url}`);
});

test("a new site is private until Keep, which makes the trial its run and the source of revisits", SYSTEM, async () => {
  const { url, address, club } = await startClub();
  await add(url, "--trial --title Unreleased");
  const { id, state, start, run: found } = await ready(address);
  expect(state).toBe("fine");
  expect((await archive.api.get(`/${id}/${start?.timestamp}id_/${start?.url}`)).text).toContain(club.title);
  await world.skip("2d", "5s");
  await archive.restart();
  expect(await stateOf(address)).toMatchObject({ state: "new" });
  expect([club.visits, await archive.shows(collection, url)]).toEqual([1, false]);
  expect(await published()).not.toMatch(new RegExp(`Unreleased|${address}`));
  expect(await run("decision list")).toContain("1 trial waits");

  await run(`site save ${url} --frequency weekly --description Edited`);
  expect(await run(`trial keep ${url}`)).toContain(`${address}: kept`);
  expect(await stateOf(address)).toMatchObject({ state: "fine", lastRun: found });
  expect(await published()).toMatch(/Unreleased.*Edited/s);
  expect([club.visits, await trials()]).toEqual([1, []]);
  await run(`site crawl ${url}`);
  await crawled(address);
  expect(await revisits(`${url}/history`)).toEqual([false, true]);
  expect(await run("audit")).toMatch(/keep-trial|Trial kept/);
  await run(`site stop ${url}`);
});

test("after Discard a new site stays off the schedule, and can be tried again or removed", SYSTEM, async () => {
  const { url, address, club } = await startClub();
  await add(url, "--trial");
  const first = await ready(address);
  await run(`trial discard ${first.id}`);
  await world.skip("2d", "5s");
  expect([club.visits, await trialOf(address)]).toMatchObject([1, { stage: "discarded" }]);
  expect(await run(`trial keep ${address}`)).toContain("no trial that waits");

  await run(`site crawl ${url}`);
  const second = await ready(address);
  expect(await archive.shows(second.id, url)).toBe(true);
  await run(`site remove ${url}`);
  await archive.untilShown(second.id, url, false);
  expect([await trials(), await archive.shows(collection, url)]).toEqual([[], false]);
  expect(await published()).not.toContain(address);
});

test("the trial of a published site stores everything, and leaves its state alone", SYSTEM, async () => {
  const { url, address, club } = await startClub();
  await add(url, "--title Known");
  await crawled(address);
  const before = await stateOf(address);
  await run(`trial start ${url}`);
  const { id } = await ready(address);
  expect((await archive.api.get(`/${id}/cdx?url=${url}/history`)).text).toContain("text/html");
  await run(`site crawl ${url}`);
  await crawled(address);
  await run(`trial keep ${url}`);
  expect(await revisits(`${url}/history`)).toEqual([false, false, true]);
  const after = await stateOf(address);
  expect(after.recentRuns?.slice(1)).toEqual(before.recentRuns);

  club.fate = "casino";
  await run(`trial start ${url}`);
  expect(await ready(address)).toMatchObject({ state: "replaced" });
  expect(await stateOf(address)).toEqual(after);
  await run("trial discard --state any");
  await run(`site stop ${url}`);
});

test("a running trial cannot be kept, survives a crash, and ends when it is discarded", SYSTEM, async () => {
  const [kept, dropped] = [await startLarge(), await startLarge()];
  await add(`${kept.url} ${dropped.url}`, "--trial");
  await archive.until("some pages", async () => ((await trialOf(dropped.address))?.pages ?? 0) > 3);
  expect(await run(`trial keep ${kept.url}`)).toContain("has not ended yet");
  await archive.kill();
  await archive.start();
  await run(`trial discard ${dropped.url}`);
  expect(await ready(kept.address)).toMatchObject({ pages: 26 });
  expect(dropped.asked).not.toContain("/y");
  expect(await run("trial keep --state fien")).toContain("fine, incomplete");
  await run("trial keep --state any");
  expect([await archive.shows(collection, kept.url), await archive.shows(collection, dropped.url)]).toEqual([
    true,
    false,
  ]);
  await run(`site remove ${kept.url} ${dropped.url}`);
});

test(
  "a crash during Keep leaves a trial either waiting, or kept with its run and its description",
  SYSTEM,
  async () => {
    for (const afterMs of [1, 3, 6, 12, 25]) {
      const { url, address, club } = await startClub();
      await add(url, `--trial --title Crash${afterMs}x`);
      await ready(address);
      const keeping = archive.place.ask("trial-keep", { collection, names: [address] }).catch(() => undefined);
      await world.pass(`${afterMs / 1_000}s`);
      await archive.kill();
      await keeping;
      await archive.start();
      const isPublic = (await published()).includes(`Crash${afterMs}x`);
      expect([await archive.shows(collection, url), await trialOf(address)]).toEqual(
        isPublic ? [true, undefined] : [false, expect.objectContaining({ stage: "ready" })],
      );
      expect([(await stateOf(address)).state, club.visits]).toEqual([isPublic ? "fine" : "new", 1]);
      await run(`site remove ${url}`);
    }
  },
);

test("a crawl on trial waits with its schedule, and follows it after Keep", SYSTEM, async () => {
  const { url, club } = await startClub();
  const request = { seed: url, scope: "Host", schedule: "0 3 * * *", trial: true } as const;
  const id = await archive.place.ask("crawl-start", request);
  const first = await ready(id);
  await world.skip("2d", "5s");
  expect([club.visits, await archive.shows(collection, url), await archive.shows(first.id, url)]).toEqual([
    1,
    false,
    true,
  ]);
  expect(await run(`crawl delete ${id}`)).toContain("keep or discard its trial first");
  await run(`trial discard ${id}`);
  expect(await run(`crawl retry ${id}`)).toContain("has been decided");
  await world.skip("2d", "5s");
  expect(club.visits).toBe(1);

  await run(`crawl repeat ${id} --only-changes`);
  await ready(id);
  await run(`trial start ${id}`);
  await ready(id);
  expect(await trials()).toHaveLength(1);
  await run(`trial keep ${id}`);
  await archive.restart();
  expect(await revisits(`${url}/history`)).toEqual([false]);
  await world.skip("1d", "5s");
  await archive.until("the scheduled run", async () => (await revisits(`${url}/history`)).length > 1);
  expect(await revisits(`${url}/history`)).toEqual([false, true]);
  await archive.place.ask("crawl-schedule", { id });
});

test("a crawl takes no retry or new run while its trial is being kept", SYSTEM, async () => {
  const { url } = await startClub();
  const id = /trial keep (\S+)/.exec(await run(`crawl ${url} --scope host --trial`))?.[1] ?? "";
  expect(await archive.shows(collection, url)).toBe(false);
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  using _slow = vi.spyOn(TrialFiles.prototype, "checkQuota").mockImplementation(() => {
    reached.resolve();
    return released.promise;
  });
  const keeping = run(`trial keep ${id}`);
  await reached.promise;
  for (const action of ["retry", "repeat"]) expect(await run(`crawl ${action} ${id}`)).toContain("is being kept");
  released.resolve();
  expect(await keeping).toContain(": kept");
  expect(await archive.shows(collection, url)).toBe(true);
  await archive.place.ask("crawl-delete", { id });
});

test("a site's trial reaches no mirror or reader, is refused by a full quota, and expires", SYSTEM, async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, mirror } = await MirrorArchive.startAll(stack, "owner", "mirror");
  const town = { name: "town", access: "Public", embargoSeconds: 0, exclude: [] } as const;
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await mirror.addMirror("town", owner);
  await mirror.untilMirror("town", { state: "Following" });
  const { url, address, club } = await startClub();
  const options = "--collection town --frequency daily --private-networks true --trial --title Unreleased";
  await owner.place.command(...`site save ${url} ${options}`.split(" "));
  const latest = async () => (await owner.place.ask("trial-list", { collection: "town" })).trials[0];
  await owner.until("the trial", async () => (await latest())?.stage === "ready");

  await owner.place.ask("collection-save", { ...town, quota: 1 });
  const { refused } = await owner.place.ask("trial-keep", { collection: "town", names: [address] });
  expect(refused[0]?.problem).toContain("quota");
  await owner.place.ask("collection-save", town);
  await world.pass("40s");
  const secret = /Unreleased|trial--|127\.0\.9\./;
  const token = await owner.place.ask("token-create", { name: "reader", role: "reader", days: 1 });
  const paths = ["/", "/town/", "/checks", "/_crawls", "/api/v1/crawls", "/api/v1/audit-log", "/api/v1/status"];
  const ofTown = ["", "/sites", "/site-records", "/trials"].map((end) => `/api/v1/collections/town${end}`);
  for (const path of [...paths, ...ofTown]) {
    expect((await getFrom(owner.node, path, { authorization: `Bearer ${token}` })).body, path).not.toMatch(secret);
    expect((await mirror.api.get(path)).text, path).not.toMatch(secret);
  }
  expect(filesWithWord([mirror.place.dataDir], `Unreleased|trial--|${address}`, { inCompressedRows: false })).toEqual(
    [],
  );

  await mirror.stop();
  for (let day = 0; day < 61; day += 1) await world.skip("1d");
  await world.pass("10s");
  expect([await latest(), club.visits]).toMatchObject([{ stage: "discarded", isOnTrial: true }, 1]);
  expect(await owner.place.ask("trash-list", {})).toMatchObject([{ collection: "town", trial: (await latest())?.id }]);
});
