/** The time zone, language and screen of a crawl's browser. They are chosen here, so that each page's record can name them. */

import { isTimeZone } from "../../contract/config/time-zone.ts";
import type { BrowserSettings } from "../../model/replay/browser-settings.ts";

const DEFAULT_LANGUAGE = "en-US";

/**
 * The zone is that of the archive, also if the browser runs in another pod.
 *
 * @param headers - those that the crawl adds to its requests
 */
export function crawlBrowserSettings(headers: Readonly<Record<string, string>> = {}): Required<BrowserSettings> {
  // It is missing if `TZ` names no known zone.
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  const [, accepted = ""] = Object.entries(headers).find(([name]) => name.toLowerCase() === "accept-language") ?? [];
  const language = /^\s*([a-z]{2,3}(?:-[a-z]{4})?(?:-[a-z]{2}|-\d{3})?)\s*(?:[,;]|$)/i.exec(accepted)?.[1];
  return {
    timeZone: timeZone && isTimeZone(timeZone) ? timeZone : "UTC",
    language: language ?? DEFAULT_LANGUAGE,
    pixelRatio: 1,
  };
}
