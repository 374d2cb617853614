/**
 * A configuration file that changes while its node runs.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { keepReading } from "../../testkit/nodes/continuous-reads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const OPEN = "  - { name: default, access: Public }";
const file = sampleFile({ name: "live", pages: 3 });
let folder: TempDir;
let node: TestNode;
let archive: NodeArchive;
let person: LoggedIn;

const configure = (...lines: string[]) => writeFile(join(folder.path, "config.yaml"), lines.join("\n"));
const statusOf = async (path: string) => (await fetch(`${node.webUrl}${path}`, { redirect: "manual" })).status;
const pageStatus = (collection: string, page: number) => statusOf(`/${collection}/cdx?url=${file.urls[page]}`);
const isShown = async (collection: string, page: number) =>
  (await (await fetch(`${node.webUrl}/${collection}/cdx?url=${file.urls[page]}`)).text()).includes("text/html");
const until = (what: string, condition: () => boolean | Promise<boolean>) =>
  waitUntil(what, condition, { deadlineMs: 60_000 });
const logged = (text: string) => until(text, () => node.log().includes(text));

beforeAll(async () => {
  folder = await tempDir("live");
  await configure("notifications:", `  webhookFile: ${join(folder.path, "webhook")}`);
  node = await startTestNode({ args: ["--config", join(folder.path, "config.yaml")] });
  archive = new NodeArchive(node);
  person = await logIn(node);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
  await folder[Symbol.asyncDispose]();
});

test("a file with only notifications has the defaults for everything else", async () => {
  expect((await archive.upload(file.bytes)).status).toBe(201);
  expect(await isShown("default", 0)).toBe(true);
});

test("a new collection, an exclusion and a limit take effect, and no request fails", async () => {
  const stopReading = keepReading([`${node.webUrl}/api/v1/collections`, `${node.url}/api/v1/collections`]);
  const collections = ["collections:", OPEN, `  - { name: news, access: Public, exclude: ["${file.urls[0]}"] }`];
  await configure(...collections);
  await until("the collection", async () => (await archive.upload(file.bytes, "news")).status === 201);
  expect([await isShown("news", 0), await isShown("news", 1)]).toEqual([false, true]);
  expect(node.log()).not.toContain("reloading");

  await configure(...collections, "limits: { uploadBytes: 10 }");
  await until("the reload", () => node.log().split("node started").length > 2);
  expect((await archive.upload(file.bytes, "news")).status).toBe(413);
  expect(await isShown("news", 0)).toBe(false);
  expect((await stopReading()).failures).toEqual([]);
});

test("a reload that fails returns to the previous configuration, with the new entries", async () => {
  const stopReading = keepReading([`${node.webUrl}/api/v1/collections`]);
  const news = `  - { name: news, access: Public, exclude: ["${file.urls[1]}"] }`;
  await configure("collections:", OPEN, news, 'login: { issuer: "https://[", clientId: archive }');
  await logged("returning to the previous one");
  await until("the reason", async () => (await person.get("/state")).text.includes("not fully in effect"));
  expect((await archive.upload(file.bytes, "news")).status).toBe(413);
  expect([await isShown("news", 0), await isShown("news", 1)]).toEqual([true, false]);
  expect((await stopReading()).failures).toEqual([]);
});

test("a new collection `save` takes over the paths of the page that saves a URL", async () => {
  const path = `/save/cdx?url=${file.urls[0]}`;
  expect(await statusOf(path)).not.toBe(200);
  await configure(
    "collections:",
    OPEN,
    "  - { name: news, access: Public }",
    "  - { name: save, access: Public }",
    "limits: { uploadBytes: 10 }",
  );
  await until("the collection", async () => (await statusOf(path)) === 200);
});

test("a running crawl resumes after a reload", async () => {
  let requests = 0;
  await using site = await startWebsite({
    "/slow": (_request, response) => {
      requests += 1;
      if (requests > 1) response.setHeader("content-type", "text/html").end("<p>at last</p>");
    },
  });
  const crawl = `crawls: [{ name: site, collection: default, seeds: ["${site.url}/slow"], delayMs: 0 }]`;
  const entries = ["collections:", OPEN, "  - { name: news, access: Public }", crawl];
  await configure(...entries, "limits: { uploadBytes: 10 }");
  await until("the crawl to wait for the page", () => requests > 0);
  await configure(...entries, "limits: { concurrentUploads: 2 }");
  await until("the page", async () => (await archive.cdx(`${site.url}/slow`)).length > 0);
});

test("an exclusion that names no address hides its whole collection", async () => {
  await configure(
    "collections:",
    "  - { name: default, access: Public, exclude: [nothing] }",
    "  - { name: news, access: Public }",
  );
  await until("the restriction", async () => !(await isShown("default", 1)));
  expect(await isShown("news", 1)).toBe(true);
  await configure("collections:", OPEN, "  - { name: news, access: Public }");
  await until("the correction", () => isShown("default", 1));
});

test("an invalid entry keeps its last valid value and gains restrictions, and other entries take effect", async () => {
  await configure(
    "collections:",
    `  - { name: default, access: Public, quota: much, exclude: ["${file.urls[2]}"] }`,
    "  - { name: news, access: Private, exclude: [mistyped] }",
    "  - { name: maps, access: Public }",
    "logLevel: loud",
  );
  await until("the restriction", async () => (await pageStatus("news", 1)) === 401);
  expect([await isShown("default", 1), await isShown("default", 2)]).toEqual([true, false]);
  expect(await statusOf("/api/v1/collections/maps/warcs")).toBe(200);
  await logged("/logLevel: write one of");
});

test.each([
  ["", "write an object with settings"],
  ["collections: [", "neither JSON nor YAML"],
  ["collections: news", "/collections: must be array"],
])("the file %j changes nothing", async (text, message) => {
  await configure(text);
  await logged(message);
  expect([await pageStatus("news", 1), await isShown("default", 1), await isShown("default", 2)]).toEqual([
    401,
    true,
    false,
  ]);
});

test("a mistyped `collections` does not open the default collection", async () => {
  await configure("colections:", "  - { name: default, access: Private }");
  await until("the default collection to be closed", async () => (await pageStatus("default", 1)) === 401);
});

test("a changed port is reported, and waits for a restart", async () => {
  await configure("collections:", OPEN, "listen: { replay: '127.0.0.1:1' }", "behindProxy: false");
  await logged("restart the node to apply listen");
  await until("the collection", () => isShown("default", 2));
});

test("roles that are written for another provider are not given to the accounts of the running one", async () => {
  const login = (realm: string, group: string) =>
    `login: { issuer: "http://127.0.0.1:1/${realm}", clientId: archive, roles: [{ group: ${group}, role: reader }] }`;
  const roles = async () => (await person.get("/roles")).text;
  await configure(login("former", "team-former"));
  await until("the role", async () => (await roles()).includes("team-former"));
  await configure(login("next", "team-next"), "behindProxy: perhaps");
  await logged("/behindProxy");
  expect(await roles()).not.toMatch(/team-former|team-next/);
});
