/**
 * Emulates the original location and history of an archived page, and reports the location to the parent frame. Runs in
 * the browser after `in-page-late.js`.
 */

const outside = window.parent;
/** A link in a frame loads a page just as one in the outermost frame does. Archived pages have no origin. */
const isOutermost = page.isOutermost && (outside === window.top || location.ancestorOrigins?.[0] !== "null");

// The index ignores the order and case of parameters, so the capture's query may not be the one that was asked for.
if (isArchived(location.href)) shown.url = shown.url.replace(/\?.*/s, "") + location.search;
const loadedUrl = shown.url;
const [, loadedOrigin = "", loadedPath = ""] = /^([^/]*\/\/[^/?#]*)([^?#]*)/.exec(loadedUrl) ?? [];
const askedPath = location.pathname.slice(-loadedPath.length);

/** It also ignores the case of the path. The toolbar needs the one that was asked for, to say that it differs. */
const reportedUrl = () => {
  const url = shownUrl();
  const rest = url.slice(loadedOrigin.length + loadedPath.length);
  const isLoaded = url.startsWith(loadedOrigin + loadedPath) && /^(?:[?#]|$)/.test(rest);
  return isLoaded && askedPath.toLowerCase() === loadedPath.toLowerCase() ? loadedOrigin + askedPath + rest : url;
};

/** Reports the page's location to the parent frame. */
const tell = () => {
  if (!isOutermost || outside === window) return;
  const { collection, askedAt: timestamp = page.timestamp } = page;
  outside.postMessage({ archivestream: "page", collection, url: reportedUrl(), timestamp, title: document.title }, "*");
};

/**
 * Where the browser has to go for an address. For a fragment of the shown page, that is within the real one.
 * @param {unknown} address
 */
const destination = (address) => {
  if (SCRIPT_URL.test(String(address))) return archivedCode(String(address));
  const href = originalUrl(address)?.href ?? String(address);
  const isWithin = href.startsWith(`${shown.url}#`);
  return isWithin ? withoutHash(location.href) + href.slice(shown.url.length) : archived(href, "mp");
};

/**
 * Creates what scripts get for a `location`.
 * @param {(address: unknown, how: "assign" | "replace") => void} go
 */
const placeFor = (go) => {
  /** @param {unknown} address */
  const assign = (address) => go(address, "assign");
  const made = {
    __proto__: Location.prototype,
    ancestorOrigins: [],
    assign,
    replace: (/** @type {unknown} */ address) => go(address, "replace"),
    reload: () => (shown.url === loadedUrl ? location.reload() : location.replace(archived(shownUrl(), "mp"))),
    toString: shownUrl,
  };
  for (const part of ["href", ...URL_PARTS.filter((name) => name !== "username" && name !== "password")]) {
    /** @param {string} value */
    const set = (value) => {
      const next = new URL(shownUrl());
      if (part === "hash") location.hash = value;
      else if (part === "href") assign(value);
      else if (Reflect.set(next, part, value)) assign(next);
    };
    const get = () => /** @type {Patched} */ (new URL(shownUrl()))[part];
    Object.defineProperty(made, part, { enumerable: true, get, set });
  }
  return made;
};
const place = placeFor((address, how) => location[how](destination(address)));
for (const owner of [window, Document.prototype])
  Object.defineProperty(owner, "archivedLocation", { get: () => place, set: place.assign, configurable: true });

// A page with an opaque origin may change only the fragment of its real URL. The rest is kept in the state of the entry.
const realState = nativeGetter(History, "state");
const { replaceState } = History.prototype;
/** @param {Patched} state */
const pageState = (state) => (state?.archivedUrl === undefined ? state : state.state);
const markEntry = () => {
  const state = realState(history);
  if (state?.archivedUrl === undefined) replaceState.call(history, { archivedUrl: shown.url, state }, "");
};
for (const name of ["pushState", "replaceState"]) {
  replaceMethod(History.prototype, name, (native) => (state, unused, address) => {
    const href = ((address ?? "") !== "" && originalUrl(address)?.href) || shownUrl();
    const archivedUrl = withoutHash(href);
    if (name === "pushState") markEntry();
    native.call(history, { archivedUrl, state }, unused, withoutHash(location.href) + href.slice(archivedUrl.length));
    shown.url = archivedUrl;
    tell();
  });
}
for (const owner of [History, PopStateEvent]) replaceProperty(owner, "state", { get: pageState });
addEventListener("popstate", () => {
  markEntry();
  shown.url = realState(history).archivedUrl;
  tell();
});
// The reader has come back to an entry that a script created.
shown.url = realState(history)?.archivedUrl ?? loadedUrl;
if (parse(shown.url)?.pathname !== parse(loadedUrl)?.pathname) place.reload();

for (const type of ["hashchange", "DOMContentLoaded", "load"]) addEventListener(type, tell);
if (isOutermost && outside !== window) offerPrinting(outside);

/** @type {SetterChange} */
const shownIfReal = (href) => {
  const real = withoutHash(location.href);
  return withoutHash(href) === real ? shown.url + href.slice(real.length) : recorded(href);
};
for (const name of ["URL", "documentURI"]) replaceProperty(Document, name, { get: shownIfReal });
for (const name of ["oldURL", "newURL"]) replaceProperty(HashChangeEvent, name, { get: shownIfReal });
replaceProperty(Node, "baseURI", { get: shownIfReal });
replaceProperty(Document, "referrer", { get: (href) => (isArchived(href) ? recorded(href) : "") });
const shownOrigin = new URL(page.url).origin;
replaceValue(window, "origin", shownOrigin);
let shownDomain = new URL(page.url).hostname;
Object.defineProperty(Document.prototype, "domain", {
  configurable: true,
  get: () => shownDomain,
  set: (domain) => {
    shownDomain = String(domain);
  },
});
// In an opaque origin, this interface has no entries and sends no events. Without it, routers use `history`.
replaceValue(window, "navigation", undefined);
