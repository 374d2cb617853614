/**
 * A primary and a read replica that get their entries from the operator. The tests build on each other.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { SETTINGS_VARIABLES } from "../../../node/src/contract/config/variables.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { SETTINGS_FILE } from "../../../node/src/contract/documents/settings-files.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const NEWS = { name: "news", access: "Public", embargoSeconds: 0, exclude: [] };
const FILE = sampleFile({ name: "news", pages: 2 });
const SECRET = "https://hook.example/very-secret";
const ISSUER = "https://127.0.0.1:1";
const CREDENTIALS = { chat: { url: Buffer.from(SECRET).toString("base64") } };
const cleanUp = new AsyncDisposableStack();
let folder: string;
let primary: OperatedMember;
let replica: OperatedMember;
let archive: NodeArchive;
let operated: OperatedArchive;

function documentOf(sequence: number, entries: object, others: object = {}) {
  const all = { collections: [NEWS], crawls: [], sources: [], notifications: [], roles: [], ...entries };
  const content = { uid: "first", entries: all, seedLists: {}, credentials: CREDENTIALS, ...others };
  return { ...content, sequence, issuedAt: "2026-11-24T00:00:00Z", digest: documentDigest(content) };
}

const mount = (document: object) => writeFile(join(folder, SETTINGS_FILE), JSON.stringify(document));

async function put({ client }: OperatedMember, path: string, body: object): Promise<number> {
  const headers = { "content-type": "application/json" };
  return (await client.call(path, { method: "PUT", headers, body: JSON.stringify(body) })).status;
}

async function isShown({ webUrl }: OperatedMember): Promise<boolean> {
  const response = await fetch(`${webUrl}/news/2030id_/${FILE.urls[0]}`);
  return (await response.text()).includes(FILE.word) && response.ok;
}

/** A new pod has the volume of its predecessor, and nothing of its memory. */
async function replacePrimary(): Promise<void> {
  await primary.place.kill();
  await rm(join(folder, primary.name), { recursive: true });
  await mkdir(join(folder, primary.name));
  archive = await primary.start();
}

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("settings")).path;
  const environment = (name: string) => ({
    [SETTINGS_VARIABLES.document]: folder,
    [SETTINGS_VARIABLES.credentials]: join(folder, name),
  });
  operated = cleanUp.use(
    await operatedArchive(2, { login: { issuer: ISSUER, clientId: "archive", roles: [] } }, environment),
  );
  const { members } = operated;
  [primary, replica] = members as [OperatedMember, OperatedMember];
  for (const { name } of members) await mkdir(join(folder, name));
});
afterAll(() => cleanUp.disposeAsync());

test("a node does not start without a document, and ignores the entries of its file", async () => {
  await expect(primary.start()).rejects.toThrow(/settings\.json is missing/);
  await mount(documentOf(1, {}));
  archive = await primary.start();
  expect((await archive.upload(FILE.bytes, "default")).status).toBe(404);
  expect((await archive.upload(FILE.bytes, "news")).status).toBe(201);
  await replica.start();
  await waitUntil("the replica to show the page", () => isShown(replica), WAIT);
});

test("a pushed exclusion is in effect when it is acknowledged, and mistakes in other entries are reported", async () => {
  const sources = [{ name: "scans", collection: "books", from: { folder } }, { name: "broken" }];
  const document = documentOf(2, { collections: [{ ...NEWS, exclude: [FILE.urls[0]] }], sources });
  for (const member of [primary, replica]) {
    expect(await put(member, ADMIN_PATHS.settings, document)).toBe(200);
    expect(await isShown(member)).toBe(false);
    expect(await put(member, ADMIN_PATHS.settings, documentOf(1, {}))).toBe(409);
  }
  const { settings } = await primary.until("a status", () => true);
  expect(settings).toEqual({
    document: { sequence: 2, digest: document.digest, missingSeedLists: [] },
    problems: [expect.stringMatching(/^broken in sources is invalid/), expect.stringMatching(/^scans .* books/)],
    hasTimeZones: true,
    captureOptions: expect.arrayContaining(["depth", "linkedPages"]) as unknown,
    hasSiteRecords: true,
  });
});

test("each collection is reported with its size and its own problems, also without peers", async () => {
  const size = { files: 1, bytes: FILE.bytes.length };
  expect((await primary.until("the size", ({ stored }) => stored?.files === 1)).stored).toEqual(size);
  await expect
    .poll(async () => (await primary.client.call(ADMIN_PATHS.collections)).json, { timeout: WAIT.deadlineMs })
    .toMatchObject({
      collections: [
        { name: "news", state: "Active", owner: "operator", ...size, copies: { collection: "news" }, problems: [] },
      ],
    });
});

test("a new pod keeps the newer rules despite a stale mount, and has credentials that are not on its volume", async () => {
  await replacePrimary();
  expect(await isShown(primary)).toBe(false);
  expect(await readFile(join(folder, primary.name, "chat", "url"), "utf8")).toBe(SECRET);
  expect(await readFile(join(primary.place.dataDir, SETTINGS_FILE), "utf8")).not.toContain(CREDENTIALS.chat.url);
  const { settings } = await primary.until("a status", () => true);
  expect(settings?.document).toMatchObject({ sequence: 2, digest: "" });
});

test("credentials are replaced and removed, and never written outside their folder", async () => {
  const push = (sequence: number, credentials: object) =>
    put(primary, ADMIN_PATHS.settings, documentOf(sequence, {}, { credentials }));
  const chat = join(folder, primary.name, "chat");
  expect(await push(3, { chat: { token: "YQ==" } })).toBe(200);
  expect([existsSync(join(chat, "url")), await readFile(join(chat, "token"), "utf8")]).toEqual([false, "a"]);
  expect(await push(4, { "../chat": { token: "YQ==" } })).toBe(422);
  expect(await push(4, {})).toBe(200);
  expect(existsSync(chat)).toBe(false);
});

test("a crawl waits for its seed list, and its result is reported with its version", async () => {
  await using site = await startWebsite({ "/listed": "<p>listed</p>" });
  const list = Buffer.from(`${site.url}/listed\n`);
  const hash = sha256Of(list);
  const seedsFile = join(primary.place.dataDir, "seed-lists", hash);
  const crawl = { name: "site", collection: "news", seeds: [], seedsFile, scope: "Page", delayMs: 0, perHost: 1 };
  const document = documentOf(
    5,
    { crawls: [{ ...crawl, limits: DEFAULT_CRAWL_LIMITS }] },
    { seedLists: { sites: hash }, crawlVersions: { site: "listed" } },
  );
  await put(primary, ADMIN_PATHS.settings, document);
  await primary.until("the missing list", ({ settings }) => settings?.document?.missingSeedLists[0] === hash);
  expect(await put(primary, ADMIN_PATHS.seedLists, { base64: list.toString("base64") })).toBe(200);
  await waitUntil("the listed page to be fetched", async () => site.asked.includes("/listed"), WAIT);
  await expect
    .poll(async () => (await primary.client.call(ADMIN_PATHS.crawls)).json, { timeout: WAIT.deadlineMs })
    .toMatchObject({ crawls: [{ name: "site", version: "listed", phase: "Complete", result: "Finished", pages: 1 }] });
});

test("the folders that sources may use change without a restart", async () => {
  const entries = { allowInBrowser: [{ folders: ["/allowed/scans"] }] };
  expect(await put(primary, ADMIN_PATHS.settings, documentOf(6, entries))).toBe(200);
  const { url, caPem, token } = primary.place.node;
  await using client = nodeClient(url, { ca: caPem });
  const headers = { "sec-fetch-site": "same-origin", "content-type": "application/x-www-form-urlencoded" };
  const login = await client.call("/login", { method: "POST", headers, body: `token=${token}` });
  const [cookie = ""] = String(login.headers["set-cookie"]).split(";");
  expect((await client.call("/source?type=folder", { headers: { cookie } })).text).toContain("/allowed/scans");
});

test("a replica shows the language that an administrator has added", async () => {
  await runCommandInProcess("translation", "set", "cy", "--name", "Archif", "--data", primary.place.dataDir);
  const home = () => fetch(`${replica.webUrl}/`, { headers: { accept: "text/html", "accept-language": "cy" } });
  await waitUntil("the Welsh page", async () => (await (await home()).text()).includes("<title>Archif<"), WAIT);
});

test("a mirror of the federation document is reported, and the report is constant while nothing changes", async () => {
  const entry = { name: "theirs", peer: "a".repeat(64), collection: "news" };
  await operated.publish({ mirrors: [{ uid: "policy", entry }] });
  await primary.until("the mirror", ({ keepsCopies }) => keepsCopies === true);
  const report = async () => (await primary.client.call(ADMIN_PATHS.collections)).json;
  await expect
    .poll(report, { timeout: WAIT.deadlineMs })
    .toMatchObject({ mirrors: [{ name: "theirs", state: "Waiting", files: 0, pending: [] }], transfers: [] });
  const isUnchanged = async () => {
    const { headers } = await primary.client.call(ADMIN_PATHS.collections);
    const again = await primary.client.call(ADMIN_PATHS.collections, {
      headers: { "if-none-match": String(headers["etag"]) },
    });
    return again.status === 304;
  };
  await waitUntil("an unchanged report", isUnchanged, WAIT);
});

test("a Crawl object reports why its entry has no effect, and the archive reports no problem", async () => {
  const crawl = { seeds: ["http://127.0.0.1/"], scope: "Page", networks: [], delayMs: 0, limits: DEFAULT_CRAWL_LIMITS };
  const crawls = [
    { ...crawl, name: "k8s_mirror", collection: "theirs", perHost: 1 },
    { ...crawl, name: "k8s_invalid", collection: "news", perHost: 0 },
  ];
  await put(
    primary,
    ADMIN_PATHS.settings,
    documentOf(7, { crawls }, { crawlVersions: { k8s_mirror: "a", k8s_invalid: "b" } }),
  );
  const waiting = (name: string, version: string, text: string): unknown =>
    expect.objectContaining({ name, version, phase: "Waiting", message: expect.stringContaining(text) as unknown });
  await expect
    .poll(async () => (await primary.client.call(ADMIN_PATHS.crawls)).json, { timeout: WAIT.deadlineMs })
    .toEqual({ crawls: [waiting("k8s_mirror", "a", "read-only mirror"), waiting("k8s_invalid", "b", "/perHost")] });
  expect((await primary.until("a status", () => true)).settings?.problems).toEqual([]);
});

test("an exported role does not return when it is deleted, and an exported site still continues at another", async () => {
  const { place } = primary;
  const [collection, role] = ["news", { group: "staff", role: "administrator" }] as const;
  const site = { address: "old.example", title: "Old", continuesAt: { address: "new.example" } };
  await place.ask("login-role-add", role);
  await place.ask("site-record-change", { collection, sites: [site] });
  const sites = [{ collection, host: "old.example", title: "Declared" }];
  await put(primary, ADMIN_PATHS.settings, documentOf(8, { roles: [role], sites }, { loginIssuer: ISSUER }));
  expect(await place.ask("login-role-list", {})).toMatchObject([{ group: "staff", owner: "operator" }]);
  const [record] = await place.ask("site-record-list", { collection, address: site.address });
  expect(record).toMatchObject({ title: "Declared", continuesAt: { address: "new.example" } });
  await replacePrimary();
  await put(primary, ADMIN_PATHS.settings, documentOf(9, { sites: [] }));
  expect(JSON.stringify(await place.ask("login-role-list", {}))).not.toContain("staff");
  await place.command("site", "remove", site.address, "--collection", collection);
});

test("the document of an earlier archive with this volume does not count, and the log level is that of the document", async () => {
  await mount(documentOf(1, { collections: [{ ...NEWS, access: "Private" }] }, { uid: "second", logLevel: "debug" }));
  await replacePrimary();
  await waitUntil("a debug message", () => primary.place.node.log().includes("component started"), WAIT);
  expect(await isShown(primary)).toBe(false);
});

test("the primary tests the operator's CDX archives by itself, and reports what it found", async () => {
  const line = `com,example)/ 20200101000000 {"url": "http://example.com/", "status": "200"}\n`;
  await using server = await startWebsite(() => (_request, response) => void response.end(line));
  const good = { id: "good", protocol: "cdx", url: new URL("/cdx", server.url).href };
  const down = { id: "down", protocol: "cdx", url: `http://127.0.0.1:${await freePort()}/cdx` };
  const document = documentOf(2, { otherArchives: [good, down] }, { uid: "second" });
  expect(await put(primary, ADMIN_PATHS.settings, document)).toBe(200);
  const { otherArchives } = await primary.until(
    "both are tested",
    (status) => status.otherArchives?.every(({ state }) => state !== "unknown") === true,
  );
  expect(otherArchives).toEqual([
    { id: "good", digest: documentDigest(good), state: "reachable" },
    {
      id: "down",
      digest: documentDigest(down),
      state: "failing",
      problem: expect.stringContaining("does not respond") as string,
    },
  ]);
  const removal = await runCommandInProcess("peer", "remove", "good", "--data", primary.place.dataDir);
  expect(removal.stderr).toContain("managed externally");
});

test("every member shows the operator's name of the archive, and the colour that an administrator has chosen", async () => {
  const document = documentOf(20, { appearance: [{ name: "Town library" }] }, { uid: "second" });
  for (const member of [primary, replica]) expect(await put(member, ADMIN_PATHS.settings, document)).toBe(200);
  const set = (...args: string[]) => runCommandInProcess("appearance", "set", ...args, "--data", replica.place.dataDir);
  expect((await set("--name", "Other")).stderr).toContain("only in Kubernetes");
  expect((await set("--accent-color", "red")).stderr).toContain("write a value such as #8a1538");
  expect((await set("--cache-lifetime", "10sec")).stderr).toContain("write a value such as 30s or 5m or 24h");
  expect((await set("--accent-color", "#8a1538")).exitCode).toBe(0);
  const shown = async () => (await fetch(`${replica.webUrl}/`, { headers: { accept: "text/html" } })).text();
  await waitUntil("the replica to have the colour", async () => (await shown()).includes("--brand:#8a1538"), WAIT);
  expect(await shown()).toContain("<title>Town library</title>");
});

test("a group is founded without a restart, and its report does not change at rest", async () => {
  const entry = { name: "heritage", space: 1_000 };
  const document = documentOf(21, { groups: [entry] }, { uid: "second" });
  for (const member of [primary, replica]) expect(await put(member, ADMIN_PATHS.settings, document)).toBe(200);
  await primary.until("a group", ({ hasGroups }) => hasGroups === true);
  const report = () => primary.client.call(ADMIN_PATHS.groups);
  await expect
    .poll(async () => (await report()).json, { timeout: WAIT.deadlineMs })
    .toMatchObject({ groups: [{ digest: documentDigest(entry), state: "Member", members: [{ isSelf: true }] }] });
  const headers = { "if-none-match": String((await report()).headers["etag"]) };
  expect((await primary.client.call(ADMIN_PATHS.groups, { headers })).status).toBe(304);
  expect((await replica.client.call(ADMIN_PATHS.groups)).status).toBe(404);
});

test("a new ArchiveNode on the volume neither publishes a private collection nor moves a source", async () => {
  const staff = { ...NEWS, name: "staff" };
  const sourcesIn = (collection: string) => [{ name: "scans", collection, from: { folder } }];
  const pins = ["sources/scans"];
  const before = { collections: [{ ...staff, access: "Private" }, NEWS], sources: sourcesIn("staff") };
  expect(await put(primary, ADMIN_PATHS.settings, documentOf(22, before, { uid: "second", pins }))).toBe(200);
  expect((await archive.upload(FILE.bytes, "staff")).status).toBe(201);
  await primary.place.node.stop();

  await mount(documentOf(1, { collections: [NEWS, staff], sources: sourcesIn("news") }, { uid: "third", pins }));
  await replacePrimary();
  const { message } = await primary.until("a status", () => true);
  expect(message).toMatch(/staff has files of an earlier one.*scans in sources stays in the collection staff/);
  expect((await archive.get("/api/v1/sources/scans")).text).toContain('"collection":"staff"');
  expect((await fetch(`${primary.webUrl}/staff/cdx?url=${FILE.urls[0]}`)).status).toBe(401);
});

test("the report names collections that are hidden, refused, or restricted by an earlier entry", async () => {
  const collections = [
    { ...NEWS, name: "staff" },
    { ...NEWS, name: "api" },
  ];
  const document = documentOf(2, { collections, sources: [{ name: "broken", collection: "staff" }] }, { uid: "third" });
  expect(await put(primary, ADMIN_PATHS.settings, document)).toBe(200);
  const invalid = { code: "setting-invalid" };
  await expect
    .poll(async () => (await primary.client.call(ADMIN_PATHS.collections)).json, { timeout: WAIT.deadlineMs })
    .toMatchObject({
      collections: [
        { name: "staff", state: "Active", hasInheritedRules: true, problems: [invalid, { code: "collection-rules" }] },
        { name: "api", state: "Refused", problems: [invalid] },
        { name: "news", state: "Hidden", files: 2 },
        { name: "theirs", owner: "peer" },
      ],
    });
});

test("a confined source reads only what its entry allows, and takes no name of another collection", async () => {
  const volume = cleanUp.use(await tempDir("volume")).path;
  const [ours, theirs] = [join(volume, "ours"), join(volume, "theirs")];
  for (const one of [ours, theirs]) await mkdir(one);
  await symlink(theirs, join(ours, "link"));
  await using site = await startWebsite({ "/open.warc.gz": (_request, response) => response.end(FILE.bytes) });
  const collections = ["maps", "papers"].map((name) => ({ ...NEWS, name }));
  const push = async (sequence: number, entries: object) => {
    const document = documentOf(sequence, { collections, ...entries }, { uid: "third" });
    expect(await put(primary, ADMIN_PATHS.settings, document)).toBe(200);
  };
  const untilSource = (name: string, text: string) =>
    expect
      .poll(async () => (await archive.get(`/api/v1/sources/${name}`)).text, { timeout: WAIT.deadlineMs })
      .toContain(text);
  await push(3, { sources: [{ name: "kept", collection: "papers", inPlace: true, from: { folder: theirs } }] });
  await untilSource("kept", '"state":"current"');

  const source = (name: string, from: object, confinedTo: object) => ({ name, collection: "maps", from, confinedTo });
  const hosts = [new URL(site.url).host];
  const wasapi = { wasapi: `${site.url}/webdata`, credentials: join(folder, primary.name, "chat") };
  const confinedSources = [
    source("own", { folder: ours }, { folders: [ours] }),
    source("linked", { folder: join(ours, "link") }, { folders: [ours] }),
    source("internal", { urls: [`${site.url}/closed.warc.gz`] }, {}),
    source("listed", { urls: [`${site.url}/open.warc.gz`] }, { hosts }),
    source("login", wasapi, { hosts, credentials: [wasapi.credentials] }),
    source("kept", { folder: ours }, { folders: [ours] }),
  ];
  await push(4, { confinedSources });
  await untilSource("own", '"checkedAt"');
  await untilSource("linked", "leads out of allowInCollections.volumes");
  await untilSource("internal", '"state":"failed"');
  await untilSource("listed", '"importedFiles":1');
  await untilSource("login", '"state":"failed"');
  expect(new Set(site.asked)).toEqual(new Set(["/open.warc.gz"]));
  expect((await archive.get("/api/v1/sources/kept")).status).toBe(404);
  await expect
    .poll(async () => JSON.stringify((await primary.client.call(ADMIN_PATHS.collections)).json), {
      timeout: WAIT.deadlineMs,
    })
    .toContain("source kept does not run");
});

test("a collection that is no longer declared is hidden, and comes back with its files", async () => {
  const isVisible = async () => (await fetch(`${primary.webUrl}/maps/2030id_/${FILE.urls[0]}`)).ok;
  const push = (sequence: number, collections: readonly object[]) =>
    put(primary, ADMIN_PATHS.settings, documentOf(sequence, { collections }, { uid: "third" }));
  expect(await isVisible()).toBe(true);
  expect(await push(5, [])).toBe(200);
  expect(await isVisible()).toBe(false);
  expect((await archive.upload(FILE.bytes, "default")).status).toBe(404);
  await primary.until("the problem", ({ problems = [] }) =>
    problems.some(({ code, message }) => code === "collection-undeclared" && message.includes('"maps"')),
  );
  expect(await push(6, [{ ...NEWS, name: "maps" }])).toBe(200);
  expect(await isVisible()).toBe(true);
});

test("the operator takes collections of users over without showing more, and hides them with their entries", async () => {
  const [shown = "", excluded = ""] = FILE.urls;
  const ask = primary.place.ask.bind(primary.place);
  const books = { ...NEWS, name: "books", exclude: [excluded] };
  await ask("collection-add", { ...books, access: "Public", publicName: "town", description: { title: "Books" } });
  await ask("collection-add", { name: "letters", access: "Private" });
  for (const name of ["books", "letters"]) expect((await archive.upload(FILE.bytes, name)).status).toBe(201);
  const journal = () => readFile(dataFiles(primary.place.dataDir).journal, "utf8");
  await expect.poll(journal, { timeout: WAIT.deadlineMs }).toMatch(/collection-earlier-rules.*letters/);
  const finds = async (name: string, url: string) =>
    (await (await fetch(`${primary.webUrl}/${name}/cdx?url=${url}`)).text()).includes("text/html");
  const visible = () => Promise.all([finds("town", shown), finds("books", excluded), finds("letters", shown)]);
  const declare = async (sequence: number, ...collections: object[]) =>
    expect(await put(primary, ADMIN_PATHS.settings, documentOf(sequence, { collections }, { uid: "third" }))).toBe(200);
  const untilReported = (...collections: object[]) =>
    expect
      .poll(async () => (await primary.client.call(ADMIN_PATHS.collections)).json, { timeout: WAIT.deadlineMs })
      .toMatchObject({
        collections: expect.arrayContaining(collections.map((one): unknown => expect.objectContaining(one))) as unknown,
      });
  const equal = { name: "books", owner: "operator", files: 1, hasInheritedRules: false, problems: [] };

  await declare(7, { ...books, publicName: "town" }, { ...NEWS, name: "letters" });
  expect(await visible()).toEqual([true, false, false]);
  await untilReported(equal, { name: "letters", hasInheritedRules: true });
  expect(await ask("collection-show", { name: "books" })).toMatchObject({ description: { title: "Books" } });

  await expect
    .poll(journal, { timeout: WAIT.deadlineMs })
    .toMatch(/^(?=.*"kind":"collection",)(?=.*"key":"books").*"value":null/m);
  await declare(8, NEWS);
  expect(await visible()).toEqual([false, false, false]);
  await untilReported({ name: "books", state: "Hidden", files: 1 }, { name: "letters", state: "Hidden" });

  await declare(9, books);
  expect(await visible()).toEqual([true, false, false]);
  await untilReported(equal);
});

test("an ArchiveCollection with the name of a deleted collection is no problem of the archive's settings", async () => {
  await primary.place.ask("collection-add", { name: "gone", access: "Private" });
  await primary.place.ask("collection-remove", { name: "gone", erase: true });
  const entries = {
    collections: [{ ...NEWS, name: "gone" }],
    sites: [{ collection: "gone", host: "example.org", title: "Example" }],
    confinedSources: [{ name: "late", collection: "gone", from: { folder }, confinedTo: {} }],
  };
  const problemsWith = async (sequence: number, others: object) => {
    const document = documentOf(sequence, entries, { uid: "third", ...others });
    expect(await put(primary, ADMIN_PATHS.settings, document)).toBe(200);
    return (await primary.until("a status", () => true)).settings?.problems;
  };
  expect(await problemsWith(30, {})).toHaveLength(2);
  expect(await problemsWith(31, { objectCollections: ["gone"] })).toEqual([]);
  await expect
    .poll(async () => (await primary.client.call(ADMIN_PATHS.collections)).json, { timeout: WAIT.deadlineMs })
    .toMatchObject({
      collections: expect.arrayContaining([expect.objectContaining({ name: "gone", state: "Refused" })]) as unknown,
    });
});

test("the report of a failed crawl names it and the cause, but not its address", async () => {
  await using site = await startWebsite({});
  const crawls = [
    {
      name: "moved",
      collection: "maps",
      seeds: [`${site.url}/missing`],
      scope: "Page",
      delayMs: 0,
      perHost: 1,
      limits: DEFAULT_CRAWL_LIMITS,
    },
  ];
  expect(
    await put(
      primary,
      ADMIN_PATHS.settings,
      documentOf(32, { crawls, collections: [{ ...NEWS, name: "maps" }] }, { uid: "third" }),
    ),
  ).toBe(200);
  const isFailed = ({ code }: { readonly code: string }) => code === "crawl-failed";
  const { problems = [] } = await primary.until("the problem", ({ problems = [] }) => problems.some(isFailed));
  expect(problems.find(isFailed)?.message).toMatch(/^Crawl moved \([\w ]+, [\w-]+\)$/);
});

test("the note on a prefix and its private part become one record", async () => {
  const site = { collection: "news", host: "town.example", path: "/choir/" };
  const entries = { sitePrefixes: [{ ...site, title: "Choir" }], siteCare: [{ ...site, privateNote: "asked" }] };
  expect(await put(primary, ADMIN_PATHS.settings, documentOf(33, entries, { uid: "third" }))).toBe(200);
  expect(await primary.place.ask("site-record-list", { collection: "news" })).toMatchObject([
    { address: "town.example/choir/", title: "Choir", privateNote: "asked" },
  ]);
});

test("commands list the peers of a stopped node, but do not change them", async () => {
  await primary.place.kill();
  const run = (...args: readonly string[]) => runCommandInProcess("peer", ...args, "--data", primary.place.dataDir);
  expect(await run("list")).toMatchObject({ exitCode: 0 });
  expect((await run("block", FILE.sha256)).stderr).toContain("managed externally");
});
