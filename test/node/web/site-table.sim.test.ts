/** A curator imports a spreadsheet of sites, and works with their table. */
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const SYSTEM = { tags: "system" };
const TABLE = "/_site/notes?collection=default";
const collection = "default";
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let user: Administrator;
beforeAll(async () => {
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
  user = new Administrator(archive);
});
afterAll(() => cleanUp.disposeAsync());

const recordOf = async (address: string) => (await archive.place.ask("site-record-list", { collection, address }))[0];
const shownRows = () => Array.from(user.page.matchAll(/name="site:([^"]+)"/g), ([, address]) => address);
const crawled = () =>
  archive.until("the due crawls", async () => {
    const { sites } = await archive.place.ask("site-table", { collection });
    return sites.every(({ status: { nextCrawlMs = Infinity } }) => nextCrawlMs > Date.now());
  });

async function preview(cells: string, choices = {}, status = 200): Promise<string> {
  await user.open("/_site/import");
  return user.press("Preview", { collection, frequency: "never", cells, ...choices }, status);
}

test("a spreadsheet is imported after its preview, and the table sorts, filters and changes its sites", async () => {
  const rows = Array.from(
    { length: 150 },
    (_none, at) => `town.example/c${at};<i>Club ${at};${at % 2 ? "Chöre" : "Sport"};1`,
  );
  const page = await preview(["URL;Title;Subjects;Phone", ...rows, `long.example;${"x".repeat(201)};;`].join("\n"));
  expect(page).toMatch(/150 new.*Ignored:<\/b> Phone.*1 row cannot be imported.*152.*title: /s);
  expect(await recordOf("town.example/c0")).toBeUndefined();
  expect(page + (await user.press("Import the other rows"))).not.toContain("<i>Club");
  expect(shownRows()).toHaveLength(100);
  await user.open(`${TABLE}&sort=title&page=9`);
  expect(shownRows()).toHaveLength(50);

  await user.open(`${TABLE}&q=chore&state=&frequency=&sort=title&reverse=true&page=9`);
  expect([shownRows().length, shownRows().at(-2)]).toEqual([75, "town.example/c3/"]);
  expect(await user.press("Apply", { do: "unlisted" }, 400)).toContain("Select at least one site");
  expect(await user.press("Apply", { do: "unlisted", all: "true" })).toContain("affects 75 sites");
  await user.press("Apply", { do: "featured", "site:town.example/c3/": "on" });
  expect(await recordOf("town.example/c3")).toMatchObject({ featured: true, subjects: ["Chöre"] });
  expect(await recordOf("town.example/c2")).not.toHaveProperty("unlisted");

  await user.press("Remove from the list", { all: "true" });
  await archive.place.ask("site-record-change", { collection, sites: [{ address: "later.example", title: "Chöre" }] });
  expect(await user.press("Confirm")).toContain("affects 75 sites");
  expect(shownRows()).toEqual(["later.example"]);
  expect(await preview("only words", {}, 400)).toContain("no web addresses");
});

test("a site names its traps, and one step crawls it with them, once", async () => {
  const links = Array.from({ length: 60 }, (_, at) => `<a href="/ann/tool?of=${at}">tool</a>`).join("");
  const tool = () => `<meta name="robots" content="noindex"><p>${randomBytes(200).toString("base64")}`;
  await using site = await startWebsite(
    (path) => (path === "/" ? links : path.includes("?") ? tool() : undefined),
    "127.0.9.9",
  );
  const command = async (...words: readonly string[]) =>
    (await runCommandInProcess("site", ...words, site.url, "--data", archive.place.dataDir)).stdout;
  const toolsAfter = async (step: () => Promise<unknown>) => {
    site.asked.length = 0;
    await step();
    await world.pass("90s");
    return site.asked.filter((path) => path.includes("?")).length;
  };
  await command("save", "--private-networks", "true");
  expect(await toolsAfter(() => command("crawl"))).toBe(54);
  expect(await command("state")).toMatch(/54 × page with nothing new.*: \/\*\/\*\?of=\* \(6 links.*--with-traps/s);
  await user.open(`${TABLE}&host=${site.url}`);
  expect(user.page).toMatch(/Skipped 6 links.*after trying 54: <code>/);
  expect(await toolsAfter(() => user.press("Crawl with the skipped links"))).toBe(60);
  expect(await command("state")).not.toContain("noindex");
  expect(await toolsAfter(() => command("crawl"))).toBe(54);
  expect(await toolsAfter(() => command("crawl", "--with-traps"))).toBe(60);
  expect(await toolsAfter(() => command("change-address", site.url))).toBe(54);
  await archive.place.ask("site-record-remove", { collection, addresses: [site.url] });
});

test("the form of a site saves its fields, and shows a refused form again", async () => {
  await user.open(`${TABLE}&host=http://www.form.example/Choir`);
  expect(await user.press("Save", { title: "Singers", maxPages: "many" }, 400)).toContain("max_pages: expected");
  await user.press("Save", { maxPages: "2k", privateNote: "asked", browser: "yes" });
  const saved = await recordOf("form.example/choir");
  expect(saved).toMatchObject({
    title: "Singers",
    url: "http://www.form.example/Choir",
    browser: true,
    limits: { pages: 2_000 },
  });
  await user.open(`${TABLE}&host=form.example/choir/`);
  await user.press("Save", { browser: "" });
  expect(await recordOf("form.example/choir")).toEqual({ ...saved, browser: undefined });
});

test("the preview, the table and the form say which sites are single pages", async () => {
  const paths = ["", "/club", "/band/index.html", "/start.html", "/?p=news/"];
  expect(await preview(paths.map((path) => `single.example${path}`).join("\n"))).toContain(
    "2 addresses cover only one page",
  );
  await user.press("Import");
  expect((await user.open(`${TABLE}&q=single.example`)).match(/Only this page/g)).toHaveLength(2);
  expect(user.page).not.toContain("0 bytes");
  expect(await user.open(`${TABLE}&host=single.example/start.html`)).toContain("Only this page");
  expect(await user.open(`${TABLE}&host=single.example`)).not.toContain("Only this page");
});

test("commands import all rows or none, and an imported export writes nothing", async () => {
  await using folder = await tempDir("site-import");
  const file = join(folder.path, "sites.csv");
  const run = (...args: string[]) => runCommandInProcess("site", ...args, "--data", archive.place.dataDir);
  await writeFile(file, "url,title,notes\ncommand.example,=Sum,secret\nnone,B,\n");
  expect((await run("import", file, "--dry-run")).stdout).toContain('title: "=Sum"');
  expect((await run("import", file)).stderr).toContain("line 3: not a URL");
  expect((await run("import", file, "--skip-invalid")).stdout).toContain("1 added");
  expect((await run("table", "--filter", "secret")).stdout).toMatch(/command\.example +new .*=Sum\n1 of/);
  const before = await archive.place.ask("audit-list", { limit: 1 });
  await run("export", "--output", file);
  expect((await run("import", file)).stdout).toMatch(/^0 added, 0 changed, [1-9]\d* unchanged, 0 invalid/);
  expect(await archive.place.ask("audit-list", { limit: 1 })).toEqual(before);
  expect(await user.open("/api/v1/collections/default/site-records.csv")).toContain(`"'=Sum"`);
});

test("readers get no list, and a contributor cannot import what needs an administrator", async () => {
  const as = async (role: "reader" | "contributor") => ({
    authorization: `Bearer ${await archive.place.ask("token-create", { name: role, role, days: 1 })}`,
    "content-type": "application/json",
  });
  const [reader, headers, api] = [
    await as("reader"),
    await as("contributor"),
    `${archive.node.webUrl}/api/v1/collections/default`,
  ];
  for (const path of ["site-records.csv", "site-table"])
    expect((await fetch(`${api}/${path}`, { headers: reader })).status).toBe(403);
  const body = JSON.stringify({ file: btoa("url,ignore_robots\nrights.example,yes") });
  const refused = await fetch(`${api}/site-records/import`, { method: "POST", headers, body });
  expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining("needs an administrator")]);
});

test("the button of a replaced site hides its new captures, and not those of its neighbour", SYSTEM, async () => {
  const clubs = { club: new Club(0), club2: new Club(11) };
  await using host = await startWebsite((path) => {
    const [, name, file = ""] = path.split("/");
    return name === "club" || name === "club2" ? clubs[name].page(file) : undefined;
  });
  await preview(`${host.url}/club/\n${host.url}/club2/`, { frequency: "weekly", privateNetworks: "true" });
  await user.press("Import");
  await crawled();
  clubs.club.fate = "casino";
  for (const expected of ["The archive will check again", "1 site needs attention"]) {
    await user.open(`${TABLE}&frequency=weekly`);
    await user.press("Apply", { do: "crawl", all: "true" });
    await crawled();
    expect(await user.open(TABLE)).toContain(expected);
  }
  await archive.place.ask("site-record-change", { collection, sites: [{ address: `${host.url}/club/youth/` }] });
  const linkTo = (label: string) =>
    new RegExp(`href="([^"]+)"[^>]*>${label}`).exec(user.page)?.[1]?.replaceAll("&amp;", "&") ?? "";
  const [hide, compare] = [linkTo("Hide captures and stop"), linkTo("Compare the captures")];
  expect(await user.open(hide)).toMatch(/no longer crawled.*This also hides 1 other site/s);
  expect(await user.press("Hide captures and stop crawling")).toContain("hidden, and crawling has stopped");
  expect(await archive.api.cdx(`${host.url}/club/`)).toHaveLength(1);
  expect(await archive.api.cdx(`${host.url}/club2/`)).toHaveLength(3);
  expect(await recordOf(`${host.url}/club/`)).toMatchObject({ frequency: "never" });
  expect(await user.open(`${TABLE}&state=attention`)).toContain("No site matches");
  expect(await user.open(compare)).toContain("no two captures");
  const page = await user.open(`${TABLE}&host=${host.url}/club/`);
  expect(page).toContain("The captures since then are hidden");
  expect([page.match(/Open the capture/g)?.length, page.match(/No capture of the start page/g)?.length]).toEqual([
    1, 2,
  ]);
});

test("other content is accepted only after a question, and a new address can be seen first", SYSTEM, async () => {
  const clubs = { taken: new Club(2), moved: new Club(3) };
  await using host = await startWebsite((path) => {
    const [, name, file = ""] = path.split("/");
    return name === "taken" || name === "moved" ? clubs[name].page(file) : undefined;
  });
  const [taken, moved] = [`${host.url}/taken/`, `${host.url}/moved/`];
  const list = `URL,Frequency\n${taken},yearly\n${moved},yearly`;
  await preview(list, { privateNetworks: "true" });
  expect(await user.press("Import")).toContain("have started");
  await crawled();
  clubs.taken.fate = "casino";
  clubs.moved.fate = { movedTo: "/elsewhere/" };
  for (const _run of [1, 2]) {
    await archive.place.ask("site-crawl", { collection, sites: [taken, moved] });
    await crawled();
  }
  const stateOf = async () => (await archive.place.ask("site-state", { collection, address: taken })).state;
  expect(await user.open(`${TABLE}&frequency=yearly`)).toContain(`href="${host.url}/elsewhere/"`);
  expect(await user.press("Apply", { do: "accept", all: "true" })).toMatch(/taken over.*\/taken\//s);
  expect(await stateOf()).toBe("replaced");
  expect(await user.press("Accept the new content")).toContain("affects 2 sites");
  expect(await stateOf()).toBe("fine");

  await user.press("Apply", { do: "stop", all: "true" });
  expect(await preview(list)).toContain("2 sites that are not crawled now");
});

test("the settings lead to the import, and a report with a reversed period keeps its form", async () => {
  expect(await user.open("/collection?name=default")).toContain('href="/_site/import?collection=default"');
  const { status, text } = await (await archive.user()).get(
    "/_site/report?collection=default&from=2027-02-01&to=2027-01-01",
  );
  expect([status, text]).toEqual([400, expect.stringMatching(/must not be after.*name="from"/s)]);
});

test("a button turns the seeds of a crawl into sites", SYSTEM, async () => {
  await using host = await startWebsite({ "/seed/": "<title>Seed</title><p>Minutes</p>" });
  const id = await archive.place.ask("crawl-start", { seed: `${host.url}/seed/`, scope: "Prefix" });
  await archive.until("the end of the crawl", async () =>
    (await user.open(`/crawl?id=${id}`)).includes("Delete crawl"),
  );
  await user.press("Add to the list of sites", { frequency: "yearly" });
  expect(await recordOf(`${host.url}/seed/`)).toMatchObject({ frequency: "yearly" });
});

test("a full list is imported, changed and removed at once, and one more site is refused", SYSTEM, async () => {
  await archive.place.ask("collection-add", { name: "full", access: "Private" });
  const rows = Array.from({ length: 10_001 }, (_none, at) => `site-${at}.example,${"Minutes and news. ".repeat(10)}`);
  const file = btoa(["url,description", ...rows].join("\n"));
  const report = await archive.place.ask("site-import", { collection: "full", file, skipInvalid: true });
  expect([report.added, report.rows.at(-1)?.problem]).toEqual([10_000, expect.stringContaining("at most 10,000")]);
  await user.open("/_site/notes?collection=full");
  expect(await user.press("Apply", { do: "unlisted", all: "true" })).toContain("affects 10,000 sites");
  await user.press("Remove from the list", { all: "true" });
  expect(await user.press("Confirm")).toContain("The list is empty");
});
