/**
 * Gives a page on the replay host its original path, and notes its site wherever the path no longer tells it: for the
 * history, the service worker and the archive's toolbar. Runs in the browser after `in-site-hosts.js`.
 */
page.site = `${page.collection}/${page.timestamp}/${page.own.origin}`;
/**
 * Browsers reuse the window of a blank frame for its first page, which may belong to another site. What these scripts
 * have patched there for the blank frame stays in effect, so it must learn the new site.
 * @type {SitePage | undefined}
 */
const earlierPage = /** @type {Patched} */ (window)[PAGE];
if (earlierPage !== undefined) Object.assign(earlierPage, { isBlank: false }, page);
Object.defineProperty(window, PAGE, { value: page, configurable: true });

const announce = fetch.bind(window, `${ownHost}${OWN}client?site=${encodeURIComponent(page.site)}`);

const VISITS = "archivestream-visits";
const RESUMED = "archivestream-resumed";
const MAX_VISITS = 300;
/** Notes the site of each history entry, for `site-resume.js`. */
const trackVisits = () => {
  /** @type {(change: (visits: Map<string | undefined, { site?: string, scroll?: number[] }>) => void) => void} */
  const update = (change) => {
    try {
      const { area, getItem, setItem } = nativeSession;
      const visits = new Map(JSON.parse(getItem.call(area, VISITS) ?? "[]"));
      change(visits);
      setItem.call(area, VISITS, JSON.stringify([...visits].slice(-MAX_VISITS)));
    } catch {
      // The storage is full. After a reload, the reader is asked to open the page again.
    }
  };
  let key = navigation.currentEntry?.key;
  const site = /** @type {string} */ (page.site);
  update((visits) => {
    const referring = visits.get(navigation.activation?.from?.key)?.site?.split("/").slice(2).join("/");
    page.referringOrigin = referring ?? /** @type {Patched} */ (frameElement && parent)?.[PAGE]?.own.origin;
    visits.delete(key);
    visits.set(key, { site });
  });
  navigation.addEventListener("currententrychange", () => {
    if (key === navigation.currentEntry?.key) return;
    key = navigation.currentEntry?.key;
    update((visits) => visits.set(key, { site }));
  });
  addEventListener("pagehide", () => update((visits) => visits.set(key, { site, scroll: [scrollX, scrollY] })));
};

/**
 * What `site-resume.js` has saved of the history entry that this page replaces.
 * @returns {{ state?: unknown, scroll?: [number, number] }}
 */
const takeResumed = () => {
  const { area, getItem, setItem } = nativeSession;
  const resumed = JSON.parse(getItem.call(area, RESUMED) ?? "{}");
  if (resumed.key !== navigation.currentEntry?.key) return {};
  setItem.call(area, RESUMED, "{}");
  return resumed;
};

const takeOriginalPath = () => {
  const { state = history.state, scroll } = takeResumed();
  const original = originalAddress(location.href);
  history.replaceState(state, "", ownHost + original.slice(original.indexOf("/", "https://".length)));
  if (scroll !== undefined)
    addEventListener("load", () => history.scrollRestoration === "auto" && scrollY === 0 && scrollTo(...scroll));
};

/** The archive's page shows the address under which this one can be cited. */
const reportToArchive = () => {
  const archivePage = parent;
  const firstPath = location.pathname + location.search;
  // The capture may have been made without the query.
  const firstUrl = page.url.replace(/[?#].*/s, "") + location.search;
  const report = () => {
    const isFirst = location.pathname + location.search === firstPath;
    const url = isFirst ? firstUrl + location.hash : originalAddress(location.href);
    archivePage.postMessage(
      { archivestream: "page", collection: page.collection, url, timestamp: page.askedAt ?? page.capturedAt },
      page.space.archive,
    );
  };
  report();
  offerPrinting(archivePage);
  navigation.addEventListener("currententrychange", report);
  Object.defineProperty(window, "parent", { value: window, configurable: true, writable: true });
};

/**
 * The tab's storage, before `in-site-storage.js` divides it.
 * @type {Pick<Storage, "getItem" | "setItem"> & { area: Storage }}
 */
const nativeSession = /** @type {Patched} */ (window)[Symbol.for(VISITS)] ?? {};
// A frame with an opaque origin has neither storage nor a service worker.
if (earlierPage === undefined && origin !== "null") {
  const { getItem, setItem } = Storage.prototype;
  Object.defineProperty(window, Symbol.for(VISITS), {
    value: Object.assign(nativeSession, { area: sessionStorage, getItem, setItem }),
  });
}
if (page.isBlank !== true && location.href.startsWith(namedRoot())) {
  takeOriginalPath();
  trackVisits();
  if (window === outermost && window !== top) reportToArchive();
  addEventListener("pageshow", ({ persisted }) => persisted && announce());
} else if (origin !== "null" && navigator.serviceWorker?.controller) void announce();
