/**
 * Gives a browser the password of its proxy. Playwright can do that too, but then pauses every request and turns the
 * cache off, which doubles the processor time of a page.
 */
import type { Browser } from "playwright-core";
import type { ProxyCredentials } from "./recording-proxy.ts";

/**
 * Only documents are paused. Chromium remembers the password for all other requests, and if it forgets it, the next
 * document asks again.
 */
export async function logInAtProxy(browser: Browser, { username, password }: ProxyCredentials): Promise<void> {
  const session = await browser.newBrowserCDPSession();
  // The request or the browser may be gone.
  const ignore = () => undefined;
  session.on("Fetch.requestPaused", ({ requestId }) => {
    session.send("Fetch.continueRequest", { requestId }).catch(ignore);
  });
  session.on("Fetch.authRequired", ({ requestId, authChallenge: { source } }) => {
    const authChallengeResponse =
      source === "Proxy"
        ? ({ response: "ProvideCredentials", username, password } as const)
        : ({ response: "CancelAuth" } as const);
    session.send("Fetch.continueWithAuth", { requestId, authChallengeResponse }).catch(ignore);
  });
  await session.send("Fetch.enable", { handleAuthRequests: true, patterns: [{ resourceType: "Document" }] });
}
