/** The thread that compares replayed pages with their recordings. It and its browser run at a low priority. */
import { setTimeout as delay } from "node:timers/promises";
import { decodeHTML } from "entities";
import { useTemporaryFolder } from "../../../platform/config/env.ts";
import { lowerThreadPriority } from "../../../platform/threads/low-priority.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { CompareCalls, ReplaySource } from "./compare-calls.ts";
import { screenshotDifference, textDifference } from "./page-difference.ts";
import { ReplayBrowser } from "./replay-browser.ts";
import { replayProxy } from "./replay-proxy.ts";

/** Timeout for one page, including its resources and controls. */
const PAGE_MS = 150_000;

/** The text of a record that `renderedTextPage` built. */
function plainText(page: string): string {
  const start = page.indexOf("<pre>");
  return start < 0 ? page : decodeHTML(page.slice(start + "<pre>".length, page.lastIndexOf("</pre>")));
}

export const main = await threadMain(
  ({ source, folder }: { readonly source: ReplaySource; readonly folder: string }) => {
    lowerThreadPriority();
    useTemporaryFolder(folder);
    const browser = new ReplayBrowser(replayProxy(source));

    const calls: CompareCalls = {
      compare: async ({ recorded, pod, ...shown }) => {
        // A prompt that an earlier page has answered would not appear again.
        if (shown.steps.length > 0) await browser.close();
        // In Kubernetes, its pod may have to start first.
        await browser.start(pod).catch(async (error: unknown) => {
          await browser.close();
          throw error;
        });
        const late = new AbortController();
        const tooLate = delay(PAGE_MS, undefined, { signal: late.signal }).then(() => {
          throw new Error(`the page did not render within ${PAGE_MS / 1_000} s`);
        });
        try {
          const replayed = await Promise.race([browser.show(shown), tooLate]);
          return {
            difference: recorded && {
              picture: screenshotDifference(recorded.picture, replayed.picture),
              text: textDifference(plainText(recorded.text), replayed.text),
            },
            preview: replayed.preview,
            steps: replayed.steps,
          };
        } catch (error) {
          // Closing the browser also clears any hang. The next page gets a new one.
          await browser.close();
          throw error;
        } finally {
          tooLate.catch(() => undefined);
          late.abort();
        }
      },
      end: () => browser.close(),
    };

    handleCalls(() => calls, { name: "comparison" });
  },
);
