/** The home page, the navigation for staff and the first steps, in a new archive. The tests build on each other. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const DEADLINE_MS = 120_000;
const PARTNER = "ab".repeat(32);

let node: TestNode;
let admin: LoggedIn;

beforeAll(async () => {
  node = await startTestNode({ web: true });
  admin = await logIn(node);
}, DEADLINE_MS);
afterAll(() => node[Symbol.asyncDispose]());

const open = (path: string, cookie = "") =>
  fetch(`${node.webUrl}${path}`, { headers: { accept: "text/html", cookie } });
const textOf = async (path: string, cookie = "") => (await open(path, cookie)).text();
const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, found]) => found);
const partOf = (text: string, pattern: RegExp) => pattern.exec(text)?.[0] ?? "";
const navigationOf = (text: string) => partOf(text, /<nav class="staff".*?<\/nav>/s);
const doneSteps = async () => matches((await admin.get("/manage")).text, /<li class="done"><p><b>(.*?)<\/b>/g);
const featured = async (cookie = "") =>
  matches(partOf(await textOf("/", cookie), /<ul class="showcase">.*?<\/ul>/s), /href="\/(\w+)\/"/g);

async function post(path: string, cookie: string, fields: Readonly<Record<string, string>>): Promise<Response> {
  const [form = ""] = cookie === "" ? [] : matches(await textOf("/manage", cookie), /name="form" value="([^"]+)"/g);
  const headers = { cookie, accept: "text/html", "sec-fetch-site": "same-origin" };
  const body = new URLSearchParams({ form, ...fields });
  return fetch(`${node.webUrl}${path}`, { method: "POST", redirect: "manual", headers, body });
}

async function cookieOf(role: string, collection: string): Promise<string> {
  const page = await (await post("/tokens", admin.cookie, { name: role, role, collection, days: "1" })).text();
  const [token = ""] = matches(page, /<code class="url">([^<]+)</g);
  return (await post("/login", "", { token })).headers.get("set-cookie")?.split(";")[0] ?? "";
}

test("the first steps follow the state of the archive", { timeout: DEADLINE_MS }, async () => {
  expect(await doneSteps()).toEqual([]);
  expect((await admin.get("/manage")).text).toContain('<details class="first-steps" open>');
  await admin.send("/manage", "/collection", { name: "town", new: "true", access: "Public", title: "Town" });
  expect(await doneSteps()).toEqual(["Create a collection"]);
  await using archive = new NodeArchive(node);
  await archive.upload(sampleFile({ name: "pages", pages: 1 }).bytes, "town");
  await admin.send("/_appearance", "/_appearance", { name: "Town library" });
  await expect
    .poll(doneSteps, { timeout: 30_000 })
    .toEqual(["Name your archive", "Create a collection", "Add websites"]);
  expect((await admin.get("/manage")).text).toContain('<details class="first-steps" open>');
});

test("a partner and an exported key complete their steps", { timeout: DEADLINE_MS }, async () => {
  await addPeer(node, { url: `https://127.0.0.1:${await freePort()}`, nodeId: PARTNER });
  await using safe = await tempDir("exported");
  const [key, passphrase] = [join(safe.path, "exported.pem"), join(safe.path, "passphrase")];
  await writeFile(passphrase, "a long enough passphrase");
  await runCommandInProcess("identity", "export", key, "--passphrase-file", passphrase, "--data", node.dataDir);
  const expected = expect.arrayContaining([
    "Join a group, or invite a partner",
    "Keep the identity key safe",
  ]) as string[];
  await expect.poll(doneSteps, { timeout: 30_000 }).toEqual(expected);
  expect((await admin.get("/manage")).text).toContain('<details class="first-steps">');
});

test("the name on the pages is announced to peers, until another one is chosen", async () => {
  const announced = async () => matches((await admin.get("/peers")).text, /name="ownName"[^>]* value="([^"]*)"/g);
  expect(await announced()).toEqual(["Town library"]);
  await runCommandInProcess("peer", "set", "self", "--name", "Town", "--data", node.dataDir);
  expect(await announced()).toEqual(["Town"]);
});

test("a card counts sites, not files", async () => {
  const facts = async () => matches(await textOf("/"), /<p class="facts">(.*?)<\/p>/g);
  await expect.poll(facts, { timeout: 30_000 }).toEqual(["1 site · 1 capture · collected in 2026"]);
});

test("visitors get a login link, and pages with a navigation are not stored", async () => {
  const text = await textOf("/town/");
  expect(text).toContain('href="/login"');
  expect(navigationOf(text)).toBe("");
  const response = await open("/town/", admin.cookie);
  expect(navigationOf(await response.text())).toContain('href="/_groups"');
  expect(response.headers.get("cache-control")).toBe("private, no-store");
});

test.each([
  ["/manage", ["/manage"]],
  ["/crawls/new", ["/crawls", "/crawls"]],
  ["/policy", ["/_groups", "/policies"]],
  ["/collection?name=town", ["/_collections", "/_collections"]],
  ["/", []],
])("%s marks its section and page", async (path, current) => {
  expect(matches(navigationOf((await admin.get(path)).text), /href="([^"]+)" aria-current/g)).toEqual(current);
});

test("the navigation has only what the role allows", async () => {
  const contributor = await cookieOf("contributor", "town");
  const links = matches(navigationOf(await textOf("/upload", contributor)), /href="([^"]+)"/g);
  expect(links).toEqual(expect.arrayContaining(["/crawls", "/upload", "/_collections"]));
  for (const link of links) expect([link, (await open(link ?? "", contributor)).status]).toEqual([link, 200]);
  expect(await textOf("/manage", contributor)).not.toContain('class="first-steps"');
  const page = await textOf("/", await cookieOf("reader", "town"));
  expect(navigationOf(page)).toBe("");
  expect(page).toContain('href="/manage#account"');
});

test("administrators feature collections, and visitors see only the public ones", async () => {
  await admin.send("/manage", "/collection", { name: "town", title: "Town", featured: "on" });
  await sendNodeCommand(node.dataDir, "collection-add", { name: "closed", access: "Private" });
  await sendNodeCommand(node.dataDir, "collection-set", { name: "closed", fields: {}, featured: true });
  expect(await featured(admin.cookie)).toEqual(["closed", "town"]);
  expect(await featured()).toEqual(["town"]);
  expect(await textOf("/")).not.toMatch(/\/closed\/|\/default\//);

  const other = await cookieOf("administrator", "town");
  expect((await post("/collection", other, { name: "town", title: "Our town" })).status).toBe(303);
  expect(await featured()).toEqual(["town"]);
  await admin.send("/manage", "/collection", { name: "town", title: "Our town" });
  await post("/collection", other, { name: "town", title: "Our town", featured: "on" });
  expect(await featured()).toEqual([]);
});

test("the home page names a partner as text, until it is blocked", { timeout: DEADLINE_MS }, async () => {
  const partners = async () => matches(partOf(await textOf("/"), /<ul class="partners">.*?<\/ul>/s), /<bdi>(.*?)</g);
  // It has only an internal address.
  expect(await partners()).toEqual([]);
  const changes = { nodeId: PARTNER, name: "<b>City</b> & Co" };
  expect(await admin.send("/manage", "/peer", changes)).toBe(303);
  await waitUntil("the partner", async () => (await partners()).length === 1, { deadlineMs: 30_000 });
  expect(await partners()).toEqual(["&lt;b&gt;City&lt;/b&gt; &amp; Co"]);
  await admin.send("/manage", "/peers/decide", { nodeId: PARTNER, do: "block" });
  await waitUntil("no partner", async () => (await partners()).length === 0, { deadlineMs: 30_000 });
});

test("the login link is absent while no token is accepted", { timeout: DEADLINE_MS }, async () => {
  await writeFile(join(node.dataDir, "access-token"), "");
  await expect.poll(() => textOf("/"), { timeout: 60_000 }).not.toContain('href="/login"');
});

test("a read replica names the partners of its primary", { tags: "full", timeout: 3 * DEADLINE_MS }, async () => {
  const peer = {
    nodeID: PARTNER,
    name: "City",
    endpoints: [`https://127.0.0.1:${await freePort()}/api/v1/federation`],
  };
  await using members = await archiveMembers(2, { peers: [peer] });
  await members.startNewPrimary();
  const replica = await (members.places[1] ?? expect.unreachable()).start();
  await using visitor = nodeClient(replica.url, { ca: replica.caPem });
  const home = async () => (await visitor.call("/", { headers: { accept: "text/html" } })).text;
  await expect.poll(home, { timeout: DEADLINE_MS }).toContain("<bdi>City</bdi>");
  await members.places[0]?.kill();
  await expect.poll(home, { timeout: DEADLINE_MS }).not.toContain("<bdi>City</bdi>");
});
