/**
 * Runs in the browser, before the scripts of an archived page. Loads Ruffle from the archive when the page gets its
 * first Flash movie. Ruffle requests movies and their data with `fetch`, so they are replayed like any other resource.
 */
const element = /** @type {ScriptWith<{ page: string }>} */ (document.currentScript);
/** @type {{ path: string, hasPlugin: boolean }} */
const { path, hasPlugin } = JSON.parse(element.dataset.page);
element.remove();
// In a frame that a script has written, only the origin of the window is known; in a sandbox, only that of the URL.
const folder = (/^https?:/.test(location.origin) ? location.origin : window.origin) + path;
const TYPE = "application/x-shockwave-flash";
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
const SEARCH_MS = 100;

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
  const type = { type: TYPE, suffixes: "swf", description: "Shockwave Flash", enabledPlugin: {} };
  // By this file name Ruffle knows that there is no other player.
  const about = { name: "Shockwave Flash", description: "Shockwave Flash 32.0 r0", filename: "ruffle.js" };
  const plugin = Object.assign(
    listOf([type], () => TYPE),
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

const loadPlayer = () => {
  // A page that brings its own copy of Ruffle keeps it.
  if ("RufflePlayer" in window) return;
  const config = {
    publicPath: folder,
    autoplay: "on",
    splashScreen: false,
    favorFlash: false,
    // Many movies have no sound, and the overlay would take their first click.
    unmuteOverlay: "hidden",
  };
  Object.assign(window, { RufflePlayer: { config } });
  const script = document.createElement("script");
  script.src = `${folder}ruffle.js`;
  document.documentElement.append(script);
};

let isSearchDue = false;
const search = () => {
  isSearchDue = false;
  if (document.querySelector(MOVIES) === null) return;
  observer.disconnect();
  loadPlayer();
};
const later = setTimeout.bind(window);
const observer = new MutationObserver(() => {
  if (!isSearchDue) later(search, SEARCH_MS);
  isSearchDue = true;
});
observer.observe(document, { subtree: true, childList: true });
if (hasPlugin) announcePlugin();
