/** Prints why Chromium cannot start on this machine as a node starts it, or nothing if it can. */
import { hasSandbox } from "../../node/src/collect/browser/find-chromium.ts";
import { startFailure } from "../../node/src/collect/browser/start-failure.ts";
import { hasBrowser, openBrowser } from "../testkit/clients/browser.ts";

if (hasBrowser()) {
  await openBrowser([], { chromiumSandbox: hasSandbox() }).then(
    (browser) => browser.close(),
    (error: unknown) => console.log(`${startFailure(error).message}.`),
  );
} else
  console.log(
    "Chromium was not found. Install Chromium or Google Chrome, or set ARCHIVE_NODE_CHROMIUM to the path of one that works.",
  );
