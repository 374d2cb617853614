/**
 * The card of a site whose root redirects.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ListedSite } from "../../../node/src/archive/services/site-list.ts";
import { removeDatabase } from "../../../node/src/search/index/schema.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { writeEarlierSites } from "../../testkit/components/site-list-parts.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const folder = await tempDir("redirects");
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

beforeAll(start);
afterAll(async () => {
  await stop();
  await folder[Symbol.asyncDispose]();
});

const record = (path: string, http: HttpSpec, year = 2020, type = "response") =>
  warcRecord({ type, uri: `http://town.example${path}`, date: `${year}-03-04T05:06:07Z`, block: httpResponse(http) });
const page = (path: string, title: string, year?: number, body = "<p>News") =>
  record(path, { body: `<title>${title}</title>${body}` }, year);
const redirect = (path: string, to: string, year?: number, type?: string) =>
  record(path, { status: 302, headers: { Location: to }, body: "" }, year, type);
const PAGES = [page("/login", "Log in"), page("/cookies", "Cookies"), page("/en/a/welcome", "Welcome")];
const HOME = "/en/a/welcome";

async function setRules(name: string, exclude = "", embargo = "0"): Promise<void> {
  expect(await person.send("/tokens", "/collection", { name, access: "Public", do: "save", exclude, embargo })).toBe(
    303,
  );
}

async function expectTitles(collection: string, ...titles: string[]): Promise<void> {
  const listed = async () => {
    const answer = await fetch(`${node.webUrl}/api/v1/collections/${collection}/sites?sort=title`);
    const { sites, updating } = (await answer.json()) as { sites: ListedSite[]; updating: boolean };
    return updating ? undefined : sites.map(({ title }) => title);
  };
  await expect.poll(listed, { timeout: 15_000 }).toEqual(titles);
}

test.each([
  ["chain", "Welcome", [redirect("/", "https://www.town.example/"), redirect("/", "en"), redirect("/en", HOME)]],
  ["loop", "Cookies", [redirect("/", "/a"), redirect("/a", "/")]],
  ["refresh", "Welcome", [page("/", "Wait", 2020, `<meta content="0; URL='${HOME}'" http-equiv=refresh>`)]],
  ["script", "Welcome", [page("/index.html", "Wait", 2020, `<script>location.replace("${HOME}")</script>`)]],
  ["login", "Cookies", [redirect("/", "/login")]],
  ["form", "Cookies", [redirect("/", "/x/y/z"), page("/x/y/z", "Sign in", 2020, "Name <input type=password>")]],
  ["elsewhere", "Cookies", [redirect("/", `http://other.example${HOME}`)]],
  ["newer-redirect", "Welcome", [page("/", "Old", 2019), redirect("/", HOME)]],
  ["newer-page", "New", [redirect("/", HOME), page("/", "New", 2021)]],
  ["revisit", "Welcome", [redirect("/", HOME, 2018), page("/", "Old", 2019), redirect("/", HOME, 2020, "revisit")]],
])("the card of the case %s is %s", async (name, title, records) => {
  await setRules(name);
  await archive.upload(gzipEach([...records, ...PAGES]), name);
  await expectTitles(name, title);
});

test("the card follows files and rules as they come and go", async () => {
  const [root, hop, target] = [
    redirect("/", "/en", 2022),
    redirect("/en", "/en/b/new", 2022),
    page("/en/b/new", "New"),
  ];
  await setRules("life");
  for (const file of [PAGES, [root], [target]]) {
    await archive.upload(gzipEach(file), "life");
    await expectTitles("life", "Cookies");
  }
  const last = gzipEach([hop]);
  await archive.upload(last, "life");
  await expectTitles("life", "New");
  await setRules("life", "http://town.example/en/b/new");
  await expectTitles("life", "Cookies");
  await setRules("life");
  await expectTitles("life", "New");
  await archive.withdraw(sha256Of(last), "life");
  await expectTitles("life", "Cookies");
});

test("a prefix follows its own redirect, and its host does not follow one into it", async () => {
  await setRules("prefix");
  await archive.upload(gzipEach([...PAGES, page("/en/x", "X"), redirect("/en/", HOME), redirect("/", HOME)]), "prefix");
  await command("prefix", "site", "save", "town.example/en/");
  await expectTitles("prefix", "Cookies", "Welcome");
});

test.each([
  ["page", [redirect("/", "/en/b/new", 2015), page("/en/b/new", "New", 2024)]],
  ["redirect", [redirect("/", "/en/b/new", 2024), page("/en/b/new", "New", 2015)]],
])("a card does not follow its root while the %s is under embargo", async (part, records) => {
  const name = `embargoed-${part}`;
  const embargo = String(Math.floor((Date.now() - Date.UTC(2022, 0)) / 86_400_000));
  await setRules(name, "", embargo);
  await archive.upload(gzipEach([...records, ...PAGES]), name);
  await expectTitles(name, "Cookies");
  await setRules(name);
  await expectTitles(name, "New");
  await setRules(name, "", embargo);
  const atOnce = await fetch(`${node.webUrl}/api/v1/collections/${name}/sites`);
  if (part === "page") expect([atOnce.status, (await atOnce.text()).includes("New")]).toEqual([200, false]);
  await expectTitles(name, "Cookies");
});

test("cards that were stored before redirects were followed are counted again", async () => {
  await setRules("stored");
  await archive.upload(gzipEach([redirect("/", HOME), ...PAGES]), "stored");
  await expectTitles("stored", "Welcome");
  const file = join(folder.path, "sites.db");
  await stop();
  {
    using database = new DatabaseSync(file);
    database.exec("UPDATE summaries SET json = json_set(json, '$.frontPage.title', 'Log in')");
  }
  await start();
  await expectTitles("stored", "Log in");
  await stop();
  removeDatabase(file);
  const card = { collection: "stored", url: "http://town.example/login", timestamp: "20200304050607", title: "Log in" };
  writeEarlierSites(file, 4, card, { epoch: "", file: 0, hash: "" });
  await start();
  await expectTitles("stored", "Welcome");
});

async function command(collection: string, ...args: string[]): Promise<void> {
  const result = await runCommandInProcess(...args, "--collection", collection, "--data", node.dataDir);
  expect(result.exitCode, result.stderr).toBe(0);
}
