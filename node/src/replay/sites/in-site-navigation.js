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
 * @param {string} name
 * @param {Window} start
 * @returns {Window | undefined}
 */
const findFrame = (name, start) => {
  if (isForeign(start)) return undefined;
  if (start.name === name) return start;
  const inner = Array.from({ length: start.length }, (_, at) => findFrame(name, /** @type {Window} */ (start[at])));
  return inner.find((found) => found !== undefined);
};
/**
 * The frame that a target names. The sandbox lets a page navigate only itself and the frames within it, so links and
 * forms for a frame are followed in that frame's own document.
 * @param {string} target
 */
const frameNamed = (target) => {
  if (/^(?:_self|_blank)?$/i.test(target)) return undefined;
  if (/^_top$/i.test(target)) return outermost;
  if (/^_parent$/i.test(target)) return frameElement?.ownerDocument.defaultView ?? window;
  return findFrame(target, window) ?? findFrame(target, outermost);
};
const clickNatively = HTMLElement.prototype.click;
/**
 * @param {Window} frame
 * @param {string} address
 */
const openIn = (frame, address) => {
  const link = frame.document.createElementNS("http://www.w3.org/1999/xhtml", "a");
  setAttribute.call(link, "href", namedAddress(address));
  setAttribute.call(link, "target", "_self");
  clickNatively.call(link);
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
 * @returns {boolean} whether the browser still has to follow the link
 */
const aimLink = (link, isForNewTab) => {
  const address = getAttribute.call(link, "href");
  if (address === null || link.hasAttribute("download")) return true;
  const target = isForNewTab ? "_blank" : targetOf(link);
  const frame = frameNamed(target);
  if (frame !== undefined) openIn(frame, address);
  else if (/^_blank$/i.test(target)) setBriefly(link, "href", citableAddress(address));
  else if (!/^(?:_self)?$/i.test(target)) setBriefly(link, "href", namedAddress(address));
  return frame === undefined;
};
for (const type of /** @type {const} */ (["click", "auxclick", "contextmenu"])) {
  /** @param {MouseEvent} event */
  const aim = (event) => {
    const link = linkOf(event);
    const isForNewTab = type !== "click" || event.ctrlKey || event.metaKey || event.shiftKey;
    if (link !== undefined) beforeDefault(event, () => aimLink(link, isForNewTab) || event.preventDefault());
  };
  addEventListener(type, aim, true);
}
// The events of a link outside the document do not reach the window.
replaceMethod(
  HTMLElement.prototype,
  "click",
  (native) =>
    function () {
      if (this.isConnected || this.localName !== "a" || aimLink(this, false)) native.call(this);
    },
);

const submitNatively = HTMLFormElement.prototype.submit;
/**
 * @param {Window} frame
 * @param {Record<string, string>} attributes
 * @param {FormData} fields
 */
const submitIn = ({ document: other }, attributes, fields) => {
  const copy = other.createElement("form");
  for (const [name, value] of Object.entries(attributes)) setAttribute.call(copy, name, value);
  for (const [name, value] of fields) {
    const text = typeof value === "string" ? value : value.name;
    Element.prototype.append.call(
      copy,
      Object.assign(other.createElement("input"), { type: "hidden", name, value: text }),
    );
  }
  other.documentElement.append(copy);
  submitNatively.call(copy);
};
/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} [submitter]
 * @returns {boolean} whether the browser still has to submit the form
 */
const aimForm = (form, submitter) => {
  /** @type {(name: string) => [Element, string]} */
  const placeOf = (name) => (submitter?.hasAttribute(`form${name}`) ? [submitter, `form${name}`] : [form, name]);
  /** @param {string} name */
  const read = (name) => getAttribute.call(...placeOf(name)) ?? "";
  if (/^dialog$/i.test(read("method"))) return true;
  const action = namedAddress(read("action") || location.href);
  const frame = frameNamed(read("target") || targetOf(form));
  if (frame === undefined) setBriefly(...placeOf("action"), action);
  else {
    const how = { method: read("method"), enctype: read("enctype"), "accept-charset": document.characterSet };
    submitIn(frame, { ...how, action, target: "_self" }, new FormData(form, submitter));
  }
  return frame === undefined;
};
addEventListener(
  "submit",
  (event) =>
    beforeDefault(
      event,
      () => aimForm(/** @type {HTMLFormElement} */ (event.target), event.submitter) || event.preventDefault(),
    ),
  true,
);
replaceMethod(
  HTMLFormElement.prototype,
  "submit",
  (native) =>
    function () {
      if (aimForm(this)) native.call(this);
    },
);

// A window that can talk to its opener stays on the replay host.
replaceMethod(window, "open", (native) => (address = "", target = "_blank", features = "") => {
  const frame = address === "" ? undefined : frameNamed(String(target));
  if (frame !== undefined) {
    openIn(frame, String(address));
    return frame;
  }
  const isDetached = /\bno(?:opener|referrer)\b/i.test(features) && /^(?:_blank)?$/i.test(target);
  const name = isDetached ? citableAddress : namedAddress;
  return native.call(window, address === "" ? "" : name(String(address)), target, features);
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
  replaceProperty(owner, "src", {
    get: (address) => {
      if (!address.startsWith(namedRoot())) return address;
      const original = originalAddress(address);
      return original.startsWith(`${page.own.origin}/`) ? shownAddress(original) : original;
    },
  });
}
