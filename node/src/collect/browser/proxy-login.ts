/**
 * Gives each context its password for the proxy. Playwright can do that too, but then pauses every request and turns the
 * cache off, which doubles the processor time of a page.
 */
import type { Browser, BrowserContext, BrowserContextOptions } from "playwright-core";
import type { ProxyCredentials } from "./recording-proxy.ts";

export type NewContext = (options: BrowserContextOptions, login: ProxyCredentials) => Promise<BrowserContext>;

/**
 * Only documents are paused. Chromium remembers the password for all other requests, and if it forgets it, the next
 * document asks again.
 */
export async function logInAtProxy(browser: Browser): Promise<NewContext> {
  /** By the id of the context. */
  const logins = new Map<string | undefined, ProxyCredentials>();
  const session = await browser.newBrowserCDPSession();
  // The request or the browser may be gone.
  const ignore = () => undefined;
  session.on("Fetch.requestPaused", ({ requestId }) => {
    session.send("Fetch.continueRequest", { requestId }).catch(ignore);
  });
  const loginOf = async (frameId: string) => {
    const target = await session.send("Target.getTargetInfo", { targetId: frameId }).catch(ignore);
    return logins.get(target?.targetInfo.browserContextId);
  };
  session.on("Fetch.authRequired", ({ requestId, frameId, authChallenge: { source } }) => {
    void answer(requestId, frameId, source);
  });
  const answer = async (requestId: string, frameId: string, source: string | undefined) => {
    const login = source === "Proxy" ? await loginOf(frameId) : undefined;
    const authChallengeResponse = { response: login ? "ProvideCredentials" : "CancelAuth", ...login } as const;
    session.send("Fetch.continueWithAuth", { requestId, authChallengeResponse }).catch(ignore);
  };
  await session.send("Fetch.enable", { handleAuthRequests: true, patterns: [{ resourceType: "Document" }] });
  const contextIds = async () => (await session.send("Target.getBrowserContexts")).browserContextIds;
  // Playwright does not reveal the id of a context, so they are created one at a time.
  let last: Promise<unknown> = Promise.resolve();
  return (options, login) => {
    const created = last.then(async () => {
      const before = await contextIds();
      const context = await browser.newContext(options);
      for (const id of (await contextIds()).filter((one) => !before.includes(one))) {
        logins.set(id, login);
        context.once("close", () => logins.delete(id));
      }
      return context;
    });
    last = created.catch(ignore);
    return created;
  };
}
