/** Pages without a toolbar say themselves that they are the capture of another URL, or only a part. */
import { describe, expect, test } from "vitest";
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { CAPTURED_AT, startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const SITE = "https://town.example";
const OTHER_URL = `Captured as ${SITE}/search.html`;
const FRAMES = `<h1>frames</h1><iframe id=query src="search.html?q=ferns"></iframe><iframe id=cut src=cut.html></iframe>
<iframe id=exact src=search.html></iframe>`;

async function read(mode: ReplayMode): Promise<void> {
  await using archive = await startNodeInMode(mode);
  await archive.store({ [`${SITE}/frames.html`]: FRAMES, [`${SITE}/search.html`]: "<h1>search</h1>" });
  await using uploads = new NodeArchive(archive.node);
  const block = httpResponse({ headers: { "Content-Type": "text/html" }, body: "<h1>start</h1><script>let a = '" });
  const fields = { "WARC-Truncated": "disconnect" };
  await uploads.upload(gzipEach([warcRecord({ uri: `${SITE}/cut.html`, block, fields })]));
  await using browser = await openBrowser();
  const page = await browser.newPage();
  const shown = mode === "SiteHosts" ? page : page.frameLocator("#archived");

  await page.goto(archive.pageUrl(`${SITE}/frames.html?area=all`), { waitUntil: "commit" });
  await shown.frameLocator("#query").getByText(OTHER_URL).waitFor();
  await shown.frameLocator("#cut").getByText("Captured only in part").waitFor();
  await shown.frameLocator("#exact").getByText("search").waitFor();
  expect(await shown.frameLocator("#exact").locator("archive-notice").count()).toBe(0);
  // The toolbar speaks for the outermost page.
  expect(await shown.locator("archive-notice").count()).toBe(0);
  if (mode !== "Rewriting") return;

  await page.goto(`${archive.url}/default/${CAPTURED_AT}mp_/${SITE}/search.html?q=ferns`);
  await page.getByText(OTHER_URL).waitFor();
  await page.getByRole("button").click();
  expect(await page.locator("archive-notice").count()).toBe(0);
}

describe.skipIf(!hasBrowser())("frames have notices", { timeout: 90_000 }, () => {
  test("with rewriting, as do bare addresses", () => read("Rewriting"));
  test("on the replay host", { tags: "full" }, () => read("ReplayHost"));
  test("on site hosts", { tags: "full" }, () => read("SiteHosts"));
});
