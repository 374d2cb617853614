/** Starts Chromium with all requests going through a proxy, and without background connections. */

import { createHash, X509Certificate } from "node:crypto";
import type { Browser } from "playwright-core";
import { browserEnvironment } from "../../platform/config/env.ts";
import { findChromium, hasSandbox } from "./find-chromium.ts";
import { DISABLE_FEATURES_SWITCH } from "./playwright-switches.ts";
import { startFailure } from "./start-failure.ts";

export interface BrowserProxy {
  readonly server: string;
}

export const VIEWPORT = { width: 1280, height: 900 };
const START_MS = 30_000;

/** Only the switches that Playwright does not set. */
const SWITCHES: readonly string[] = [
  // UDP could not go through the proxy.
  "--disable-quic",
  "--force-webrtc-ip-handling-policy=disable_non_proxied_udp",
  "--webrtc-ip-handling-policy=disable_non_proxied_udp",
  // The proxy resolves names. This rule keeps the browser from resolving any other host.
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
  "--dns-prefetch-disable",
  "--no-pings",
  "--disable-domain-reliability",
  "--disable-sync",
  "--autoplay-policy=no-user-gesture-required",
  "--mute-audio",
  // For windows that fill the screen. The default is smaller than their pages.
  `--screen-info={${VIEWPORT.width}x${VIEWPORT.height}}`,
  // Otherwise each page gets a new frame with its own compositor, which takes a tenth of its processor time.
  // Autofill would describe each form to Google.
  `${DISABLE_FEATURES_SWITCH},RenderDocument,AutofillServerCommunication`,
];

/** @param certificate - of the proxy, which no other browser accepts */
export function switchesFor(certificate: string): string[] {
  return [...SWITCHES, `--ignore-certificate-errors-spki-list=${keyDigestOf(certificate)}`];
}

/** @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED` */
export async function startChromium(proxy: BrowserProxy, certificate: string): Promise<Browser> {
  const executablePath = await findChromium();
  // Loaded lazily: 7 MB of code that only browser crawls need.
  const { chromium } = (await import(import.meta.resolve("playwright-core"))) as typeof import("playwright-core");
  try {
    return await chromium.launch({
      executablePath,
      env: browserEnvironment(),
      proxy: { ...proxy, bypass: "<-loopback>" },
      chromiumSandbox: hasSandbox(),
      args: switchesFor(certificate),
      timeout: START_MS,
      handleSIGHUP: false,
      handleSIGINT: false,
      handleSIGTERM: false,
    });
  } catch (error) {
    throw startFailure(error);
  }
}

/** The only certificate that the browser accepts without a CA: SHA-256 of its public key, base64. */
function keyDigestOf(certificate: string): string {
  const spki = new X509Certificate(certificate).publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(spki).digest("base64");
}
