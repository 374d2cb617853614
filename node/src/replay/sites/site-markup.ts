/** Builds the elements that are inserted at the start of a page that is shown on its own host or on the replay host. */
import type { SiteToolbar } from "../../archive/services/page-service.ts";
import type { BrowserSettings } from "../../model/replay/browser-settings.ts";
import { policySource, type SiteSpace, type SiteView, siteLabel } from "../../model/replay/site-host.ts";
import type { FlashSettings } from "../flash/flash-settings.ts";
import type { PageLocation } from "../rewriting/archived-addresses.ts";
import { FRAMED_PARTS, type PageScript, patchingScript } from "../rewriting/first-markup.ts";

/** In the order in which they run. */
const PARTS = [
  "hosts",
  "entry",
  "links",
  "messages",
  "place",
  "frames",
  "navigation",
  "databases",
  "storage",
  "time",
  "identity",
  "clearance",
  "toolbar",
];
/** Browsers do their work for sites on separate hosts. */
const FOR_REPLAY_HOST: ReadonlySet<string> = new Set(["entry", "navigation", "databases", "storage"]);

const fileOf = (part: string): URL => new URL(`./in-site-${part}.js`, import.meta.url);
const ownHostScript = patchingScript(PARTS.filter((part) => !FOR_REPLAY_HOST.has(part)).map(fileOf));
const replayHostScript = patchingScript([...FRAMED_PARTS, ...PARTS.map(fileOf)]);

export function siteMarkup(
  { collection, timestamp: capturedAt, url }: PageLocation,
  { space, timestamp, origin }: SiteView,
  more: {
    readonly cookies: readonly string[];
    readonly isTruncated: boolean;
    readonly toolbar: SiteToolbar | undefined;
    readonly browser: BrowserSettings | undefined;
    readonly flash: FlashSettings;
    readonly texts: object;
    readonly notes: object | undefined;
  },
): PageScript {
  // Browsers do not shorten names themselves, so the page gets that of its own site.
  const own = { origin, label: siteLabel({ collection, timestamp, origin }) };
  const siteScript = space.isShared ? replayHostScript : ownHostScript;
  return siteScript({ collection, timestamp, capturedAt, url, own, space, ...more, policy: framePolicy(space) });
}

/**
 * For frames that no service worker controls. It must come first, because browsers ignore it once the body has started.
 */
export function policyMarkup(space: SiteSpace): string {
  return `<meta http-equiv="Content-Security-Policy" content="${framePolicy(space)}">`;
}

/** Such a frame may load from the hosts of archived sites, but not from the live web. */
function framePolicy(space: SiteSpace): string {
  const sites = policySource(space);
  return `default-src ${sites} data: blob: 'unsafe-inline' 'unsafe-eval'; frame-src ${sites} ${space.archive} blob:`;
}
