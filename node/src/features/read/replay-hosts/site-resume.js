// Pages on the replay host have their original paths, which name no site. After a reload or a step in the history, this
// script finds the site that `in-site-entry.js` noted for the history entry, and opens the page under its full name.
(() => {
  const OPEN = "/.archivestream/open/";
  /** @typedef {{ site: string, scroll?: number[] }} Visit */
  /** @returns {Visit | undefined} */
  const findVisit = () => {
    /** @type {Map<string | undefined, Visit>} */
    const visits = new Map(JSON.parse(sessionStorage.getItem("archivestream-visits") ?? "[]"));
    const { from, navigationType = "" } = navigation.activation ?? {};
    if (/^(?:reload|traverse)$/.test(navigationType)) return visits.get(navigation.currentEntry?.key);
    // A document without scripts, such as an SVG image with links, keeps its full name.
    const named = /\/\.archivestream\/open\/([^/]+\/\d{14}\/https?:\/\/[^/]+)/.exec(from?.url ?? "")?.[1];
    const creator = /** @type {Patched} */ (frameElement === null ? opener : parent);
    const site = named ?? visits.get(from?.key)?.site ?? creator?.[Symbol.for("archivestream")]?.site;
    return site === undefined ? undefined : { site };
  };
  try {
    const visit = findVisit();
    if (visit === undefined || location.pathname.startsWith(OPEN)) throw new Error("the site is unknown");
    const resumed = { key: navigation.currentEntry?.key, state: history.state, scroll: visit.scroll };
    sessionStorage.setItem("archivestream-resumed", JSON.stringify(resumed));
    location.replace(OPEN + visit.site + location.href.slice(location.origin.length));
  } catch {
    document.querySelector("p")?.removeAttribute("hidden");
  }
})();
