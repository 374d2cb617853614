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
import { logInAtProxy, type NewContext } from "./proxy-login.ts";
import { type ProxyHandler, RecordingProxy } from "./recording-proxy.ts";
import { openRemoteChromium, type RemoteChromium } from "./remote-chromium.ts";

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
  /** The last context also terminates the browser, even if it hangs. */
  readonly close: () => Promise<void>;
}

const CLOSE_MS = 5_000;
const POD_WAIT_MS = 15 * 60_000;
/** Otherwise Playwright would keep all console output of pages in this thread's memory, without limit. */
const MUTE_CONSOLE = `for (const [name, value] of Object.entries(console)) if (typeof value === "function") console[name] = () => {};`;

/** With a browser of its own. @throws as `BrowserContexts.open` */
export const openContext = (request: ContextRequest): Promise<OpenContext> => new BrowserContexts().open(request);

interface StartedBrowser {
  readonly browser: Browser;
  readonly proxy: RecordingProxy;
  readonly newContext: NewContext;
  readonly stop: () => Promise<void>;
}

interface Launch {
  readonly started: Promise<StartedBrowser>;
  contexts: number;
  /** It has ended or hangs, so the next context gets another browser. */
  isRetired: boolean;
}

/** Contexts in one browser, which runs while any of them is open. They must agree in `pod` and `hasCache`. */
export class BrowserContexts {
  #launch: Launch | undefined;

  /** @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`; the signal's reason */
  async open(request: ContextRequest): Promise<OpenContext> {
    const launch = this.#launch?.isRetired === false ? this.#launch : launched(request);
    this.#launch = launch;
    launch.contexts += 1;
    const { browser, proxy, newContext, stop } = await launch.started;
    const { revoke, ...login } = proxy.addLogin(request.handler);
    let context: BrowserContext | undefined;
    const leave = async () => {
      const keepsRunning = launch.contexts > 1 && (await succeedsInTime(context?.close()));
      launch.contexts -= 1;
      launch.isRetired ||= !keepsRunning || launch.contexts === 0;
      if (launch.contexts === 0) await stop();
      revoke();
    };
    let left: Promise<void> | undefined;
    const close = () => {
      left ??= leave();
      return left;
    };
    try {
      context = await newContext({ ...commonOptions(browser), ...request.options }, login);
      await context.addInitScript(MUTE_CONSOLE);
      return { context, close };
    } catch (error) {
      await close();
      throw error;
    }
  }
}

function launched(request: ContextRequest): Launch {
  const launch: Launch = { started: startBrowser(request), contexts: 0, isRetired: false };
  const retire = (): void => {
    launch.isRetired = true;
  };
  launch.started.then(({ browser }) => browser.once("disconnected", retire), retire);
  return launch;
}

function commonOptions(browser: Browser): BrowserContextOptions {
  const userAgent = `Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/${browser.version().split(".")[0]}.0.0.0 Safari/537.36`;
  // The responses of service workers could not be matched to the request that the site received.
  return { userAgent, viewport: VIEWPORT, serviceWorkers: "block", acceptDownloads: false };
}

async function succeedsInTime(closing: Promise<void> | undefined): Promise<boolean> {
  const closed = new AbortController();
  try {
    return (await Promise.race([closing, delay(CLOSE_MS, "late", { signal: closed.signal })])) !== "late";
  } catch {
    return false;
  } finally {
    // A pending timer would keep the thread alive, and the next crawl waits for the thread to exit.
    closed.abort();
  }
}

async function startBrowser(request: ContextRequest): Promise<StartedBrowser> {
  const notBefore = new Date(request.nowMs() - DAY_MS);
  const certificate = await selfSigned({
    commonName: "archive-node",
    dnsNames: ["archive-node.invalid"],
    ipAddresses: [],
    notBefore,
    notAfter: new Date(notBefore.getTime() + 365 * DAY_MS),
  });
  const proxy = new RecordingProxy(certificate);
  const port = await proxy.start();
  let chromium: RemoteChromium | undefined;
  const stop = async () => {
    await succeedsInTime(chromium?.browser.close());
    chromium?.disconnect();
    await proxy.stop();
  };
  try {
    chromium = await connectChromium(request, port, certificate.certificate);
    const { browser, proxyServer: server } = chromium;
    const address = { server, bypass: "<-loopback>" };
    // When Playwright has the password, it turns the cache off.
    const withCache = request.hasCache === true ? await logInAtProxy(browser) : undefined;
    const newContext: NewContext = (options, login) =>
      withCache?.({ ...options, proxy: address }, login) ??
      browser.newContext({ ...options, proxy: { ...address, ...login } });
    return { browser, proxy, newContext, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function connectChromium(
  { pod = browserPod(), podWaitMs = POD_WAIT_MS, signal }: ContextRequest,
  proxyPort: number,
  certificate: string,
): Promise<RemoteChromium> {
  if (pod === undefined) {
    const server = `http://127.0.0.1:${proxyPort}`;
    return { browser: await startChromium({ server }, certificate), proxyServer: server, disconnect: () => undefined };
  }
  const switches = [...PLAYWRIGHT_SWITCHES, ...switchesFor(certificate)];
  return openRemoteChromium(pod, { proxyPort, switches, podWaitMs }, signal);
}
