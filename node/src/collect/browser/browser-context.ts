/**
 * Opens a browser context for archived or live pages. All requests of its pages go to one handler that the caller
 * supplies; the browser has no other network access.
 */

import { setTimeout as delay } from "node:timers/promises";
import type { Browser, BrowserContext, BrowserContextOptions } from "playwright-core";
import { DAY_MS } from "../../contract/time-units.ts";
import { selfSigned } from "../../federation/identity/certificate.ts";
import { type BrowserPod, browserPod } from "../../platform/config/env.ts";
import { startChromium, switchesFor, VIEWPORT } from "./chromium.ts";
import { PLAYWRIGHT_SWITCHES } from "./playwright-switches.ts";
import { logInAtProxy } from "./proxy-login.ts";
import { type ProxyCredentials, type ProxyHandler, RecordingProxy } from "./recording-proxy.ts";
import { openRemoteChromium } from "./remote-chromium.ts";

export interface ContextRequest {
  readonly handler: ProxyHandler;
  readonly nowMs: () => number;
  /** Options in addition to the common viewport and user agent, such as `storageState`. */
  readonly options?: BrowserContextOptions;
  /** Where the browser runs. Defaults to the pod that the environment names, or else to this machine. */
  readonly pod?: BrowserPod | undefined;
  /** How long to wait for a missing browser pod. Defaults to minutes, since its image may have to be pulled. */
  readonly podWaitMs?: number;
  /** What the browser finds in its cache does not reach the handler. By default it has none. */
  readonly hasCache?: boolean;
  readonly signal: AbortSignal;
}

export interface OpenContext {
  readonly context: BrowserContext;
  /** Also terminates the browser, even if it hangs. */
  readonly close: () => Promise<void>;
}

const CLOSE_MS = 5_000;
const POD_WAIT_MS = 15 * 60_000;
/** Otherwise Playwright would keep all console output of pages in this thread's memory, without limit. */
const MUTE_CONSOLE = `for (const [name, value] of Object.entries(console)) if (typeof value === "function") console[name] = () => {};`;

/** Each context has its own browser. @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`; the signal's reason */
export async function openContext({
  handler,
  nowMs,
  options,
  pod = browserPod(),
  podWaitMs = POD_WAIT_MS,
  hasCache = false,
  signal,
}: ContextRequest): Promise<OpenContext> {
  const notBefore = new Date(nowMs() - DAY_MS);
  const certificate = await selfSigned({
    commonName: "archive-node",
    dnsNames: ["archive-node.invalid"],
    ipAddresses: [],
    notBefore,
    notAfter: new Date(notBefore.getTime() + 365 * DAY_MS),
  });
  const proxy = new RecordingProxy(certificate, handler);
  const port = await proxy.start();
  let started: StartedBrowser | undefined;
  const close = async () => {
    const closed = new AbortController();
    try {
      await Promise.race([started?.browser.close(), delay(CLOSE_MS, undefined, { signal: closed.signal })]);
    } finally {
      // A pending timer would keep the thread alive, and the next crawl waits for the thread to exit.
      closed.abort();
      started?.disconnect();
      await proxy.stop();
    }
  };
  try {
    // When Playwright has the password, it turns the cache off.
    const login: Partial<ProxyCredentials> = hasCache ? {} : { username: proxy.username, password: proxy.password };
    started = await startBrowser({ login, port, certificate: certificate.certificate, pod, podWaitMs }, signal);
    const { browser, contextOptions } = started;
    if (hasCache) await logInAtProxy(browser, proxy);
    const userAgent = `Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/${browser.version().split(".")[0]}.0.0.0 Safari/537.36`;
    const context = await browser.newContext({
      userAgent,
      viewport: VIEWPORT,
      // Their responses could not be matched to the request that the site received.
      serviceWorkers: "block",
      acceptDownloads: false,
      ...options,
      ...contextOptions,
    });
    await context.addInitScript(MUTE_CONSOLE);
    return { context, close };
  } catch (error) {
    await close();
    throw error;
  }
}

interface StartedBrowser {
  readonly browser: Browser;
  readonly contextOptions: Pick<BrowserContextOptions, "proxy">;
  readonly disconnect: () => void;
}

interface StartParts {
  readonly login: Partial<ProxyCredentials>;
  readonly port: number;
  readonly certificate: string;
  readonly pod: BrowserPod | undefined;
  readonly podWaitMs: number;
}

async function startBrowser(
  { login, port, certificate, pod, podWaitMs }: StartParts,
  signal: AbortSignal,
): Promise<StartedBrowser> {
  if (pod === undefined) {
    const proxy = { server: `http://127.0.0.1:${port}`, ...login };
    return { browser: await startChromium(proxy, certificate), contextOptions: {}, disconnect: () => undefined };
  }
  const switches = [...PLAYWRIGHT_SWITCHES, ...switchesFor(certificate)];
  const { proxyServer, ...remote } = await openRemoteChromium(pod, { proxyPort: port, switches, podWaitMs }, signal);
  return { ...remote, contextOptions: { proxy: { server: proxyServer, ...login, bypass: "<-loopback>" } } };
}
