/**
 * Loads Ruffle from the archive when a page or frame gets its first Flash movie. Ruffle requests movies and their data
 * with `fetch`, so they are replayed like any other resource. Runs in the browser after the scripts of the replay mode.
 */
// In a frame that a script has written, only the origin of the window is known; in a sandbox, only that of the URL.
const playerFolder = (/^https?:/.test(location.origin) ? location.origin : window.origin) + page.flash.path;
const FLASH_TYPE = "application/x-shockwave-flash";
const MOVIES = [
  "embed[src][type*=flash i]",
  "embed[src*='.swf' i]",
  "object[data][type*=flash i]",
  "object[data*='.swf' i]",
  "object[type*=flash i] > param[value]",
  "object[classid*=d27cdb6e i] > param[value]",
  "object > param[value*='.swf' i]",
].join();
/** Limits the searches in a page that changes all the time. */
const MOVIE_SEARCH_MS = 100;

/**
 * A list like `navigator.plugins`.
 * @template T
 * @param {T[]} entries
 * @param {(entry: T) => string} nameOf
 */
const listOf = (entries, nameOf) => {
  const members = {
    ...Object.fromEntries(entries.map((entry) => [nameOf(entry), entry])),
    item: (/** @type {number} */ index) => entries[index] ?? null,
    namedItem: (/** @type {string} */ name) => entries.find((entry) => nameOf(entry) === name) ?? null,
    refresh: () => {},
  };
  for (const [name, value] of Object.entries(members)) Object.defineProperty(entries, name, { value });
  return entries;
};

/** Scripts such as SWFObject write a movie only if they find the plug-in. */
const announcePlugin = () => {
  const type = { type: FLASH_TYPE, suffixes: "swf", description: "Shockwave Flash", enabledPlugin: {} };
  // By this file name Ruffle knows that there is no other player.
  const about = { name: "Shockwave Flash", description: "Shockwave Flash 32.0 r0", filename: "ruffle.js" };
  const plugin = Object.assign(
    listOf([type], () => FLASH_TYPE),
    about,
  );
  type.enabledPlugin = plugin;
  const lists = {
    plugins: listOf([...navigator.plugins, plugin], ({ name }) => name),
    mimeTypes: listOf([...navigator.mimeTypes, type], (entry) => entry.type),
  };
  for (const [name, value] of Object.entries(lists))
    Object.defineProperty(navigator, name, { value, configurable: true });
};

/** @returns {Promise<unknown>} */
const loadPlayer = async () => {
  // A page that brings its own copy of Ruffle keeps it.
  if ("RufflePlayer" in window) return;
  const config = {
    publicPath: playerFolder,
    autoplay: "on",
    splashScreen: false,
    favorFlash: false,
    // Many movies have no sound, and the overlay would take their first click.
    unmuteOverlay: "hidden",
  };
  Object.assign(window, { RufflePlayer: { config } });
  const script = document.createElement("script");
  script.src = `${playerFolder}ruffle.js`;
  document.documentElement.append(script);
  return new Promise((resolve) => script.addEventListener("load", resolve));
};

/**
 * Ruffle replaces the movies of a document itself, but does not look into shadow roots.
 * @param {Element} movie - an `embed` or `object` element
 */
const playInShadow = (movie) => {
  const source = /** @type {Patched} */ (window).RufflePlayer?.newest?.();
  /** @param {string} name */
  const read = (name) =>
    movie.getAttribute(name) ?? movie.querySelector(`param[name=${name} i]`)?.getAttribute("value") ?? undefined;
  const url = read("data") ?? read("movie") ?? read("src");
  if (!source || !movie.isConnected || url === undefined) return;
  const player = source.createPlayer();
  for (const name of ["id", "name", "class", "style", "width", "height"])
    if (movie.hasAttribute(name)) player.setAttribute(name, movie.getAttribute(name));
  movie.replaceWith(player);
  const options = {
    parameters: read("flashvars"),
    base: read("base"),
    backgroundColor: read("bgcolor"),
    wmode: read("wmode"),
  };
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const allowScriptAccess = !/^never$/i.test(read("allowscriptaccess") ?? "");
  void player.ruffle().load({ url, allowScriptAccess, ...Object.fromEntries(given) });
};

/** @type {Promise<unknown> | undefined} */
let playerLoaded;
/** @type {Set<Document | ShadowRoot>} */
const changedRoots = new Set();
const searchMovies = () => {
  for (const root of changedRoots) {
    const found = Array.from(root.querySelectorAll(MOVIES), (one) => one.closest("object") ?? one);
    if (found.length === 0) continue;
    playerLoaded ??= loadPlayer();
    if (root !== document) void playerLoaded.then(() => found.forEach(playInShadow));
  }
  changedRoots.clear();
};
const setNativeTimeout = setTimeout.bind(window);
/** @param {Document | ShadowRoot} root */
const watchMovies = (root) => {
  const searchSoon = () => {
    if (changedRoots.size === 0) setNativeTimeout(searchMovies, MOVIE_SEARCH_MS);
    changedRoots.add(root);
  };
  new MutationObserver(searchSoon).observe(root, { subtree: true, childList: true });
  searchSoon();
};
/**
 * The parser attaches the roots of `<template shadowrootmode>` itself.
 * @param {Document | ShadowRoot} outer
 */
const watchParsedRoots = (outer) => {
  for (const { shadowRoot } of outer.querySelectorAll("*")) {
    if (shadowRoot === null) continue;
    watchMovies(shadowRoot);
    watchParsedRoots(shadowRoot);
  }
};

watchMovies(document);
replaceMethod(
  Element.prototype,
  "attachShadow",
  (native) =>
    function (options) {
      const root = native.call(this, options);
      watchMovies(root);
      return root;
    },
);
if (page.flash.hasPlugin) {
  announcePlugin();
  addEventListener("DOMContentLoaded", () => watchParsedRoots(document));
}
