// Keeps the toolbar above an archived page up to date while the reader follows links. The framed page reports its
// location. It is untrusted: only a collection, a URL and a timestamp are used, and only to request their toolbar from this site.
(() => {
  const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("archived"));
  const { root, place } = /** @type {ScriptWith<{ root: string, place?: string }>} */ (document.currentScript).dataset;
  /** The view of the frame. It stays the same if a page of another archive is shown in it, unlike that of the toolbar. */
  let { collection, incomplete } = /** @type {HTMLElement} */ (document.getElementById("bar")).dataset;
  let shown = location.pathname + location.search;
  let wanted = shown;
  let asking = false;
  /** Asks for this view in place of the site's host, and means nothing to the page. */
  const fragment = () => location.hash.replace(/^#rewritten(?=#|$)/, "");
  let wantedFragment = fragment();
  // Browsers do not send the fragment, so the server cannot have put it into the frame's address.
  if (wantedFragment !== "") {
    // Outside the document, so that the change does not race with the load that has begun.
    const marker = new Text();
    frame.replaceWith(marker);
    frame.src += wantedFragment;
    marker.replaceWith(frame);
  }
  addEventListener("hashchange", () => {
    wantedFragment = fragment();
    frame.contentWindow?.postMessage({ archivestream: "fragment", fragment: wantedFragment }, "*");
  });
  /** The path of a page with a toolbar. A URL with `..` could lead to an archived page that imitates one. */
  const FRAMED = /^[^/]+\/\d{14}\//;
  /** @param {URL} url */
  const isFramed = ({ pathname }) => pathname.startsWith(root) && FRAMED.test(pathname.slice(root.length));

  /** @typedef {{ archivestream?: unknown, collection?: unknown, url?: unknown, timestamp?: unknown }} Report */
  /** @param {Report} told */
  const pathOf = ({ collection: told, url, timestamp }) => {
    if (typeof url !== "string" || !/^https?:\/\//i.test(url)) return undefined;
    if (typeof timestamp !== "string" || !/^\d{14}$/.test(timestamp)) return undefined;
    const escaped = url.replace(/#.*$/, "").replace(/[\s<>"]|\p{Cc}/gu, encodeURIComponent);
    // A link may lead to another collection. A restricted page has no `place`: it could name one that asks other archives.
    const mayMove = place !== undefined && collection !== "memento_peers";
    const hasMoved = mayMove && told !== place && typeof told === "string" && /^[\w-]+$/.test(told);
    return `${root}${hasMoved ? told : collection}/${timestamp}/${escaped}`;
  };

  /** @param {Document} page */
  const show = (page) => {
    const bar = page.getElementById("bar");
    if (bar === null) return;
    // A restricted page has moved the frame there.
    if (bar.dataset["collection"] === "memento_peers") collection = "memento_peers";
    /** @type {HTMLElement} */ (document.getElementById("bar")).replaceWith(bar);
    document.title = page.title;
    history.replaceState(null, "", shown + wantedFragment);
  };

  /** A link in the frame cannot leave its sandbox, which has no login. @param {Document} page - says what is missing */
  const offerSearch = (page) => {
    const link = page.getElementById("site-search");
    if (link !== null) document.getElementById("bar")?.append(link);
  };

  /**
   * A frame leaves its collection without a login, and a public page must not pose as a capture of a restricted one.
   *
   * @param {string} path
   */
  const credentialsFor = (path) => (path.startsWith(`${root}${collection}/`) ? "same-origin" : "omit");

  const follow = async () => {
    if (asking) return;
    asking = true;
    while (wanted !== shown) {
      shown = wanted;
      const headers = { accept: "text/html", "archive-part": "toolbar" };
      const answer = await fetch(shown, { headers, credentials: credentialsFor(shown), cache: "no-store" }).catch(
        () => undefined,
      );
      document.getElementById("site-search")?.remove();
      if (answer === undefined || !isFramed(new URL(answer.url)) || wanted !== shown) continue;
      (answer.ok ? show : offerSearch)(new DOMParser().parseFromString(await answer.text(), "text/html"));
    }
    asking = false;
  };

  /** @param {{ source: unknown, data: Report | null }} message */
  const hear = ({ source, data }) => {
    if (source !== frame.contentWindow || data?.archivestream !== "page") return;
    // The toolbar of the capture's own time would not name the missing archives. `incomplete` keeps the first page's path.
    const path = pathOf(data) ?? wanted;
    if (incomplete === "") incomplete = path;
    if (path !== incomplete) [wanted, incomplete] = [path, undefined];
    wantedFragment = /#.*/s.exec(String(data.url))?.[0] ?? "";
    const isShown = wanted === location.pathname + location.search;
    if (isShown && wantedFragment !== fragment()) history.replaceState(null, "", wanted + wantedFragment);
    void follow();
  };
  addEventListener("message", hear);
})();
