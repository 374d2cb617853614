/**
 * The check finds what the scripts of a replayed page request in vain, in the mode that readers get, and fetches it.
 *
 * @module-tag system
 */
import { describe, expect, test } from "vitest";
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";

const PAGE = `<!doctype html><title>Moss</title><h1>Moss</h1>
<button aria-haspopup="menu" aria-expanded="false" onclick="fetch('/menu.txt')">Menu</button><script>
fetch("/held.txt");
indexedDB.open("notes").onsuccess = () => fetch("/fetched.txt");
fetch("/private/secret.txt");
fetch("/account/logout");
fetch("/orders", { method: "POST" });
const request = new XMLHttpRequest();
request.open("GET", "/sent.txt");
request.send();
import("./first.js").catch(() => {});
new Worker("/worker.js");
</script>`;

const script =
  (text: string): SiteHandler =>
  (_request, response) =>
    response.writeHead(200, { "content-type": "text/javascript" }).end(text);

interface Checked {
  readonly replay_mode: string;
  readonly missing: readonly { readonly url: string; readonly method?: string; readonly reason?: string }[];
  readonly fetched?: readonly string[];
}

async function checkAndFetch(mode: ReplayMode): Promise<void> {
  await using site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /private/",
    "/fetched.txt": "fetched",
    "/sent.txt": "sent",
    "/menu.txt": "menu",
    "/first.js": script('import "./second.js";'),
    "/second.js": script(""),
    "/worker.js": script(""),
  });
  await using archive = await startNodeInMode(mode);
  const { node } = archive;
  const url = `${site.url}/moss`;
  await archive.store({ [url]: PAGE, [`${site.url}/held.txt`]: "held" });
  const pathsOf = (urls: readonly string[] = []) => urls.map((address) => address.slice(site.url.length)).sort();
  const check = async (...args: string[]) => {
    const { stdout, stderr } = await runCommandInProcess("check", url, "--data", node.dataDir, "--json", ...args);
    expect(stderr).toBe("");
    return JSON.parse(stdout) as Checked;
  };

  const { replay_mode, missing, fetched } = await check("--fetch", "--private");
  expect(replay_mode).toBe(mode);
  expect(pathsOf(fetched)).toEqual(["/fetched.txt", "/first.js", "/menu.txt", "/second.js", "/sent.txt", "/worker.js"]);
  expect(missing.toSorted((a, b) => a.url.localeCompare(b.url))).toMatchObject([
    { url: `${site.url}/account/logout`, reason: "the request could change the site" },
    { url: `${site.url}/orders`, method: "POST" },
    { url: `${site.url}/private/secret.txt`, reason: "the robots.txt of the site excludes it" },
  ]);
  expect(site.asked.filter((path) => /orders|logout|private|held|moss/.test(path))).toEqual([]);

  const web = `http://127.0.0.1:${new URL(archive.url).port}`;
  const headers = { authorization: `Bearer ${node.token}` };
  const get = (path: string) => fetch(web + path, { headers });
  expect(await (await get("/api/v1/collections/default/checks")).json()).toMatchObject({
    checks: [{ url, missing: 3, requested: 3, replay_mode: mode }],
  });
  expect(await (await get(`/api/v1/collections/default/check?url=${url}`)).json()).toMatchObject({
    replay_mode: mode,
    missing: [{ requested: true }, { requested: true }, { requested: true, method: "POST" }],
  });
  const page = await (await get(`/check?collection=default&timestamp=20240506070809&url=${url}`)).text();
  expect(page).toContain("Requested with POST when the page ran");
}

describe.skipIf(!hasBrowser())("requests of scripts are reported and fetched", { timeout: 300_000 }, () => {
  test("with rewriting", { tags: "full" }, () => checkAndFetch("Rewriting"));
  test("on the replay host", { tags: "full" }, () => checkAndFetch("ReplayHost"));
  test("on site hosts", () => checkAndFetch("SiteHosts"));
});
