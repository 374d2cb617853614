/** The thread that renders thumbnails of archived pages. It and its browser run at a low priority. */
import { useTemporaryFolder } from "../../../platform/config/env.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { lowerThreadPriority } from "../../../platform/threads/low-priority.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { ReplayBrowser } from "../../collect/checks/replay-browser.ts";
import { replayProxy } from "../../collect/checks/replay-proxy.ts";
import type { RenderCalls, RenderData } from "./calls.ts";
import { thumbnailOf } from "./scale-image.ts";

const PAGE_MS = 60_000;

export const main = await threadMain(({ source, folder, interrupt }: RenderData) => {
  lowerThreadPriority();
  useTemporaryFolder(folder);
  const browser = new ReplayBrowser(replayProxy(source));
  const interrupted = new AbortController();
  void Promise.resolve(Atomics.waitAsync(interrupt, 0, 0).value).then(() => interrupted.abort());

  const calls: RenderCalls = {
    start: async (pod) => void (await unlessAborted(browser.start(pod), interrupted.signal)),
    render: async (page) => {
      const signal = anySignal([interrupted.signal, AbortSignal.timeout(PAGE_MS)]);
      try {
        const picture = await unlessAborted(browser.photograph(page), signal);
        return picture && thumbnailOf(picture);
      } catch (error) {
        // Closing the browser also clears any hang. The next page gets a new one.
        await browser.close();
        throw error;
      }
    },
    end: () => browser.close(),
  };

  handleCalls(() => calls, { name: "thumbnail rendering" });
});
