/** A curator changes the address of a site, and readers find its earlier and later addresses. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { SiteListing } from "../../../node/src/archive/services/site-list.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const SYSTEM = { tags: "system" };
const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
});
afterAll(() => cleanUp.disposeAsync());

async function get(path: string, token?: string, archive = owner) {
  const response = await fetch(archive.node.webUrl + path, {
    headers: token ? { authorization: `Bearer ${token}` } : {},
  });
  return { status: response.status, url: decodeURIComponent(response.url), text: await response.text() };
}
/** Each card as its host, followed by its earlier (`<`) and later (`>`) addresses. */
const untilCards = (collection: string, expected: readonly string[], archive = owner) =>
  archive.until(`the cards ${expected.join()}`, async () => {
    const { text } = await get(`/api/v1/collections/${collection}/sites`, undefined, archive);
    const cards = (JSON.parse(text) as Partial<SiteListing>).sites?.map(({ host, continues = [], continuesAt: next }) =>
      [host, ...continues.map(({ address }) => `<${address}`), next && `>${next.collection}/${next.address}`].join(""),
    );
    return cards?.sort().join() === expected.join();
  });
async function addCollection(name: string, hosts: readonly string[], access: "Public" | "Private" = "Public") {
  const block = httpResponse({ body: "<title>Welcome</title><p>News" });
  await owner.place.ask("collection-add", { name, access });
  await owner.api.upload(Buffer.concat(hosts.map((host) => warcRecord({ uri: `http://${host}/`, block }))), name);
}
async function site(line: string, collection: string, ...more: string[]): Promise<string> {
  const words = [...line.split(" "), ...more, "--collection", collection, "--data", owner.place.dataDir];
  const { stdout, stderr } = await runCommandInProcess("site", ...words);
  return stdout || stderr;
}
async function holderStores(text: string): Promise<boolean> {
  const entries = await readdir(holder.place.dataDir, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return (await Promise.all(files.map((file) => readFile(file, "latin1")))).some((bytes) => bytes.includes(text));
}
const logInWith = (token: string) => logIn({ ...owner.node, loginLink: undefined, token });
const records = (collection: string) => owner.place.ask("site-record-list", { collection });

test("a chain of addresses is one card, survives a removal, and can be changed back", async () => {
  await addCollection("chain", ["a.test", "b.test", "c.test"]);
  await site("save a.test --title Choir --ignore-robots true --private-networks true", "chain");
  expect(await site("change-address a.test b.test", "chain")).toContain("a.test continues at b.test");
  expect(await site("show b.test", "chain")).toContain("Choir");
  expect(await site("show b.test", "chain")).not.toMatch(/ignoreRobots|networks/);
  expect(await site("change-address a.test c.test", "chain")).toContain("change the address of that site");
  await site("change-address b.test c.test", "chain");
  await untilCards("chain", ["c.test<b.test<a.test"]);
  expect((await get("/_site?collection=chain&host=a.test")).text).toMatch(/Continues at <a[^>]*>c\.test/);
  expect((await get("/api/v1/collections/chain/sites.xml")).text).toMatch(/host=c\.test<\/dc:relation>/);
  expect(await site("report", "chain")).toContain("continues at b.test");
  expect(await site("save c.test --continues-at a.test", "chain")).toContain("leads back");

  await site("save c.test --title Singers", "chain");
  await site("change-address c.test a.test", "chain");
  await untilCards("chain", ["a.test<c.test<b.test"]);
  expect(await site("show a.test", "chain")).toContain("Singers");
  await site("remove c.test", "chain");
  await untilCards("chain", ["a.test<b.test", "c.test"]);
  await site("save a.test --show unlisted", "chain");
  await untilCards("chain", ["b.test", "c.test"]);
  await site("save b.test --show unlisted --continues-at c.test", "chain");
  expect((await get("/_site?collection=chain&host=b.test")).url).toContain("host=c.test");
});

test("an address without published pages is replaced, also as the target of another site", async () => {
  await addCollection("typo", ["old.test"]);
  await site("save old.test --title Choir", "typo");
  await site("change-address old.test nwe.test", "typo");
  await untilCards("typo", ["old.test"]);
  expect(await site("change-address nwe.test new.test", "typo")).toContain("nothing was published");
  expect(await records("typo")).toMatchObject([
    { address: "new.test", title: "Choir" },
    { address: "old.test", continuesAt: { address: "new.test" } },
  ]);
  const file = Buffer.from("url,continues_at\nx.test,https://www.y.test/a\ny.test/a/,\n").toString("base64");
  await owner.place.ask("site-import", { collection: "typo", file });
  expect(await site("show x.test", "typo")).toContain('{"address":"y.test/a/"}');
  await site("remove x.test y.test/a/", "typo");
  await site("change-address new.test old.test", "typo");
  expect(await records("typo")).toMatchObject([{ address: "old.test" }]);
  expect(await site("show old.test", "typo")).not.toContain("continuesAt");
});

test("a start page on another host leads to the preview, where only an administrator keeps the networks", async () => {
  const collection = "inner";
  await addCollection(collection, ["a.test"]);
  await site("save a.test --title Choir --private-networks true", collection);
  const token = await owner.place.ask("token-create", { name: "inner", role: "contributor", collection, days: 1 });
  const preview = await (await logInWith(token)).get("/_site/address?collection=inner&host=a.test&to=b.test");
  expect(preview.text).toContain("Private networks are not carried over");
  expect(preview.text).not.toContain("keepNetworks");
  const refused = await fetch(`${owner.node.webUrl}/api/v1/collections/inner/site-records/change-address`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
    body: JSON.stringify({ address: "a.test", to: "b.test", keepNetworks: true }),
  });
  expect(await refused.json()).toMatchObject({ status: 403, code: "role-too-low" });
  expect(await records(collection)).toHaveLength(1);

  const user = new Administrator(owner);
  await user.open("/_site/notes?collection=inner&host=a.test");
  const page = await user.press("Save", { startPage: "http://b.test/" }, 400);
  const [, link = ""] = /“Start page” must be a page of a\.test.*?href="([^"]+)">Change the address/.exec(page) ?? [];
  expect(await user.open(link.replaceAll("&amp;", "&"))).toMatch(/name="keepNetworks"(?![^>]* checked)/);
  await user.press("Change the address", { keepNetworks: "true" });
  expect(await site("show b.test", collection)).toMatch(/networks.*private/);
  expect(await user.open("/_site/notes?collection=inner")).toMatch(/<td> <span[^>]*>Continues at <a[^>]*>b\.test/);
  await site("change-address b.test c.test --keep-networks", collection);
  expect(await site("show c.test", collection)).toMatch(/networks.*private/);
});

test("only those who may read another collection learn of it, also at a mirror", SYSTEM, async () => {
  await addCollection("first", ["one.test"]);
  await addCollection("second", ["secret.test"], "Private");
  await site("save one.test --title Anglers --continues-at", "first", "http://www.secret.test/ in second");
  const token = await owner.place.ask("token-create", {
    name: "t",
    role: "contributor",
    collection: "first",
    days: 1,
  });
  await holder.addMirror("first", owner);
  await untilCards("first", ["one.test"], holder);
  await owner.until("the relation", async () =>
    (await get("/_site?collection=first&host=one.test", owner.node.token)).text.includes("secret.test"),
  );
  const api = ["sites", "sites.xml", "sites/one.test", "site-records", "site-records.csv", "site-report", "site-table"];
  const contributor = await logInWith(token);
  for (const path of ["/_site/notes?collection=first", "/_site/notes?collection=first&host=one.test"]) {
    const { text } = await contributor.get(path);
    expect([path, text.includes("Anglers"), text.includes("secret")]).toEqual([path, true, false]);
  }
  for (const path of [
    ...api.map((one) => `/api/v1/collections/first/${one}`),
    "/_site?collection=first&host=one.test",
  ]) {
    const { status, text } = await get(path, token);
    expect([path, status, text.includes("secret")]).toEqual([path, 200, false]);
  }
  expect((await get("/api/v1/collections/first/site-records.csv", owner.node.token)).text).toContain(
    "secret.test in second",
  );
  expect([await holderStores("Anglers"), await holderStores("secret.test")]).toEqual([true, false]);

  await owner.saveCollection("second", { access: "Public" });
  await untilCards("first", ["one.test>second/secret.test"]);
  await holder.addMirror("later", owner, { collection: "second" });
  await untilCards("first", ["one.test>later/secret.test"], holder);
  await owner.saveCollection("second", { access: "Private" });
  await untilCards("first", ["one.test"]);
  await untilCards("first", ["one.test"], holder);
});

test("a contributor can neither guess nor clear a hidden relation, nor find another collection's trial", async () => {
  const collection = "own";
  await addCollection(collection, ["one.test", "two.test"]);
  await addCollection("closed", ["secret.test"], "Private");
  await addCollection("other", ["other.test"]);
  await owner.place.ask("site-record-change", { collection: "other", sites: [{ address: "tried.test" }], trial: true });
  await site("save two.test --title Two", collection);
  await site("save one.test --continues-at", collection, "secret.test in closed");
  const token = await owner.place.ask("token-create", { name: "own", role: "contributor", collection, days: 1 });
  const send = async (method: string, path: string, body: object) => {
    const response = await fetch(`${owner.node.webUrl}/api/v1/collections/own/site-records${path}`, {
      method,
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    const { detail, changed, result } = (await response.json()) as Record<string, unknown>;
    return [response.status, detail ?? changed ?? result];
  };
  const set = (address: string, continuesAt: object | null) => send("PATCH", "", { sites: [{ address, continuesAt }] });
  const wrong = await set("one.test", { address: "secret.test", collection: "missing" });
  expect.soft(wrong[0]).toBe(400);
  expect.soft(await set("one.test", { address: "secret.test", collection: "closed" })).toEqual(wrong);
  expect.soft(await set("two.test", { address: "tried.test", collection: "other" })).toEqual([200, 1]);
  expect
    .soft(await send("POST", "/change-address", { address: "two.test", to: "one.test" }))
    .toEqual([200, "continued"]);
  expect.soft(await set("one.test", null)).toEqual([200, 0]);
  expect(await site("show one.test", collection)).toContain("secret.test");
});

test("a site that is widened takes over the captures and the permanent link of its part", async () => {
  const collection = "widened";
  const record = (path: string, http: Parameters<typeof httpResponse>[0]) =>
    warcRecord({ uri: `http://choir.test${path}`, block: httpResponse(http) });
  const pages = ["home", "faq"].map((name) => record(`/${name}`, { body: `<title>Our ${name}</title><p>News` }));
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const root = record("/", { status: 302, headers: { Location: "/home" }, body: "" });
  await owner.api.upload(Buffer.concat([root, ...pages]), collection);
  const cards = async () => {
    const list = () => owner.place.ask("site-list", { collection, sort: "title", offset: 0, limit: 10 });
    await owner.until("the cards", async () => !(await list()).isUpdating);
    return (await list()).sites.map(({ path = "/", title, pages }) => [path, title, pages].join());
  };
  const parts = ["/,Our faq,1", "/home/,Our home,1"];
  await site("save choir.test/home --creator Choir", collection);
  expect(await cards()).toEqual(parts);
  await site("change-address choir.test/home choir.test", collection);
  expect(await cards()).toEqual(["/,Our home,2"]);
  const { status, url } = await get("/_site?collection=widened&host=choir.test/home/");
  expect([status, url.split("host=")[1]]).toEqual([200, "choir.test"]);
  await site("save choir.test/home --continues-at", collection, "");
  expect(await cards()).toEqual(parts);
});

test("the page shows what a redirect's target covers, and crawls only the confirmed address", SYSTEM, async () => {
  const [old, next] = [new Club(0), new Club(0)];
  await using town = await startWebsite((path) =>
    path === "/"
      ? "<title>Town</title><p>Town hall"
      : { "/old/": old, "/new/": next }[path.slice(0, 5)]?.page(path.slice(5)),
  );
  const collection = "default";
  const crawled = (address: string) =>
    owner.until(`the run of ${address}`, async () => {
      const status = await owner.place.ask("site-state", { collection, address });
      return (status.nextCrawlMs ?? Number.POSITIVE_INFINITY) > Date.now() && status;
    });
  await site(`save ${town.url}/odl/ --frequency weekly --private-networks true`, collection);
  await crawled(`${town.url}/odl/`);
  expect(await site(`change-address ${town.url}/odl/ ${town.url}/old/`, collection)).toContain("nothing was published");
  expect(await crawled(`${town.url}/old/`)).toMatchObject({ state: "fine" });
  old.fate = { movedTo: `${town.url}/` };
  await site(`crawl ${town.url}/old/`, collection);
  const moved = await crawled(`${town.url}/old/`);
  expect([moved.state, moved.remedies.includes("follow")]).toEqual(["moved", false]);

  const user = new Administrator(owner);
  await user.open(`/_site/notes?collection=default&host=${town.url}/old/`);
  const twice = `${town.url}/old/ ${town.url}/old/`;
  expect(await user.press("Crawl now", { do: "follow", sites: twice })).toMatch(/Check each.*will cover all of/s);
  await user.open(`/_site/notes?collection=default&host=${town.url}/old/`);
  expect(await user.press("Crawl now", { do: "follow" })).toMatch(/the part was deleted.*will cover all of/s);
  expect(await user.press("Change the address", { to: "no address" }, 400)).toContain("use a host");
  expect(await user.press("Show what it covers", { to: `${town.url}/new/` })).toContain("/new/ and everything below");
  expect(await records(collection)).toHaveLength(1);
  await user.press("Change the address");
  expect(await crawled(`${town.url}/new/`)).toMatchObject({ state: "fine" });
  expect(await site(`show ${town.url}/old/`, collection)).toMatch(/continuesAt.*\/new\/.*never/s);
});

test("the form proposes the wider address of a site whose run left out its menu", SYSTEM, async () => {
  const names = ["home", "news", "history", "concerts", "members", "contact", "photos"];
  const menu = `<nav>${names.map((name) => `<a href="/${name}">${name}</a>`).join(" ")}</nav>`;
  await using choir = await startWebsite((path) =>
    path.includes(".") ? undefined : `<title>Choir ${path}</title>${menu}<p>All about ${path} of our village choir.`,
  );
  const [collection, address] = ["wider", `${choir.url}/home`];
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await site(`save ${address} --frequency weekly --private-networks true`, collection);
  await owner.until("the run", async () => (await owner.place.ask("site-state", { collection, address })).lastRun);
  const user = new Administrator(owner);
  const page = await user.open(`/_site/address?collection=${collection}&host=${address}`);
  expect([page.includes(`value="${choir.url}/"`), page.includes("was deleted")]).toEqual([true, false]);
  await user.press("Change the address");
  await owner.untilShown(collection, `${choir.url}/photos`);
});
