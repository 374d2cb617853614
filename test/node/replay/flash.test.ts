/**
 * Flash movies play in every replay mode, with a player and data from the archive only.
 *
 * @module-tag system
 */
import { PNG } from "pngjs";
import { describe, expect, test } from "vitest";
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { flashMovie, getUrl } from "../../testkit/samples/flash-movie.ts";
import { flashSite, PLAYED } from "../../testkit/samples/flash-pages.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const WAIT_MS = 60_000;

async function play(mode: ReplayMode): Promise<void> {
  await using live = await startWebsite({});
  await using archive = await startNodeInMode(mode);
  const plain = `<p id="plugin"></p><script>plugin.textContent = "found: " + /flash/i.test([...navigator.plugins].map((one) => one.name))</script>`;
  await archive.store({
    ...flashSite(live.url),
    [`${live.url}/plain`]: plain,
    [`${live.url}/intro`]: '<embed src="intro.swf" width="200" height="200">',
    [`${live.url}/intro.swf`]: flashMovie(getUrl(`${live.url}/plain`)),
  });
  await using browser = await openBrowser();
  const page = await browser.newPage();
  page.setDefaultTimeout(WAIT_MS);
  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  const shown = mode === "SiteHosts" ? page : page.frameLocator("#archived");

  await page.goto(archive.pageUrl(`${live.url}/plain`), { waitUntil: "commit" });
  await shown.getByText("found: false").waitFor();
  expect(requested.filter((url) => url.includes("ruffle"))).toEqual([]);

  await page.goto(archive.pageUrl(`${live.url}/games/`), { waitUntil: "commit" });
  await expect.poll(() => shown.locator("#played").textContent(), { timeout: WAIT_MS }).toBe(PLAYED);
  const { data, width } = PNG.sync.read(await shown.locator("ruffle-embed").screenshot());
  const centre = 4 * (100 * width + 100);
  expect([...data.subarray(centre, centre + 3)]).toEqual([0, 255, 0]);

  await page.goto(archive.pageUrl(`${live.url}/intro`), { waitUntil: "commit" });
  await shown.getByText("found: false").waitFor();
  expect(live.asked).toEqual([]);
}

describe.skipIf(!hasBrowser())("embedded and written movies play", { timeout: 2 * WAIT_MS }, () => {
  test("with rewriting", () => play("Rewriting"));
  test("on the replay host", { tags: "full" }, () => play("ReplayHost"));
  test("on site hosts", { tags: "full" }, () => play("SiteHosts"));
});

test("only the files of the player are served", { tags: "full" }, async () => {
  await using archive = await startNodeInMode("SiteHosts");
  const get = (name: string, headers = {}) => fetch(`${archive.url}/.archivestream/ruffle/${name}`, { headers });
  const script = await get("ruffle.js", { "accept-encoding": "identity" });
  expect(await script.text()).toContain("RufflePlayer");
  expect((await get("ruffle.js", { "if-none-match": script.headers.get("etag") })).status).toBe(304);
  for (const name of ["package.json", "other.js", "..%2F..%2Feld%2Fsrc%2FavgScore.js"])
    expect((await get(name)).status).toBe(404);
});
