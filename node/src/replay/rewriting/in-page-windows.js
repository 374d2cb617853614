/**
 * What a rewritten script (`in-page-script.js`) gets for this window and for others: their locations, and messages with
 * the original origins. Also opens links in other frames. Runs in the browser after `in-page-frames.js`.
 */

/** The frame around the outermost archived page is not part of it. */
const outermost = () => {
  if (isOutermost) return window;
  const origins = Array.from(location.ancestorOrigins ?? []);
  const isEmbedded = origins.length === 0 || origins.at(-1) !== "null";
  /** @type {Window} */
  let found = window;
  while (found.parent !== found && !(isEmbedded && found.parent === window.top && found !== window))
    found = found.parent;
  return found;
};
if (isOutermost) replaceValue(window, "parent", window);

/**
 * Opens a URL in a named frame. A frame with an opaque origin can navigate only itself and its descendants, so it asks
 * its parent for all other targets.
 * @param {string} target
 * @param {string} address
 */
const openIn = (target, address) => {
  const frames = Array.from(
    /** @type {NodeListOf<HTMLIFrameElement>} */ (document.querySelectorAll("iframe[name],frame[name]")),
  );
  const frame = frames.find(({ name }) => name === target);
  if (frame !== undefined) frame.src = address;
  else if (target === window.name || target === "_self" || (isOutermost && /^_(?:top|parent)$/i.test(target))) {
    place.assign(address);
  } else if (isOutermost) window.open(address, target);
  else outside.postMessage({ archivestream: "open", target: target === "_parent" ? "_self" : target, address }, "*");
};

/**
 * No window has the origin that a script names, so a message goes to any, and carries both original origins.
 * @param {() => Window | null} receiver
 * @returns {PatchedMethod}
 */
const sendTo = (receiver) => (data, target, transfer) => {
  const options = typeof target === "object" && target !== null ? target : { targetOrigin: target, transfer };
  const wanted = options.targetOrigin ?? "/";
  const to = wanted === "*" ? wanted : originalUrl(wanted, shownOrigin)?.origin;
  receiver()?.postMessage({ archivestream: "message", from: shownOrigin, to, data }, "*", options.transfer ?? []);
};
replaceMethod(window, "postMessage", (native) => (data, target, transfer) => {
  native.call(window, data, "*", target?.transfer ?? transfer ?? []);
});
const realData = nativeGetter(MessageEvent, "data");
const realSource = nativeGetter(MessageEvent, "source");
/** @param {Patched} data */
const isWrapped = (data) => data?.archivestream === "message";
replaceProperty(MessageEvent, "data", { get: (data) => (isWrapped(data) ? data.data : data) });
replaceProperty(MessageEvent, "source", { get: (source) => (source && standInOf(frameOf(source))) ?? source });
replaceProperty(MessageEvent, "origin", {
  get: (origin, event) => {
    if (origin !== "null") return origin;
    if (realSource(event) === window) return shownOrigin;
    return isWrapped(realData(event)) ? String(realData(event).from) : origin;
  },
});
addEventListener(
  "message",
  (event) => {
    const data = realData(event);
    const isForOther = isWrapped(data) && data.to !== "*" && data.to !== shownOrigin;
    if (isForOther || ["open", "fragment"].includes(data?.archivestream)) event.stopImmediatePropagation();
    // The reader has changed the fragment in the address bar.
    if (data?.archivestream === "fragment" && realSource(event) === outside)
      location.replace(`${withoutHash(location.href)}#${String(data.fragment).slice(1)}`);
    // A frame of another site may request a page, but not a `javascript:` URL that would run in this one.
    if (data?.archivestream === "open" && /^https?:/i.test(data.address))
      openIn(String(data.target), String(data.address));
  },
  true,
);

/**
 * An object with the members of another, except for some.
 * @param {Patched} real
 * @param {Record<string | symbol, Patched>} replaced
 */
const withMembers = (real, replaced) =>
  new Proxy(replaced, {
    get: (_replaced, name) => (Object.hasOwn(replaced, name) ? replaced : real)[name],
    set: (_replaced, name, value) =>
      name === "location" ? Reflect.set(replaced["location"], "href", value) : Reflect.set(real, name, value),
  });

/** @param {Window} other */
const foreignOwner = (other) => {
  const location = placeFor((address, how) => {
    const href = String(originalUrl(address));
    if (other === outside || other === outermost()) openIn(other === outside ? "_parent" : "_top", href);
    else if (how === "replace") other.location.replace(archived(href, "if"));
    else other.location.href = archived(href, "if");
  });
  return withMembers(other, { location, top: outermost(), postMessage: sendTo(() => other) });
};
/**
 * Browsers hide the prototype of a window with another origin.
 * @param {Patched} value
 */
const isForeignWindow = (value) =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === null && value.window === value;

const windowOwner = withMembers(window, { location: place, top: outermost() });
const documentOwner = withMembers(document, { location: place });
replaceValue(window, "archivedOwner", (/** @type {Patched} */ value) => {
  if (value === window) return windowOwner;
  if (value === document) return documentOwner;
  if (!isForeignWindow(value)) return value;
  if (isOutermost && (value === outside || value === window.top)) return windowOwner;
  return standInOf(frameOf(value)) ?? foreignOwner(value);
});
replaceValue(window, "archivedTop", (/** @type {unknown} */ value) => (value === window.top ? outermost() : value));

const FOREIGN_FRAME = /^(?!_self$|_blank$|$)/i;
/** @param {Element} link */
const targetOf = (link) =>
  link.getAttribute("target") ??
  /** @type {HTMLBaseElement | null} */ (document.querySelector("base[target]"))?.target ??
  "";
/** @param {Event} event */
const linkOf = (event) =>
  /** @type {HTMLAnchorElement[]} */ (event.composedPath()).find(
    ({ localName, href }) => /^(?:a|area)$/.test(localName) && typeof href === "string" && /^https?:/.test(href),
  );
// A router may have changed the URL against which a link is resolved.
addEventListener(
  "click",
  (event) => {
    const link = linkOf(event);
    const address = link && originalValue(link, "href");
    if (!link || typeof address !== "string") return;
    setAttribute.call(link, originalName("href"), address);
    setAttribute.call(link, "href", destination(address));
  },
  true,
);
/** @param {MouseEvent} event */
const openLink = (event) => {
  const link = linkOf(event);
  if (link === undefined || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (!FOREIGN_FRAME.test(targetOf(link))) return;
  event.preventDefault();
  openIn(targetOf(link), link.href);
};
addEventListener("click", openLink);
replaceMethod(window, "open", (native) => (address = "", target = "_blank", ...rest) => {
  if (!/^_(?:top|parent|self)$/i.test(target)) return native.call(window, archived(address, "mp"), target, ...rest);
  openIn(target, String(originalUrl(address)));
  return window;
});
