/**
 * The sites of a collection: which hosts count, how they are listed and described, and what restrictions hide.
 *
 * @module-tag system
 */
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ListedSite } from "../../../node/src/archive/services/site-list.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const record = (uri: string, year: number, http: HttpSpec, type = "response") =>
  warcRecord({
    uri,
    type,
    date: `${year}-03-04T05:06:07Z`,
    contentType: "application/http; msgtype=response",
    block: httpResponse(http),
  });
const page = (uri: string, year: number, title: string) =>
  record(uri, year, { body: `<title>${title}</title><p>News of ${year}` });

const OLD = gzipEach([
  page("http://www.town.example/", 2012, "Town hall"),
  record("http://www.town.example/", 2013, { body: "" }, "revisit"),
  page("http://www.town.example/minutes", 2012, "Minutes"),
  record("http://www.town.example/logo.png", 2010, { headers: { "Content-Type": "image/png" } }),
  page("http://blogs.example/anna/", 2015, "Ärger &lt;b&gt;"),
  record("http://cdn.example/app.js", 2012, { headers: { "Content-Type": "text/javascript" } }),
  record("http://cdn.example/", 2012, { status: 403, body: "<title>Forbidden</title>Forbidden" }),
  page("http://cdn.example/robots.txt", 2012, "Welcome"),
  record("http://tracker.example/sync.html", 2012, { body: "<title>Sync</title><script>track()</script>" }),
  page("http://video.example/embed/1", 2012, "Player"),
]);
const NEW = gzipEach([page("https://town.example/", 2020, "Scandal"), page("http://zoo.example/", 2021, "Zoo")]);
const ALL = ["town.example Scandal 2012-2020 4", "blogs.example Ärger <b> 2015-2015 1", "zoo.example Zoo 2021-2021 1"];
const WITHOUT_NEW = ["www.town.example Town hall 2012-2013 3", ALL[1]];

let folder: Awaited<ReturnType<typeof tempDir>>;
let node: TestNode;
let archive: NodeArchive;
let person: LoggedIn;

async function start(): Promise<void> {
  node = await startTestNode({ web: true, dataDir: folder.path });
  archive = new NodeArchive(node);
  person = await logIn(node);
}

async function stop(): Promise<void> {
  await archive[Symbol.asyncDispose]();
  await node.stop();
}

beforeAll(async () => {
  folder = await tempDir("sites");
  await start();
  for (const file of [OLD, NEW]) await archive.upload(file);
});

afterAll(async () => {
  await stop();
  await folder[Symbol.asyncDispose]();
});

const read = (path: string) => fetch(`${node.webUrl}${path}`);
const textOf = async (path: string) => (await read(path)).text();

async function listed(collection = "default", query = ""): Promise<readonly string[]> {
  const { sites } = await waitUntil(
    "the list to be complete",
    async () => {
      const answer = await read(`/api/v1/collections/${collection}/sites?${query}`);
      const listing = (await answer.json()) as { sites: ListedSite[]; updating: boolean };
      return listing.updating ? undefined : listing;
    },
    WAIT,
  );
  return sites.map(
    (one) => `${one.host} ${one.title} ${one.first.slice(0, 4)}-${one.last.slice(0, 4)} ${one.captures}`,
  );
}
const initials = async (query: string) => (await listed("default", query)).map((line) => line[0]).join("");

async function setRules(name: string, fields: Readonly<Record<string, string>>): Promise<void> {
  expect(await person.send("/tokens", "/collection", { name, access: "Public", do: "save", ...fields })).toBe(303);
}

test("hosts with pages are sites, and those that only supply resources or frames are not", async () => {
  expect(await listed()).toEqual(ALL);
  const shown = await textOf("/default/");
  expect(shown).toContain("Ärger &lt;b&gt;");
  expect(shown).toMatch(/2012–2020.*4 page captures/);
  expect(shown).not.toContain("SHA-256");
});

test.each([
  ["sort=title", "btz"],
  ["sort=newest", "ztb"],
  ["sort=oldest", "tbz"],
  ["sort=captures&offset=1&limit=1", "b"],
  ["sort=title&offset=1", "tz"],
  ["offset=2", "z"],
  ["offset=3", ""],
  ["q=ARGER", "b"],
  ["q=https://www.town.example/a+scandal", "t"],
  ["q=town.example+example+scandal+town+can", "t"],
  ["q=town.example+example+scandal+town+zz", ""],
  ["q=%25", ""],
  ["year=2013", "t"],
  ["year=2014", ""],
])("the list with %s", async (query, expected) => {
  expect(await initials(query)).toBe(expected);
});

test("the page of a site has its timeline and main pages, and searches within it", async () => {
  await listed();
  const path = "/_site?collection=default&host=www.town.example";
  await waitUntil("the titles of its pages", async () => (await textOf(path)).includes(">Minutes<"), WAIT);
  expect(await textOf(path)).toMatch(/site-timeline.*20120304050607.*20200304050607.*site-pages.*>Minutes</s);
  const searched = await fetch(`${node.webUrl}${path}&q=news`, { redirect: "manual" });
  expect(searched.headers.get("location")).toBe("/search?q=host%3Atown.example+news&collection=default");
  const inPart = await fetch(`${node.webUrl}${path}/club/&q=news`, { redirect: "manual" });
  expect(inPart.headers.get("location")).toBe("/search?q=site%3Atown.example%2Fclub%2F+news&collection=default");
  expect((await read("/_site?collection=default&host=cdn.example")).status).toBe(404);
});

test("a page that only redirects is the front page only if there is no other", async () => {
  await setRules("moved", { new: "true" });
  const redirect = (uri: string, markup: string) => record(uri, 2020, { body: `<title>Redirecting</title>${markup}` });
  const records = [
    redirect("http://meta.example/", '<meta http-equiv="refresh" content="0; url=/en/">'),
    page("http://meta.example/en/", 2020, "English"),
    redirect("http://script.example/", '<script>location.href = "/start"</script>Wait a moment'),
    page("http://script.example/start", 2020, "Start"),
    redirect("http://alone.example/", '<meta http-equiv="refresh" content="0; url=http://other.example/">'),
  ];
  await archive.upload(gzipEach(records), "moved");
  const titles = (await listed("moved", "sort=title")).map((line) => line.split(" ")[1]);
  expect(titles).toEqual(["English", "Redirecting", "Start"]);
});

test("without a root page, the start page of the highest folder is the front page", async () => {
  await setRules("manuals", {});
  const pages = { "a.html": "Appendix", "index.de.html": "Handbuch" };
  const records = Object.entries(pages).map(([name, title]) => page(`http://os.example/doc/${name}`, 2020, title));
  await archive.upload(Buffer.concat(records), "manuals");
  expect(await listed("manuals")).toEqual(["os.example Handbuch 2020-2020 2"]);
});

test("earlier links to the list of files lead to its page", async () => {
  expect(await textOf(`/default/?after=${sha256Of(NEW)}`)).toContain(`SHA-256 ${sha256Of(OLD)}`);
});

test("curators feature, describe and unlist sites in the browser, by API and by command", async () => {
  const note = (host: string) => `/api/v1/collections/default/sites/${host}/note`;
  const command = (...args: string[]) => runCommandInProcess("site", ...args, "--data", node.dataDir);
  const form = { collection: "default", host: "http://zoo.example/", description: "Okapis", show: "featured" };
  expect(await person.send("/tokens", "/_site/notes", form)).toBe(303);
  expect(await initials("")).toBe("ztb");
  expect(await initials("q=okapi")).toBe("z");
  expect((await archive.send("PUT", note("www.town.example"), { unlisted: true })).status).toBe(200);
  expect(await initials("")).toBe("zb");
  expect((await fetch(`${node.webUrl}${note("zoo.example")}`, { method: "DELETE" })).status).toBe(401);
  expect(await person.send("/tokens", "/_site/notes", { ...form, title: "x".repeat(201) })).toBe(400);

  expect(await command("set", "tracker.example/art", "--title", "Art")).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^tracker\.example saved/) as string,
  });
  expect((await command("list", "--sort", "title")).stdout).toMatch(/blogs.*tracker\.example.*Art.*zoo.*3 of 3/s);
  for (const host of ["tracker.example", "town.example"]) await command("reset", host);
  expect((await archive.send("DELETE", note("zoo.example"))).status).toBe(204);
  expect(await listed()).toEqual(ALL);
});

test("restrictions apply to the first request after them, and lifting them brings the sites back", async () => {
  await setRules("ruled", {});
  for (const file of [OLD, NEW]) await archive.upload(file, "ruled");
  await archive.send("PUT", "/api/v1/collections/ruled/sites/zoo.example/note", { title: "Zoo", featured: false });
  const pages = "/api/v1/collections/ruled/withdrawn-pages";
  const hidesNew = async (restrict: () => Promise<unknown>) => {
    expect(await listed("ruled")).toEqual(ALL);
    await restrict();
    expect(await textOf("/ruled/")).not.toMatch(/Scandal|zoo\.example|2021|–2020/);
    expect((await read("/_site?collection=ruled&host=zoo.example")).status).toBe(404);
    expect(await listed("ruled")).toEqual(WITHOUT_NEW);
  };
  const embargo = String(Math.floor((Date.now() - Date.UTC(2018, 0)) / 86_400_000));
  for (const rules of [{ embargo }, { rules: "exclude * from=2019" }]) {
    await hidesNew(() => setRules("ruled", rules));
    await setRules("ruled", { embargo: "0", rules: "" });
  }
  const ids: string[] = [];
  await hidesNew(async () => {
    await setRules("ruled", { exclude: "zoo.example" });
    const withdrawn = await archive.send("POST", pages, { address: "http://town.example/", from: "2020", reason: "r" });
    ids.push((withdrawn.json as { id: string }).id);
  });
  await setRules("ruled", { exclude: "" });
  await archive.send("DELETE", `${pages}/${ids.join()}`);
  await hidesNew(() => archive.withdraw(sha256Of(NEW), "ruled"));

  await setRules("ruled", { access: "Private" });
  const paths = [
    "/api/v1/collections/ruled/sites",
    "/_site?collection=ruled&host=town.example",
    "/_files?collection=ruled",
  ];
  for (const path of paths) expect((await read(path)).status).toBe(401);
});

test("a restriction of many sites shows none of its captures while they are counted again", async () => {
  await setRules("many", {});
  const records = Array.from({ length: 600 }, (_none, at) => [
    page(`http://s${at}.example/`, 2010, "Early"),
    page(`http://s${at}.example/`, 2020, "Late"),
  ]);
  await archive.upload(Buffer.concat(records.flat()), "many");
  const count = async (title: string) => (await listed("many", `q=${title}&limit=1000`)).length;
  const embargo = String(Math.floor((Date.now() - Date.UTC(2018, 0)) / 86_400_000));
  for (const rules of [{ embargo }, { rules: "exclude * from=2019" }]) {
    expect(await count("late")).toBe(600);
    await setRules("many", rules);
    expect(await textOf("/api/v1/collections/many/sites?limit=1000")).not.toMatch(/Late|"2020/);
    expect(await count("early")).toBe(600);
    await setRules("many", { embargo: "0", rules: "" });
  }
});

test("a read replica lists the sites with the notes of the configuration, and follows withdrawals", {
  tags: "full",
}, async () => {
  const sites = [{ collection: "default", host: "zoo.example", title: "Animals", featured: true }];
  await using members = await archiveMembers(2, { sites });
  await using primary = new NodeArchive(await members.startNewPrimary());
  for (const file of [OLD, NEW]) await primary.upload(file);
  const [, place] = members.places;
  if (place === undefined) throw new Error("no replica");
  await using replica = new NodeArchive(await place.start());
  const titles = async () => {
    const listing = (await replica.get("/api/v1/collections/default/sites")).json as { sites?: ListedSite[] };
    return listing.sites?.map(({ title }) => title).join();
  };
  await waitUntil("the sites", async () => (await titles()) === "Animals,Scandal,Ärger <b>", WAIT);
  await primary.withdraw(sha256Of(NEW));
  await waitUntil("the withdrawal", async () => (await titles()) === "Town hall,Ärger <b>", WAIT);
});

test("a folder without a usable list of sites gets one", async () => {
  await stop();
  for (const suffix of ["-wal", "-shm"]) await rm(join(folder.path, `sites.db${suffix}`), { force: true });
  await writeFile(join(folder.path, "sites.db"), "damaged".repeat(1_000));
  await start();
  expect(await listed()).toEqual(ALL);
});
