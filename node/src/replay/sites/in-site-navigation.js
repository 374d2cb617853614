/**
 * Tells the replay host the site of each page that an archived page opens. The page's own scripts see its links and
 * forms unchanged: they get the site's name only when the browser is about to follow them. Runs in the browser after
 * `in-site-frames.js`.
 */
/** @param {string} address */
const namedAddress = (address) => shownAddress(parse(address)?.href ?? address, true);
/**
 * The address in the archive, where a new tab gets a toolbar and a URL that can be cited.
 * @param {string} address
 */
const citableAddress = (address) => {
  const named = namedAddress(address);
  return named.startsWith(namedRoot()) ? linkRoot() + named.slice(namedRoot().length) : address;
};
/**
 * The sandbox keeps pages from navigating the archive's page, so the outermost frame takes its place.
 * @param {string} target
 */
const targetHere = (target) => {
  const isTop = /^_top$/i.test(target) || (/^_parent$/i.test(target) && window === outermost);
  if (!isTop || outermost === top) return target;
  if (window === outermost) return "_self";
  outermost.name ||= "archivestream-top";
  return outermost.name;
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
/**
 * Acts after the page's listeners, unless they cancel the event.
 * @param {Event} event - at the start of its capturing phase
 * @param {() => void} act
 */
const beforeDefault = (event, act) => {
  const done = new AbortController();
  /** @param {Event} seen */
  const check = (seen) => {
    if (seen !== event || !(event.cancelBubble || event.currentTarget === window)) return;
    done.abort();
    if (!event.defaultPrevented) act();
  };
  for (const node of event.composedPath()) node.addEventListener(event.type, check, { signal: done.signal });
  setTimeout(() => done.abort());
};
/** @param {Element} element */
const targetOf = (element) =>
  getAttribute.call(element, "target") ?? document.querySelector("base[target]")?.getAttribute("target") ?? "";

/**
 * @param {Element} link
 * @param {boolean} isForNewTab
 */
const aimLink = (link, isForNewTab) => {
  const address = getAttribute.call(link, "href");
  if (address === null || link.hasAttribute("download")) return;
  const target = targetHere(targetOf(link));
  if (isForNewTab || /^_blank$/i.test(target)) return setBriefly(link, "href", citableAddress(address));
  if (target !== targetOf(link)) setBriefly(link, "target", target);
  if (!/^(?:_self)?$/i.test(target)) setBriefly(link, "href", namedAddress(address));
};
for (const type of /** @type {const} */ (["click", "auxclick", "contextmenu"])) {
  /** @param {MouseEvent} event */
  const aim = (event) => {
    const link = linkOf(event);
    const isForNewTab = type !== "click" || event.ctrlKey || event.metaKey || event.shiftKey;
    if (link !== undefined) beforeDefault(event, () => aimLink(link, isForNewTab));
  };
  addEventListener(type, aim, true);
}
// The events of a link outside the document do not reach the window.
replaceMethod(
  HTMLElement.prototype,
  "click",
  (native) =>
    function () {
      if (!this.isConnected && this.localName === "a") aimLink(this, false);
      native.call(this);
    },
);

/**
 * @param {Element} form
 * @param {Element | null} [submitter]
 */
const aimForm = (form, submitter) => {
  /** @type {(name: string) => [Element, string]} */
  const placeOf = (name) => (submitter?.hasAttribute(`form${name}`) ? [submitter, `form${name}`] : [form, name]);
  const [ofAction, action] = placeOf("action");
  setBriefly(ofAction, action, namedAddress(getAttribute.call(ofAction, action) || location.href));
  const [ofTarget, name] = placeOf("target");
  const target = getAttribute.call(ofTarget, name) ?? targetOf(form);
  if (targetHere(target) !== target) setBriefly(ofTarget, name, targetHere(target));
};
addEventListener(
  "submit",
  (event) => beforeDefault(event, () => aimForm(/** @type {Element} */ (event.target), event.submitter)),
  true,
);
replaceMethod(
  HTMLFormElement.prototype,
  "submit",
  (native) =>
    function () {
      aimForm(this);
      native.call(this);
    },
);

// A window that can talk to its opener stays on the replay host.
replaceMethod(window, "open", (native) => (address = "", target = "_blank", features = "") => {
  const name =
    /\bno(?:opener|referrer)\b/i.test(features) && /^(?:_blank)?$/i.test(target) ? citableAddress : namedAddress;
  return native.call(window, address === "" ? "" : name(String(address)), targetHere(String(target)), features);
});

/**
 * Navigations that the page's router handles itself.
 * @type {WeakSet<Event>}
 */
const intercepted = new WeakSet();
replaceMethod(
  window.NavigateEvent?.prototype,
  "intercept",
  (native) =>
    function (...options) {
      native.apply(this, options);
      intercepted.add(this);
    },
);
/** @param {NavigateEvent} event */
const nameDestination = (event) => {
  const { destination, navigationType } = event;
  const isHandled = event.defaultPrevented || intercepted.has(event) || destination.sameDocument;
  if (isHandled || !event.cancelable || event.formData !== null || !/^(?:push|replace)$/.test(navigationType)) return;
  const [original, fragment] = originalAddress(destination.url).split(/(?=#)(.*)/s);
  const isWithinPage = fragment !== undefined && original === originalAddress(location.href).replace(/#.*/s, "");
  const shown = isWithinPage ? location.href.replace(/#.*/s, "") + fragment : namedAddress(destination.url);
  if (shown === destination.url || event.downloadRequest !== null) return;
  event.preventDefault();
  queueMicrotask(() => location[navigationType === "replace" ? "replace" : "assign"](shown));
};
window.navigation?.addEventListener("navigate", nameDestination);
// Keeps that listener behind those of the page.
replaceMethod(window.navigation, "addEventListener", (native) => (...parts) => {
  native.apply(navigation, parts);
  navigation.removeEventListener("navigate", nameDestination);
  native.call(navigation, "navigate", nameDestination);
});

// Scripts read back the URLs that they have set.
for (const owner of [HTMLIFrameElement, HTMLFrameElement, HTMLMediaElement, HTMLSourceElement, HTMLEmbedElement]) {
  replaceGetter(owner.prototype, "src", (address) => {
    if (!address.startsWith(namedRoot())) return address;
    const original = originalAddress(address);
    return original.startsWith(`${page.own.origin}/`) ? shownAddress(original) : original;
  });
}
