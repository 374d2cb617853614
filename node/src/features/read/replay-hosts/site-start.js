// Starts the service worker of an archived site, and then shows the requested page. No archived page is shown without
// it, since requests could then reach the live web.
(async () => {
  const { archive, url, shared, form } =
    /** @type {ScriptWith<{ archive: string, url: string, shared?: string, form?: string }>} */ (document.currentScript)
      .dataset;
  const LAST_START_KEY = "archivestream-start";
  const RELOAD_LOOP_MS = 5_000;
  // Some private windows have no service workers, and some embedded frames have none that responds.
  const hasJustStarted = () => {
    try {
      const isLately = Date.now() - Number(sessionStorage.getItem(LAST_START_KEY)) < RELOAD_LOOP_MS;
      sessionStorage.setItem(LAST_START_KEY, String(Date.now()));
      return isLately;
    } catch {
      return true;
    }
  };
  /**
   * Resubmits a form that another site sent here.
   * @param {[string, string][]} fields
   */
  const resubmitForm = (fields) => {
    const sent = document.createElement("form");
    sent.method = "post";
    for (const [name, value] of fields) {
      const field = document.createElement("textarea");
      Object.assign(field, { name, value });
      sent.append(field);
    }
    document.documentElement.append(sent);
    HTMLFormElement.prototype.submit.call(sent);
  };
  /** After a real reload, the browser would restore the scroll position of this page, and ignore the fragment. */
  const reload = () => {
    const { href, hash } = location;
    if (hash === "") return location.reload();
    history.replaceState(null, "", "/.archivestream/");
    location.replace(href);
  };
  try {
    if (!("navigation" in window)) throw new Error("scripts could leave for the live web");
    const isStarted = (await navigator.serviceWorker.getRegistration("/")) !== undefined;
    if (isStarted && hasJustStarted()) throw new Error("the service worker does not respond");
    await navigator.serviceWorker.register("/.archivestream/worker.js", { scope: "/" });
    await navigator.serviceWorker.ready;
    if (form === undefined) reload();
    else resubmitForm(JSON.parse(form));
  } catch {
    const isInArchivePage = shared !== undefined && parent === top && frameElement === null;
    const framed = isInArchivePage ? `mp_/${url}${location.hash}` : `if_/${url}${location.hash || "#rewritten"}`;
    location.replace(archive + (window === top ? `/${url}#rewritten${location.hash}` : framed));
  }
})();
