/**
 * A token reads the same by a command as by the API, and pages offer only downloads that work. Derived routes are in
 * `roles.sim.test.ts`, and other routes change the archive only through operations.
 *
 * @module-tag system
 */

import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROLES } from "../../../node/src/archive/caller.ts";
import { operationNamed } from "../../../node/src/features/operations.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const CHECK_STATUS = 'call check-status {"collection":"*","url":"PAGE","timestamp":"20300101000000"}';
/**
 * Each route that reads without deriving from an operation, and its command. `*` is a collection or its campaign, and
 * `filled` replaces the words in capitals. The command `check` also starts a check, which readers may not.
 */
const COMMANDS: Readonly<Record<string, string>> = {
  collections: "collection list",
  "collections/*/warcs": "collection files *",
  "collections/*/export": "export --collection *",
  "search/export?q=wordkept&collection=*": "export --query wordkept --collection *",
  "search?q=wordkept&scope=local": "search wordkept --local",
  "collections/*/sites": "site list --collection *",
  "collections/*/copies/files": "copies * --at-risk",
  "collections/*/sites.xml": "site dublin-core --collection *",
  "collections/*/site-records.csv": "site export --collection *",
  "collections/*/site-report.csv": "site report --collection *",
  "collections/*/copies/report?format=csv": "copies report * --format csv",
  "campaigns/*/sites": "campaign sites *",
  "campaigns/*/sites.csv": "campaign sites *",
  "campaigns/*/seeds": "campaign seeds *",
  "archive-copies": "copy list",
  "campaign-offers/PEER/OFFER/seeds": "campaign seeds OFFER --peer PEER",
  "coverage/CHECK": "coverage LIST --ask local",
  "coverage/CHECK/sites": "coverage LIST --ask local --json",
  "coverage/CHECK/sites.csv": "coverage LIST --ask local --csv",
  "coverage/CHECK/sites.txt": "coverage LIST --ask local --seeds",
  "collections/*/check?url=PAGE": CHECK_STATUS,
  "collections/*/checks": CHECK_STATUS,
};
/** These are for peers, or have no command. */
const OTHERS =
  /^(damaged-files|federation)\b|^collections\/\*\/(wacz|missing|compare|text-changes)$|^collections\/\*\/(warcs|uploads|sites|withdrawn-pages)\//;

const COLLECTIONS = ["default", "closed"];
const [kept, hidden] = [sampleFile({ name: "kept", pages: 1 }), sampleFile({ name: "hidden", pages: 1 })];
const users: { readonly name: string; readonly token: string; readonly file: string }[] = [];
const stack = new AsyncDisposableStack();
let node: TestNode;
let words: Readonly<Record<string, string>>;

beforeAll(async () => {
  const [folder, site] = [stack.use(await tempDir("tokens")), stack.use(await startWebsite({}))];
  node = stack.use(await startTestNode({ web: true }));
  await using archive = new NodeArchive(node);
  await sendNodeCommand(node.dataDir, "collection-add", { name: "closed", access: "Private" });
  for (const collection of COLLECTIONS) {
    await archive.upload(kept.bytes, collection);
    const creation = { name: collection, collection };
    await sendNodeCommand(node.dataDir, "campaign-create", { creation, seeds: [site.url] });
  }
  await archive.upload(hidden.bytes);
  await archive.searchable(hidden.sha256);
  const peer = stack.use(await startTestNode());
  for (const [one, { url, nodeId }] of [
    [node, peer],
    [peer, node],
  ] as const)
    await sendNodeCommand(one.dataDir, "peer-add", { endpoint: `${url}/api/v1/federation`, nodeId });
  const creation = { name: "offered", collection: "default", capacity: 0, invite: [node.nodeId] };
  await sendNodeCommand(peer.dataDir, "campaign-create", { creation, seeds: [site.url] });
  const isOffered = async () => (await sendNodeCommand(node.dataDir, "campaign-offers", {})).offers.length > 0;
  await waitUntil("the offer", isOffered, { deadlineMs: 60_000 });
  const list = join(folder.path, "sites.txt");
  await writeFile(list, site.url);
  words = { PEER: peer.nodeId, OFFER: creation.name, PAGE: kept.urls[0]!, LIST: list };
  for (const role of ROLES) {
    for (const collection of [...COLLECTIONS, undefined]) {
      const name = `${role} of ${collection ?? "all"}`;
      const token = await sendNodeCommand(node.dataDir, "token-create", {
        name,
        role,
        days: 1,
        ...(collection && { collection }),
      });
      users.push({ name, token, file: join(folder.path, name) });
      await writeFile(join(folder.path, name), token);
    }
  }
});
afterAll(() => stack.disposeAsync());

async function get(path: string, token?: string, headers = {}) {
  const response = await fetch(`${node.webUrl}${path}`, {
    headers: { ...headers, ...(token && { authorization: `Bearer ${token}` }) },
  });
  return { status: response.status, text: await response.text() };
}

async function startCheck(token: string): Promise<string> {
  const request = { method: "POST", headers: { authorization: `Bearer ${token}` }, body: kept.urls[0]! };
  const { id } = (await (await fetch(`${node.webUrl}/api/v1/coverage?scope=local`, request)).json()) as { id?: string };
  if (id === undefined) return randomUUID();
  await expect.poll(async () => (await get(`/api/v1/coverage/${id}/sites`, token)).status).toBe(200);
  return id;
}

/** Only the token that has started a coverage check can read it. */
async function filled(text: string, collection: string, token: string): Promise<string> {
  const check = text.includes("CHECK") ? await startCheck(token) : "";
  return text.replace("*", collection).replaceAll(/[A-Z]+/g, (word) => words[word] ?? check);
}

const run = (command: string, file: string) =>
  runCommandInProcess(...command.split(" "), "--server", `${node.webUrl}`, "--token-file", file);

test("the table has every route that reads without deriving from an operation", async () => {
  const { paths } = JSON.parse((await get("/api/v1/openapi.json")).text) as {
    paths: Record<string, { get?: { operationId?: string } }>;
  };
  const routes = Object.entries(paths)
    .filter(([path, { get }]) => path.startsWith("/api/v1/") && get && !operationNamed(get.operationId ?? ""))
    .map(([path]) => path.slice("/api/v1/".length).replaceAll(/\{\w+\}/g, "*"));
  const listed = Object.keys(COMMANDS).map((route) => route.split("?")[0]?.replaceAll(/[A-Z]+/g, "*"));
  expect(new Set(routes.filter((route) => !OTHERS.test(route)))).toEqual(new Set(listed));
});

test.each(Object.entries(COMMANDS))("%s admits the same tokens as `%s`", async (route, command) => {
  for (const collection of route.includes("*") ? COLLECTIONS : [""]) {
    for (const { name, token, file } of users) {
      const { status } = await get(`/api/v1/${await filled(route, collection, token)}`, token);
      const { stderr, exitCode } = await run(await filled(command, collection, token), file);
      expect(exitCode === 0, `${name} in ${collection}: ${status} ${stderr}`).toBe(status === 200);
      if (name === "administrator of all") expect(status).toBe(200);
    }
  }
});

test("the administrator of a collection names a peer by its id, as in the API", async () => {
  const { file } = users.find(({ name }) => name === "administrator of closed")!;
  expect(await run(`collection set closed --holder ${"ab".repeat(32)}`, file)).toMatchObject({ exitCode: 0 });
});

test("after a page is withdrawn, pages offer only downloads that work, and exports leave it out", async () => {
  const collection = "default";
  for (const { sha256: file } of [kept, hidden])
    await sendNodeCommand(node.dataDir, "tag-save", { collection, file, tags: ["maps"] });
  await sendNodeCommand(node.dataDir, "withdraw-page", {
    collection,
    address: hidden.urls[0]!,
    reason: "asked",
    tellReaders: true,
  });
  const reader = users[0]!;
  for (const token of [undefined, reader.token, node.token]) {
    for (const page of ["/_files?collection=default", "/tags?collection=default&tag=maps", "/search?q=tag:maps"]) {
      const { text } = await get(page, token);
      const links = [...text.matchAll(/<a href="([^"]+)"[^>]* download\b/g)].map(([, href = ""]) =>
        href.replaceAll("&amp;", "&"),
      );
      expect(links.join(), page).toContain(kept.sha256);
      expect(links.join().includes(hidden.sha256), page).toBe(token === node.token);
      for (const link of links) expect((await get(link, token)).status, link).toBe(200);
    }
  }
  const { stdout } = await run("export", reader.file);
  expect(stdout).toContain(kept.urls[0]);
  expect(stdout).not.toContain(hidden.urls[0]);
  expect((await run("collection list", reader.file)).stdout).not.toContain("closed");
});

test("a browser that opens a refused download is offered the login, and other clients get JSON", async () => {
  const path = "/api/v1/collections/default/copies/report";
  for (const sign of [{ "sec-fetch-dest": "document" }, { "upgrade-insecure-requests": "1" }]) {
    const opened = await get(path, undefined, { accept: "text/html", ...sign });
    expect([opened.status, opened.text.includes(`/login?next=${encodeURIComponent(path)}`)]).toEqual([401, true]);
  }
  expect(JSON.parse((await get(path, undefined, { accept: "text/html" })).text)).toMatchObject({ status: 401 });
});
