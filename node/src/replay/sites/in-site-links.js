/**
 * Keeps links, forms and windows of an archived page within the archive. Those in the page's source were rewritten on
 * the server. The service worker handles everything else that a page loads. Runs in the browser after
 * `in-site-hosts.js`.
 */

/**
 * Rewrites the URL in an attribute to point into the archive.
 * @param {Element} element
 * @param {string} name
 */
const rewriteAttribute = (element, name) => {
  const address = getAttribute.call(element, name);
  const shown = address === null ? null : shownAddress(address);
  if (shown !== address) setAttribute.call(element, name, /** @type {string} */ (shown));
};

/**
 * Changes an attribute until the browser has acted on it.
 * @param {Element} element
 * @param {string} name
 * @param {string} value
 */
const setBriefly = (element, name, value) => {
  const before = getAttribute.call(element, name);
  if (before === value) return;
  setAttribute.call(element, name, value);
  setTimeout(() => {
    if (getAttribute.call(element, name) !== value) return;
    if (before === null) element.removeAttribute(name);
    else setAttribute.call(element, name, before);
  });
};

/** @param {Event} event */
const linkOf = (event) =>
  /** @type {HTMLAnchorElement[]} */ (event.composedPath()).find(
    ({ localName }) => localName === "a" || localName === "area",
  );

// Browsers open links in many ways: by a click, with a key held, in a menu, by dragging. All begin with one of these events.
/** @param {Event} event */
const rewriteLink = (event) => {
  const link = linkOf(event);
  if (link === undefined) return;
  rewriteAttribute(link, "href");
  link.removeAttribute("ping");
};
for (const type of ["pointerover", "focusin", "click", "auxclick", "contextmenu"])
  addEventListener(type, rewriteLink, true);

// The code for embedding a post is a quotation with a class, from whose link a script reads what to show.
replaceProperty(HTMLAnchorElement, "href", {
  get: (address, link) =>
    address === "" || address.startsWith(`${ownHost}/`) || link.closest("blockquote[class]") === null
      ? address
      : originalAddress(address),
});

// Downloads bypass the service worker, so the file is fetched and saved as a blob.
/** @param {string | null} disposition */
const nameIn = (disposition) => {
  const [, escaped] = /filename\*=utf-8'[^']*'([^";]+)/i.exec(disposition ?? "") ?? [];
  const [, plain] = /filename="?([^";]+)/i.exec(disposition ?? "") ?? [];
  try {
    // Each character of a header is one byte, usually of UTF-8.
    return decodeURIComponent(escaped ?? escape(plain ?? ""));
  } catch {
    return plain;
  }
};
/**
 * @param {string} address
 * @param {string} name
 */
const save = async (address, name) => {
  const answer = await fetch(address);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await answer.blob());
  link.download =
    name ||
    nameIn(answer.headers.get("content-disposition")) ||
    /** @type {string} */ (
      address
        .replace(/[?#].*/s, "")
        .split("/")
        .pop()
    );
  link.click();
};
addEventListener("click", (event) => {
  const link = linkOf(event);
  if (event.defaultPrevented || !link?.hasAttribute("download") || parse(link.href)?.origin !== location.origin) return;
  event.preventDefault();
  void save(link.href, link.download);
});

/**
 * @param {Element} form
 * @param {Element | null} [submitter]
 */
const rewriteForm = (form, submitter) => {
  rewriteAttribute(form, "action");
  if (submitter) rewriteAttribute(submitter, "formaction");
};
addEventListener(
  "submit",
  ({ target, submitter }) => rewriteForm(/** @type {HTMLFormElement} */ (target), submitter),
  true,
);
replaceMethod(
  HTMLFormElement.prototype,
  "submit",
  (native) =>
    function () {
      rewriteForm(this);
      native.call(this);
    },
);

replaceMethod(window, "open", (native) => (address = "", ...rest) => {
  const opened = native.call(window, shownAddress(String(address)), ...rest);
  if (/^(?:about:blank)?$/i.test(address)) guard(opened);
  return opened;
});
for (const name of ["pushState", "replaceState"]) {
  replaceMethod(
    History.prototype,
    name,
    (native) =>
      function (state, unused, address) {
        native.call(
          this,
          state,
          unused,
          address === undefined || address === null ? address : shownAddress(String(address)),
        );
      },
  );
}

/**
 * Passes the reader's language on to the host of another site, which has its own cookies.
 * @param {string} address
 */
const withLanguage = (address) => {
  const url = page.language === undefined || isShared || window !== top ? undefined : parse(address);
  if (!url?.host.endsWith(suffix) || url.origin === ownHost || url.pathname.startsWith(OWN)) return address;
  return `${url.origin}${OWN}language?is=${page.language}&page=${encodeURIComponent(url.href)}${url.hash}`;
};
// A link to a new tab causes no `navigate` event. The page's own listeners have seen it by now.
for (const type of ["click", "auxclick"]) {
  addEventListener(type, (event) => {
    const link = linkOf(event);
    const address = link && getAttribute.call(link, "href");
    if (link && address) setBriefly(link, "href", withLanguage(address));
  });
}

// Catches `location = …` and any other navigation.
window.navigation?.addEventListener("navigate", (event) => {
  const { url } = event.destination;
  const shown = event.formData === null ? withLanguage(shownAddress(url)) : shownAddress(url);
  if (shown === url || !event.cancelable) return;
  event.preventDefault();
  const move = event.navigationType === "replace" ? "replace" : "assign";
  queueMicrotask(() => location[move](shown));
});
