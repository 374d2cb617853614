// Passes the fragment of this page's address on to its links to captures and calendars. Browsers do not send it to the server.
(() => {
  const OF_SAME_PAGE = /\/(?:\d{14}(?:id_)?|\d*\*)\/.*[^*]$|\/_compare\/step$/;
  /** `#rewritten` chooses a replay mode. The others are the targets of this page's own links. */
  const OWN = /^#rewritten(?=#|$)|^#(?:list|main)$/;
  /** @param {Event} event */
  const passOn = ({ target }) => {
    const link = target instanceof Element ? target.closest("a") : null;
    if (link === null || link.getAttribute("href")?.startsWith("#") || !OF_SAME_PAGE.test(link.pathname)) return;
    link.dataset["hash"] ??= link.hash;
    link.hash = location.hash.replace(OWN, "") || link.dataset["hash"];
  };
  // Browsers open links in many ways. All begin with one of these events.
  for (const type of ["pointerover", "focusin", "click"]) addEventListener(type, passOn);
})();
