/**
 * Runs in the browser, before anything else in an archived page that is shown on its own host or on the replay host.
 * Maps between replay URLs and original ones, by the rules of `model/replay/site-host.ts`.
 */

/**
 * What `site-markup.ts` tells the page.
 * @typedef {object} SitePage
 * @property {string} collection
 * @property {string} timestamp
 * @property {string} capturedAt
 * @property {string} url
 * @property {{ origin: string, label: string }} own
 * @property {{ scheme: string, domain: string, archive: string, pathPrefix: string, isShared?: boolean }} space
 * @property {string[]} cookies
 * @property {Record<string, ToolbarTexts>} texts
 * @property {boolean} isTruncated
 * @property {CapturingBrowser} [browser]
 * @property {string} [askedAt] - the time of the capture that this one stands in for
 * @property {Record<string, string[]>} [notes] - why it does so, by language
 * @property {PageNotice} [notice]
 * @property {{ name: Record<string, string>, color: string, holder?: string, isFirst: boolean, isLast: boolean, isTrial?: boolean, workedAt?: string }} [toolbar]
 * @property {string} policy
 * @property {{ path: string, hasPlugin: boolean }} flash
 * @property {string | undefined} [language] - the one that the reader has selected in the archive
 * @property {boolean} [isBlank]
 * @property {string} [site] - on the replay host: `COLLECTION/TIME/ORIGIN`
 * @property {string} [referringOrigin] - on the replay host: of the site that led to this page
 */
/** @typedef {import("../../web/ui/texts/texts.generated.ts").Texts["toolbar"]} ToolbarTexts */
/** @typedef {{ label?: string, origin?: string }} Site */

const element = /** @type {ScriptWith<{ page: string }>} */ (document.currentScript);
/** @type {SitePage} */
const page = JSON.parse(element.dataset.page);
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const source = element.textContent;
element.remove();
// A frame with an opaque origin may not read cookies.
if (origin !== "null") page.language ??= /(?:^|; )archivestream-language=([\w-]+)/.exec(document.cookie)?.[1];
const suffix = `.${page.space.domain}`;
const isShared = page.space.isShared === true;
const ownHost = `${page.space.scheme}//${isShared ? page.space.domain : page.own.label + suffix}`;
const OWN = "/.archivestream/";
/** On the replay host, windows have their `SitePage` under this key. */
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const PAGE = Symbol.for("archivestream");
/**
 * On the replay host the archive's page is on top, and its frame stands for the top of the archived page.
 * @param {Window} inner
 * @returns {Window}
 */
const outermostOf = (inner) =>
  inner.frameElement ? outermostOf(/** @type {Window} */ (inner.frameElement.ownerDocument.defaultView)) : inner;
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const outermost = /** @type {Window} */ (isShared ? outermostOf(window) : globalThis.top);
/** @param {string} address */
const parse = (address, base = document.baseURI) => {
  try {
    return new URL(address, base);
  } catch {
    return undefined;
  }
};

const PLAIN = /^[a-z0-9]+(?:(?:\.|-+)[a-z0-9]+)*$/;
/** @param {string} name */
const plainName = (name) =>
  PLAIN.test(name) ? name.replace(/[.-]/g, (sign) => (sign === "." ? "-" : "--")) : undefined;
/** @param {string} written */
const readName = (written) => written.replace(/-+/g, (run) => (run.length === 1 ? "." : "-".repeat(run.length / 2)));
/** @param {string} text */
const hexOf = (text) => Array.from(text, (sign) => sign.charCodeAt(0).toString(16).padStart(2, "0")).join("");
/** @param {string} hex */
const textOf = (hex) => hex.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));

const Lookup = globalThis.XMLHttpRequest;
/** @type {Map<string, Site>} */
const lookedUp = new Map();
/**
 * Asks the archive about a site with a shortened name. Synchronous, because callers replace synchronous browser APIs.
 * @param {string} origin
 */
const lookUpSite = (origin) => {
  if (!lookedUp.has(origin)) {
    try {
      const request = new Lookup();
      request.open("GET", `${ownHost}/.archivestream/site?url=${encodeURIComponent(origin)}`, false);
      request.send();
      lookedUp.set(origin, JSON.parse(request.responseText));
    } catch {
      lookedUp.set(origin, {});
    }
  }
  return /** @type {Site} */ (lookedUp.get(origin));
};

/**
 * The host for a site at the time of this page; `undefined` when it has none.
 * @param {URL} url
 */
const labelOf = ({ origin, protocol, hostname, port }) => {
  if (origin === page.own.origin) return page.own.label;
  const name = plainName(page.collection.replaceAll("_", "."));
  const host = plainName(hostname);
  const isSecure = protocol === "https:";
  const place = `${host === undefined ? "x" : ""}${isSecure ? "s" : "p"}${port || (isSecure ? 443 : 80)}`;
  /** @type {(string | undefined)[]} */
  const parts = [page.timestamp, host ?? hexOf(hostname)];
  if (place !== "s443" || page.collection !== "default") parts.push(place);
  if (page.collection !== "default") parts.push(name);
  const label = parts.join("---");
  return name === undefined || label.length > 63 ? lookUpSite(origin).label : label;
};

/**
 * The original origin of a replay host. Other origins are returned unchanged.
 * @param {string} origin
 */
const recordedOrigin = (origin) => {
  if (isShared) return origin === ownHost ? page.own.origin : origin;
  const host = parse(origin)?.host ?? "";
  if (!host.endsWith(suffix)) return origin;
  const label = host.slice(0, -suffix.length);
  if (label === page.own.label) return page.own.origin;
  const [, written = "", place = "s443"] = label.split(/(?<!-)---(?!-)/);
  const [, isHex, scheme, port] = /^(x?)([ps])(\d+)$/.exec(place) ?? [];
  if (port === undefined) return lookUpSite(origin).origin ?? origin;
  const hostname = isHex ? textOf(written) : readName(written);
  return parse(`${scheme === "p" ? "http" : "https"}://${hostname}:${port}`)?.origin ?? origin;
};

/**
 * Whether the URL leads to the live web.
 * @param {URL} url
 */
const isLive = ({ protocol, host, origin }) =>
  /^https?:$/.test(protocol) &&
  !(isShared ? origin === ownHost : host.endsWith(suffix)) &&
  origin !== page.space.archive;

/** Precedes the original URL where the replay host must be told the site. */
const namedRoot = () => `${ownHost}${OWN}open/${page.collection}/${page.timestamp}/`;
/** Precedes the original URL in links that leave the replay host's frame, or that seem to. */
const linkRoot = () => `${page.space.archive}${page.space.pathPrefix}/${page.collection}/${page.timestamp}mp_/`;

/**
 * The original URL of a replay URL. Other URLs are only made absolute.
 * @param {string} address
 */
const originalAddress = (address) => {
  const url = parse(address);
  if (url === undefined || !/^https?:$/.test(url.protocol)) return url?.href ?? address;
  const root = isShared ? [namedRoot(), linkRoot()].find((start) => url.href.startsWith(start)) : undefined;
  if (root !== undefined) return url.href.slice(root.length);
  return recordedOrigin(url.origin) + url.href.slice(url.href.indexOf("/", url.protocol.length + 2));
};

/**
 * `shownAddress` on the replay host.
 * @param {string} address
 * @param {boolean} isEmbedded
 */
const sharedAddress = (address, isEmbedded) => {
  const url = address === "" ? undefined : parse(address);
  if (url === undefined || url.href.startsWith(ownHost + OWN) || !(isEmbedded || isLive(url))) return address;
  const original = parse(originalAddress(address));
  if (original === undefined || !isLive(original)) return address;
  if (isEmbedded) return namedRoot() + original.href;
  const isOwn = original.origin === page.own.origin;
  return isOwn ? ownHost + original.href.slice(original.origin.length) : linkRoot() + original.href;
};

/**
 * The replay URL for a URL of the live web. Other URLs are returned unchanged.
 * @param {string} address
 * @param {boolean} [isEmbedded] - it is for a frame, or for a request that bypasses the service worker
 */
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const shownAddress = (address, isEmbedded = false) => {
  if (isShared) return sharedAddress(address, isEmbedded);
  const url = parse(address);
  if (url === undefined || !isLive(url)) return address;
  const label = labelOf(url);
  if (label !== undefined) return `${page.space.scheme}//${label}${suffix}${url.pathname}${url.search}${url.hash}`;
  return `${page.space.archive}${page.space.pathPrefix}/${page.collection}/${page.timestamp}${isEmbedded ? "if_" : ""}/${url.href}`;
};
