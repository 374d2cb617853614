/** The records of sites by API, by command and in the configuration file. */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const cleanUp = new AsyncDisposableStack();
let node: TestNode;
beforeAll(async () => {
  const file = join(cleanUp.use(await tempDir("site-records")).path, "config.json");
  const site = { collection: "default", host: "declared.example", path: "/club/" };
  const config = { sites: [{ ...site, creator: "Club" }], siteCare: [{ ...site, privateNote: "asked" }] };
  await writeFile(file, JSON.stringify(config));
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", file] }));
});
afterAll(() => cleanUp.disposeAsync());

async function send(method: string, path: string, body?: object, token = node.token) {
  const headers = { authorization: `Bearer ${token}`, ...(body && { "content-type": "application/json" }) };
  const response = await fetch(`${node.webUrl}/api/v1/collections/${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  return {
    status: response.status,
    json: JSON.parse((await response.text()) || "{}") as { sites: object[]; detail: string },
  };
}
const change = (sites: readonly object[], token?: string) => send("PATCH", "default/site-records", { sites }, token);
const recordOf = async (address: string, token?: string) =>
  (await send("GET", `default/site-records?address=${address}`, undefined, token)).json.sites[0];
const command = (line: string, ...more: string[]) =>
  runCommandInProcess("site", ...line.split(" "), ...more, "--data", node.dataDir);

test("commands add, change, show and remove sites", async () => {
  const options = "--subject Music --subject Youth --browser yes --max-pages 20k --max-time 2h --depth 0";
  expect((await command(`save http://www.town.example/Choir town.example ${options}`)).stdout).toContain("2 added");
  const cleared = await command("save town.example/choir/ --browser no --max-time", "", "--depth", "");
  expect(cleared.stdout).toContain("0 added, 1 changed");
  expect(JSON.parse((await command("show town.example/choir --json")).stdout)).toEqual({
    address: "town.example/choir/",
    url: "http://www.town.example/Choir",
    subjects: ["Music", "Youth"],
    frequency: "never",
    limits: { pages: 20_000 },
    addedAt: expect.stringMatching(/^20/) as unknown,
  });
  expect((await command("save town.example --frequency hourly")).stderr).toContain("quarterly");
  expect((await command("remove town.example/choir --dry-run")).stdout).toContain("town.example/choir/");
  expect((await command("remove town.example/choir other.example")).stdout).toContain("1 of 2 removed");
  expect((await command("show town.example/choir")).stderr).toContain("no record");
  expect((await command("show town.example")).stdout).toMatch(/browser +true/);
});

test("the calls on a host's note neither change nor return the other fields", async () => {
  const [address, kept] = ["zoo.example", { privateNote: "call Ada", browser: true }];
  await change([{ address, description: "Okapis", creator: "Zoo", ...kept }]);
  const refused = await send("PUT", `default/sites/${address}/note`, { title: "Zoo", privateNote: "" });
  expect(refused.json).toMatchObject({ status: 400, field: "/privateNote" });
  const { json } = await send("PUT", `default/sites/${address}/note`, { title: "Zoo" });
  expect(json).toEqual({ collection: "default", host: address, title: "Zoo" });
  await command(`set ${address} --show featured`);
  expect(await recordOf(address)).toMatchObject({ title: "Zoo", featured: true, creator: "Zoo", ...kept });
  await send("DELETE", `default/sites/${address}/note`);
  expect(await recordOf(address)).toMatchObject(kept);
  expect(await recordOf(address)).not.toHaveProperty("title");
});

test("declared records are read-only, and sending the list back changes nothing", async () => {
  expect(await recordOf("declared.example/club")).toMatchObject({ creator: "Club", privateNote: "asked" });
  expect((await change([{ address: "declared.example/club", browser: true }])).json.detail).toContain("configuration");
  const moved = await send("POST", "default/site-records/change-address", {
    address: "declared.example/club",
    to: "b.example",
  });
  expect(moved.json.detail).toContain("configuration");
  const { sites } = (await send("GET", "default/site-records")).json;
  expect((await change(sites)).json).toMatchObject({ added: 0, changed: 0, unchanged: sites.length });
});

test.each([
  [{ address: "www.new.example/index.html" }, "listed twice"],
  [{ address: "Town choir" }, "sites/1/address"],
  [{ address: "b.example", frequncy: "daily" }, "frequncy"],
  [{ address: "b.example", delayMs: 0 }, "delayMs"],
])("%j is refused, and no site is added", async (site, message) => {
  const refusal = { status: 400, json: { detail: expect.stringContaining(message) as unknown } };
  expect(await change([{ address: "new.example" }, site])).toMatchObject(refusal);
  expect(await recordOf("new.example")).toBeUndefined();
});

test.each([
  ["networks", { networks: "private" }],
  ["robots", { ignoreRobots: true }],
  ["steps", { steps: [{ url: "https://steps.example/", do: [{ type: "hunter2", into: "#key" }] }] }],
])("%s need an administrator, and a contributor can only describe and stop such a site", async (name, fields) => {
  const token = await sendNodeCommand(node.dataDir, "token-create", { name, role: "contributor", days: 1 });
  await using site = await startWebsite({});
  const address = `${site.url}/${name}/`;
  const statusOf = async (set: object) => (await change([{ address, ...set }], token)).status;
  expect(await statusOf(fields)).toBe(403);
  expect((await change([{ address, ...fields, frequency: "yearly" }])).status).toBe(200);
  expect(await statusOf({ url: `${address}admin` })).toBe(403);
  expect(await statusOf({ title: "Title", privateNote: "Note", frequency: "never" })).toBe(200);
  expect(await statusOf({ frequency: "once" })).toBe(403);
  const settings = await sendNodeCommand(node.dataDir, "settings-list", {});
  expect(JSON.stringify([await recordOf(address, token), settings])).not.toContain("hunter2");
});

test("a collection takes 10,000 sites in one request, and no more", { tags: ["system"] }, async () => {
  await send("PUT", "large", { access: "Public" });
  const addresses = Array.from({ length: 10_000 }, (_, at) => `town.example/club${at}/`);
  const sites = addresses.map((address) => ({ address, description: "A club. ".repeat(20), privateNote: "asked" }));
  const save = async (some: readonly object[]) => (await send("PATCH", "large/site-records", { sites: some })).json;
  expect(await save(sites)).toMatchObject({ added: 10_000, notForMirrors: 8_000 });
  expect((await save([{ address: "more.example" }])).detail).toContain("at most 10,000 sites");
  expect(await save([{ address: addresses[0], title: "First" }])).toMatchObject({ changed: 1 });
  expect((await send("POST", "large/site-records/remove", { addresses })).json).toEqual({ removed: 10_000 });
});

test("a malformed step of a crawl has its released exit code", async () => {
  const run = (...args: string[]) => runCommandInProcess("crawl", "https://a.example/", "--dry-run", ...args);
  const results = [await run("--step", "click #more"), await run("--step", "jump"), await run("--depth", "far")];
  expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 1, 2]);
});

test("a site of the configuration file is crawled", { tags: "system" }, async () => {
  await using website = await startWebsite({ "/": "<title>Choir</title><p>We sing on Mondays.</p>" });
  await using dir = await tempDir("declared-site");
  const [file, { url }] = [join(dir.path, "config.json"), website];
  const site = { collection: "default", host: new URL(url).host, url, frequency: "weekly", networks: "private" };
  await writeFile(file, JSON.stringify({ siteCare: [site] }));
  await using own = await startTestNode({ args: ["--config", file] });
  await world.pass("15s");
  const status = await sendNodeCommand(own.dataDir, "site-state", { collection: "default", address: url });
  expect(JSON.stringify(status)).toContain('"state":"fine"');
});
