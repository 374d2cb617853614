/** Replaces the screenshots in `thumbnails`. Run it with Node 24 and Chromium after a sample site has changed. */
import { fileURLToPath } from "node:url";
import { openBrowser } from "../testkit/browser.ts";
import { siteFiles, thumbnailFile } from "./site-files.mjs";
import { COLLECTIONS, DATES } from "./sites.mjs";

await using browser = await openBrowser();
// An archive's thumbnails have 560 × 350 pixels.
const page = await browser.newPage({ viewport: { width: 1120, height: 700 }, deviceScaleFactor: 0.5 });
for (const site of Object.values(COLLECTIONS).flatMap(({ sites }) => sites))
  for (const date of DATES) {
    const files = siteFiles(site, date);
    await page.unrouteAll();
    await page.route("**", (route) => {
      const { type, body } = files.get(new URL(route.request().url()).pathname);
      return route.fulfill({ contentType: type, body });
    });
    await page.goto(`https://${site.host}/`);
    await page.screenshot({ path: fileURLToPath(thumbnailFile(site, date)), quality: 65 });
  }
