/** In every replay mode, the toolbar follows the reader's links and leads to the next change of the page shown. */
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { REPLAY_MODES } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const HOME = "https://pool.example/";
const PRICES = `${HOME}prices`;
const WAIT = { timeout: 60_000 };
const prices = (year: number, body: string) =>
  warcRecord({ uri: PRICES, date: `${year}-01-01T00:00:00Z`, block: httpResponse({ body }) });

/** Locators cannot enter the closed shadow root of the toolbar on a site's own host. */
async function toolbarLinks(tab: Page): Promise<string> {
  const session = await tab.context().newCDPSession(tab);
  return JSON.stringify(await session.send("DOM.getDocument", { depth: -1, pierce: true }));
}

describe.skipIf(!hasBrowser())("toolbar", () => {
  test.for(REPLAY_MODES)("%s", { tags: "full", timeout: 180_000 }, async (mode) => {
    await using archive = await startNodeInMode(mode);
    await using api = new NodeArchive(archive.node);
    await archive.store({ [HOME]: '<a href="/prices">Prices</a>', [PRICES]: "<p>4 euros" });
    await api.upload(gzipEach([prices(2025, "<p><b>4</b> euros"), prices(2026, "<p>5 euros")]));
    await using browser = await openBrowser();
    const tab = await browser.newPage({ viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true });
    await tab.goto(archive.pageUrl(HOME), { waitUntil: "commit" });
    const shown = mode === "SiteHosts" ? tab : tab.frameLocator("#archived");
    await shown.getByRole("link", { name: "Prices" }).click(WAIT);
    const change = async () => /"([^"]*prices[^"]*to=change)"/.exec(await toolbarLinks(tab))?.[1];
    await expect.poll(change, WAIT).toBeDefined();
    await shown.getByText("4 euros").waitFor(WAIT);
    await tab.goto(new URL((await change()) ?? "", tab.url()).href, { waitUntil: "commit" });
    await shown.getByText("5 euros").waitFor(WAIT);
  });
});
