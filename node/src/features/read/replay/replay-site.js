// Shows an archived page on its own host, where its scripts, workers and storage work. Only the browser knows which
// host name it used, since a proxy may have changed the `Host` header. The site's host is below `localhost` for local
// access, and below the configured domain otherwise.
{
  const { site, url, archive, domain, code, language } =
    /** @type {ScriptWith<{ site: string, url: string, archive?: string, domain?: string, code?: string, language?: string }>} */ (
      document.currentScript
    ).dataset;
  const isHere = location.protocol === "http:" && /^(?:localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname);
  const canStay = "serviceWorker" in navigator && "navigation" in window;
  const originOfSite = () => {
    if (isHere) return `http://${site}.localhost${location.port === "" ? "" : `:${location.port}`}`;
    return location.origin === archive ? `https://${site}.${domain}` : undefined;
  };
  const origin = originOfSite();
  const PROBE_MS = 10_000;
  /**
   * Safari may not resolve names below `localhost`, and a configured domain may lack its DNS record or certificate.
   * Unlike `fetch`, an image delays the `load` event of this page.
   * @returns {Promise<boolean>}
   */
  const isReachable = () =>
    new Promise((resolve) => {
      const probe = new Image();
      probe.onload = () => resolve(true);
      probe.onerror = () => resolve(false);
      probe.src = `${origin}/.archivestream/probe.svg`;
      setTimeout(() => resolve(false), PROBE_MS);
    });
  const parsed = new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve));
  const showHere = async () => {
    await parsed;
    const rest = /** @type {HTMLTemplateElement} */ (document.querySelector("template"));
    rest.replaceWith(document.importNode(rest.content, true));
  };
  // The site's host redirects back here if the browser cannot show the page there.
  if (origin !== undefined && canStay && !/^#rewritten(?:#|$)/.test(location.hash)) {
    const { pathname, search } = new URL(url);
    const path = pathname + search;
    const page = code === undefined ? path : `/.archivestream/enter?${new URLSearchParams({ code, path })}`;
    const choice = language && new URLSearchParams({ is: language, page: origin + page });
    const target = choice ? `/.archivestream/language?${choice}` : page;
    void isReachable().then((is) => (is ? location.replace(origin + target + location.hash) : showHere()));
    // Makes the rest of the document inert, so that the page is not loaded here first.
    document.write("<template>");
  }
}
