/**
 * Sites that share a host: their cards and pages, their descriptions in searches and as Dublin Core, and the report.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ListedSite } from "../../../node/src/archive/services/site-list.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const member = (address: string, http: HttpSpec) =>
  gzipEach([warcRecord({ uri: `http://${address}`, date: "2020-03-04T05:06:07Z", block: httpResponse(http) })]);
const page = (path: string, title: string) =>
  member(`www.town.example${path}`, { body: `<title>${title}</title><p>News` });
const picture = (address: string) => member(address, { headers: { "Content-Type": "image/png" } });

const CHOIR = [page("/club", "Choir"), page("/Club/dates.html", "Dates"), picture("town.example/club/a.png")];
const FILE = Buffer.concat([
  ...CHOIR,
  page("/", "Town hall"),
  page("/club-news", "News"),
  page("/club2/index.html", "Rowing"),
  page("/club/youth/", "Youth"),
  page("/show.php?id=7&lang=en", "Chess"),
  page("/show.php?id=70", "Darts"),
  picture("cdn.example/logo.png"),
]);
const PATHS = ["/club/", "/club2/", "/club/youth/", "/show.php?id=7"];
const CARDS = ["/show.php?id=7 Chess 1", "/club/ Choir 2", "/club2/ Rowing 1", " Town hall 3", "/club/youth/ Youth 1"];

let node: TestNode;
let archive: NodeArchive;
let person: LoggedIn;

beforeAll(async () => {
  node = await startTestNode({ web: true });
  archive = new NodeArchive(node);
  person = await logIn(node);
});

afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
});

const read = (path: string) => fetch(`${node.webUrl}${path}`);
const textOf = async (path: string) => (await read(path)).text();

async function command(collection: string, ...args: string[]): Promise<string> {
  const result = await runCommandInProcess(...args, "--collection", collection, "--data", node.dataDir);
  expect(result.exitCode, result.stderr).toBe(0);
  return result.stdout + result.stderr;
}

async function setRules(name: string, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  expect(await person.send("/tokens", "/collection", { name, access: "Public", do: "save", ...fields })).toBe(303);
}

function cards(collection: string): Promise<readonly string[]> {
  const complete = async () => {
    const answer = await read(`/api/v1/collections/${collection}/sites?sort=title`);
    const { sites, updating } = (await answer.json()) as { sites: ListedSite[]; updating: boolean };
    return updating ? undefined : sites.map(({ path = "", title, pages }) => `${path} ${title} ${pages}`);
  };
  return waitUntil("the list to be complete", complete, { deadlineMs: 60_000 });
}

async function createClubs(collection: string): Promise<void> {
  await setRules(collection);
  await archive.upload(FILE, collection);
  expect(await cards(collection)).toEqual([" Town hall 8"]);
  await command(collection, "site", "save", ...PATHS.map((path) => `town.example${path}`));
  expect(await cards(collection)).toEqual(CARDS);
}

test("each prefix has a card and a page, until its record is removed", async () => {
  await createClubs("clubs");
  const links = [...(await textOf("/clubs/?sort=title")).matchAll(/<h3><a href="([^"]+)"/g)];
  const pages = await Promise.all(links.map(([, path = ""]) => textOf(path.replaceAll("&amp;", "&"))));
  expect(pages.map((text) => /<h1[^>]*>([^<]*)/.exec(text)?.[1]).join()).toBe("Chess,Choir,Rowing,Town hall,Youth");
  const choir = await archive.get("/api/v1/collections/clubs/sites/town.example?path=/Club");
  expect(choir.json).toMatchObject({
    path: "/club/",
    mainPages: [{}, { url: "http://www.town.example/Club/dates.html" }],
  });
  expect(await textOf("/_site?collection=clubs&host=http://town.example/club-news")).toContain(">Town hall</h1>");

  await command("clubs", "site", "remove", "town.example/club/youth/");
  expect((await read("/_site?collection=clubs&host=town.example/club/youth/")).status).toBe(404);
  expect(await cards("clubs")).toEqual([CARDS[0], "/club/ Choir 3", CARDS[2], CARDS[3]]);
  await archive.withdraw(sha256Of(FILE), "clubs");
  expect(await textOf("/clubs/")).not.toMatch(/Choir|Chess/);
  expect(await cards("clubs")).toEqual([]);
});

test("a host with only PDF files has a card while it has a record", async () => {
  await setRules("papers");
  const pdf = member("parish.example/may.pdf", { headers: { "Content-Type": "application/pdf" }, body: "%PDF-1.4" });
  await archive.upload(pdf, "papers");
  expect(await cards("papers")).toEqual([]);
  await command("papers", "site", "save", "parish.example", "--title", "Newsletters");
  expect(await cards("papers")).toEqual([" Newsletters 1"]);
  expect(await textOf("/_site?collection=papers&host=parish.example")).toMatch(/Newsletters<\/h1>.*may\.pdf/s);
  await command("papers", "site", "remove", "parish.example");
  expect(await cards("papers")).toEqual([]);
});

test("the withdrawal of a front page takes its title from the card at once", async () => {
  await createClubs("withdrawn");
  const pages = "/api/v1/collections/withdrawn/withdrawn-pages";
  const { json } = await archive.send("POST", pages, { address: "http://town.example/club", reason: "r" });
  expect(await textOf("/withdrawn/")).not.toContain("Choir");
  expect(await cards("withdrawn")).toEqual(CARDS.with(1, "/club/ Dates 1"));
  await archive.send("DELETE", `${pages}/${(json as { id: string }).id}`);
  expect(await cards("withdrawn")).toEqual(CARDS);
});

test("searches and Dublin Core have the public descriptions of the sites that the reader can see", async () => {
  await createClubs("described");
  const save = (path: string, ...args: string[]) =>
    command("described", "site", "save", `town.example${path}`, ...args);
  await save("/club2/", "--description", "Madrigals <afloat>", "--creator", "Ann Oar", "--private-note", "unpaid");
  await save("/uncaptured/", "--title", "Madrigals");
  const xml = "/api/v1/collections/described/sites.xml";
  const shownIn = async () => {
    const texts = await Promise.all(["/search?q=madrigal", "/api/v1/search?q=madrigal", xml].map(textOf));
    expect(texts.join()).not.toMatch(/unpaid|uncaptured|<p[^>]*>Madrigals <a/);
    return texts.filter((text) => text.includes("afloat")).length;
  };
  await expect.poll(shownIn, { timeout: 60_000 }).toBe(3);
  expect((await archive.get("/api/v1/search?q=unpaid")).json).not.toHaveProperty("sites");
  expect(await command("described", "search", "oar")).toContain("site in described: town.example/club2/ Rowing");
  const exported = await command("described", "site", "dublin-core");
  const link = /<dc:identifier>(.*club2.*)</.exec(exported)?.[1] ?? "";
  expect(await (await fetch(link.replaceAll("&amp;", "&"))).text()).toMatch(/Rowing<\/h1>.*Ann Oar/s);

  for (const rules of [{ exclude: "town.example/club2" }, { embargo: "36500" }, { access: "Private" }]) {
    await setRules("described", rules);
    expect(await shownIn()).toBe(0);
    await setRules("described", { exclude: "", embargo: "0" });
    await expect.poll(shownIn, { timeout: 60_000 }).toBe(3);
  }
  await save("/club2/", "--show", "unlisted");
  expect(await shownIn()).toBe(0);
});

test("the report has the bytes of each site's records, and follows new and withdrawn files", async () => {
  await createClubs("counted");
  await command("counted", "site", "save", "town.example/club/", "cdn.example", "--title", "=1+1");
  await setRules("counted", { exclude: "town.example/club/dates.html" });
  const path = "/api/v1/collections/counted/site-report?from=2025";
  const expectChoir = async (added: readonly Buffer[]) => {
    const sites = [
      { address: "town.example/club/", captures: 3 + added.length, bytes: Buffer.concat([...CHOIR, ...added]).length },
      { address: "cdn.example", captures: 1 },
    ].map((site) => expect.objectContaining(site) as object);
    const total = { captures: 10 + added.length, bytes: Buffer.concat([FILE, ...added]).length };
    await cards("counted");
    const { json } = await archive.get(path);
    expect(json).toMatchObject({
      sites: expect.arrayContaining(sites) as object,
      total,
      other: { captures: 3 },
      added: 5,
      gone: 0,
    });
  };
  await expectChoir([]);
  const photo = picture("town.example/club/b.png");
  await archive.upload(photo, "counted");
  await expectChoir([photo]);
  await archive.withdraw(sha256Of(photo), "counted");
  await expectChoir([]);

  const csv = await command("counted", "site", "report", "--from", "2025");
  expect(csv).toContain(`"site","town.example/club/","'=1+1","3","${Buffer.concat(CHOIR).length}"`);
  expect(csv).toContain('"copies"');
  expect((await archive.get(`${path}&to=2025-01`)).json).toMatchObject({ sites: [], total: { bytes: 0 } });
  for (const to of ["2024", "soon"]) expect((await archive.get(`${path}&to=${to}`)).status).toBe(400);
  for (const asked of [path, path.replace("?", ".csv?")]) expect((await read(asked)).status).toBe(401);
  expect((await read("/_site/report?collection=counted")).url).toContain("/login");
});

test("the button of a site that has closed or moved opens its last working front page", async () => {
  await setRules("ended");
  const ends = { open: {}, gone: { status: 404 }, broken: { status: 503 }, moved: { status: 301 } };
  for (const [name, http] of Object.entries(ends)) {
    const block = httpResponse({ ...http, headers: { Location: "http://new.example/" } });
    const later = gzipEach([warcRecord({ uri: `http://${name}.example/`, date: "2022-01-01T00:00:00Z", block })]);
    await archive.upload(Buffer.concat([member(`${name}.example/`, {}), later]), "ended");
  }
  expect(await cards("ended")).toHaveLength(4);
  for (const name of Object.keys(ends)) {
    const [time, label] = name === "open" ? ["", "latest capture"] : ["20200304050607/", "capture of 4 March 2020"];
    expect(await textOf(`/_site?collection=ended&host=${name}.example`)).toContain(
      `href="/ended/${time}http://${name}.example/">Open the ${label}`,
    );
  }
});
