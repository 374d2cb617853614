/**
 * In every replay mode, a browser gets the variant that it asks for, or is told that it sees another one.
 *
 * @module-tag system
 */
import { describe, expect, test } from "vitest";
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { exchangeRecords, gzipEach } from "../../testkit/samples/warc-builder.ts";

const SITE = "https://town.example";
const sprite = (size: number) => `<svg xmlns="http://www.w3.org/2000/svg"><style>rect { fill: red } h1 { display: none }
</style><rect id="shape" width="${size}" height="${size}"/><g id="icon"><use href="#shape"/></g></svg>`;
const PLAYLIST = "#EXTM3U\n#EXT-X-TARGETDURATION:6\n#EXTINF:6,\n/film/0.ts\n#EXT-X-ENDLIST\n";
const PAGE = `<!doctype html><h1>hall</h1><svg><use id=first href="${SITE}/a.svg#icon"/></svg><div id=box></div>
<picture><source srcset="/missing.avif"><img id=sized src=/missing.png srcset="/gone.png 1x, /held.png 2x"></picture>
<img id=broken srcset="/gone.png 1x, /gone-too.png 2x" onerror="this.title += 'failed'">
<script>
  box.attachShadow({ mode: "open" }).innerHTML = '<svg><use xlink:href="/b.svg#icon"/></svg>';
  const sizes = () => [first.getBBox().width, box.shadowRoot.querySelector("use").getBBox().width, sized.naturalWidth];
  const fetched = async (name, value) => (await fetch("/tabs", { headers: { [name]: value } })).text();
  const requested = (tab) => new Promise((resolve) => {
    const request = new XMLHttpRequest();
    request.open("GET", "/tabs");
    request.setRequestHeader("X-Tab", tab);
    request.setRequestHeader("X-Long-" + "x".repeat(130), "needs a preflight");
    request.onloadend = () => resolve(request.responseText);
    request.send();
  });
</script>`;

async function read(mode: ReplayMode): Promise<void> {
  await using archive = await startNodeInMode(mode);
  const pictures = { [`${SITE}/a.svg`]: sprite(7), [`${SITE}/b.svg`]: sprite(9) };
  await archive.store({ [`${SITE}/`]: PAGE, [`${SITE}/held.png`]: pngImage(4, 1, Buffer.alloc(4)), ...pictures });
  await archive.store({ [`${SITE}/film/list.m3u8`]: PLAYLIST, [`${SITE}/film/0.ts`]: "no video" });
  await using uploads = new NodeArchive(archive.node);
  const tabs = ["one", "two"].flatMap((body) =>
    exchangeRecords({ uri: `${SITE}/tabs`, headers: { Vary: "X-Tab" }, body }, { "X-Tab": body }),
  );
  const script = exchangeRecords(
    { uri: `${SITE}/part.js`, headers: { Vary: "X-Tab", "Content-Type": "text/plain" }, body: "void 0" },
    { "X-Tab": "one" },
  );
  await uploads.upload(gzipEach([...tabs, ...script]));
  await archive.store({
    [`${SITE}/scripted`]: "<h1>with a script of another request</h1><script src=/part.js></script>",
  });
  await using browser = await openBrowser();
  const page = await browser.newPage();
  const shown = mode === "SiteHosts" ? page : page.frameLocator("#archived");
  const run = async (code: string) => {
    const frame = await (await shown.locator("h1").elementHandle())?.ownerFrame();
    return frame?.evaluate<unknown>(code);
  };

  await page.goto(archive.pageUrl(`${SITE}/`), { waitUntil: "commit" });
  await shown.getByText("Some pictures are shown in another size or format").waitFor();
  await expect.poll(() => run("[...sizes(), broken.title]"), { timeout: 30_000 }).toEqual([7, 9, 2, "failed"]);
  if (mode === "Rewriting") expect(await run(`first.getAttribute("href")`)).toBe(`${SITE}/a.svg#icon`);
  expect(await shown.getByText("hall").isVisible()).toBe(true);

  for (const tab of ["two", "one"])
    expect(await run(`Promise.all([fetched("X-Tab", "${tab}"), requested("${tab}")])`)).toEqual([tab, tab]);
  const other = shown.getByText("Some content is from other captures");
  expect(await other.count()).toBe(0);
  await run(`requested("three")`);
  await other.waitFor();

  await page.goto(archive.pageUrl(`${SITE}/scripted`), { waitUntil: "commit" });
  await shown.getByText("with a script of another request").waitFor();
  await other.waitFor();

  if ((await run(`document.createElement("video").canPlayType("application/vnd.apple.mpegurl")`)) === "") return;
  const segment = page.waitForResponse((response) => response.url().endsWith("/film/0.ts") && response.ok());
  await run(`void (document.body.appendChild(document.createElement("video")).src = "/film/list.m3u8")`);
  await segment;
}

describe.skipIf(!hasBrowser())(
  "variants, sprites, sizes of pictures and the built-in HLS player",
  { timeout: 90_000 },
  () => {
    test("with rewriting", () => read("Rewriting"));
    test("on site hosts", () => read("SiteHosts"));
    test("on the replay host", { tags: "full" }, () => read("ReplayHost"));
  },
);
