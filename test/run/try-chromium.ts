/** Prints why Chromium cannot start on this machine as a node starts it, or nothing if it can. */
import { findChromium, hasSandbox } from "../../node/src/collect/browser/find-chromium.ts";
import { hasBrowser, openBrowser } from "../testkit/browser.ts";

if (hasBrowser()) {
  await openBrowser([], { chromiumSandbox: hasSandbox() }).then(
    (browser) => browser.close(),
    async (error: Error) => {
      const cause = /no usable sandbox|sandboxing failed/i.test(error.message)
        ? "it has no usable sandbox"
        : error.message.split("\n")[0];
      console.log(`${await findChromium()} does not start: ${cause}.`);
    },
  );
} else console.log("Chromium was not found.");
