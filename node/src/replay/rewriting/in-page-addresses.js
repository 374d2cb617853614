/**
 * Maps between original URLs and those of the archive. Runs in the browser, before anything else in an archived page or
 * one of its workers (`first-markup.ts`). The server has rewritten the URLs in the page's source. The scripts after this
 * one rewrite those that the page's scripts create, and report the original ones back.
 *
 * The page can undo all of this, but harms only itself. Its Content Security Policy decides what it may load, and keeps
 * it away from the reader's data.
 */
const isWorker = typeof document === "undefined";
const archiveOrigin = page.archiveOrigin ?? new URL(document.baseURI).origin;
const ownPath = `${page.pathPrefix}/${page.collection}/`;
/** The archive's own files (`model/replay/flash-player.ts`). */
const FLASH_PLAYER = /\/\.archivestream\/ruffle\/[\w.]+$/;
const FETCHES_NOTHING = /^(?:#|data:|blob:|javascript:|about:|$)/i;
/** @param {string} text */
const asPattern = (text) => text.replace(/[^\w/]/g, "\\$&");
const REPLAY_START = `(?:${asPattern(archiveOrigin)})?${asPattern(ownPath)}\\d{1,14}[a-z]+_/(?=https?:)`;
const REPLAYED = new RegExp(`^${REPLAY_START}`);
const ALL_REPLAYED = new RegExp(REPLAY_START, "g");

/**
 * @param {string} address
 * @param {string} [base]
 */
const parse = (address, base) => {
  try {
    return new URL(address, base);
  } catch {
    return undefined;
  }
};
/** @param {string} href */
const withoutHash = (href) => href.replace(/#.*/s, "");
/** @param {string} address */
const isArchived = (address) => REPLAYED.test(address);
/**
 * The original URL of a replay URL. Any other value is returned unchanged.
 * @param {Patched} href
 */
const recorded = (href) => (typeof href === "string" ? href.replace(REPLAYED, "") : href);
/**
 * The same for all replay URLs in a text.
 * @param {Patched} text
 */
const allRecorded = (text) =>
  typeof text === "string" && text.includes(ownPath) ? text.replace(ALL_REPLAYED, "") : text;

/** The URL that the page sees as its own, without the fragment, which the browser keeps. */
const shown = { url: withoutHash(page.url) };
const shownUrl = () => (isWorker ? page.url : shown.url + location.href.slice(withoutHash(location.href).length));
const realBase = isWorker ? undefined : nativeGetter(Node, "baseURI");
/** @returns {string} */
const baseUrl = () => {
  const real = realBase?.(document) ?? "";
  return isArchived(real) && real !== location.href ? recorded(real) : shownUrl();
};

/**
 * The URL that an address meant on the original site.
 * @param {unknown} address
 */
const originalUrl = (address, base = baseUrl()) => {
  const url = parse(recorded(String(address).trim()), base);
  // The page has resolved it against the real location.
  return url?.href.startsWith(`${archiveOrigin}/`) ? parse(url.href.slice(archiveOrigin.length), base) : url;
};

/**
 * Rewrites a URL to point into the archive.
 * @param {Patched} address
 * @param {string} purpose
 * @param {string} [base]
 * @returns {string}
 */
const archived = (address, purpose, base) => {
  if (FETCHES_NOTHING.test(String(address).trimStart())) return address;
  const url = originalUrl(address, base);
  if (url?.protocol !== "http:" && url?.protocol !== "https:") return address;
  const ofPlayer = FLASH_PLAYER.exec(url.pathname);
  if (ofPlayer !== null) return playerAddress(archiveOrigin + page.pathPrefix + ofPlayer[0]);
  return `${archiveOrigin}${ownPath}${page.timestamp}${purpose}_/${url.href}`;
};
