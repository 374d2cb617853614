/** Replaces the files in `demo/samples/thumbnails`. Run it with Chromium after a sample site has changed. */
import { fileURLToPath } from "node:url";
import { downloadManual, manualCapture } from "../../../demo/samples/npm-manual.mjs";
import { COLLECTIONS, DATES } from "../../../demo/samples/sites.mjs";
import { sampleCaptures } from "../../../demo/samples/warc-files.mjs";
import { openBrowser } from "../../testkit/clients/browser.ts";

await using browser = await openBrowser();
// An archive's thumbnails have 560 × 350 pixels.
const page = await browser.newPage({ viewport: { width: 1120, height: 700 }, deviceScaleFactor: 0.5 });
await downloadManual();
const samples = Object.keys(COLLECTIONS).flatMap((name) => DATES.flatMap((date) => sampleCaptures(name, date)));
for (const { host, files, thumbnail } of [...samples, manualCapture()]) {
  await page.unrouteAll();
  await page.route("**", (route) => {
    const { type, body } = files.get(new URL(route.request().url()).pathname);
    return route.fulfill({ contentType: type, body });
  });
  await page.goto(`https://${host}/`);
  await page.screenshot({ path: fileURLToPath(thumbnail), quality: 65 });
}
