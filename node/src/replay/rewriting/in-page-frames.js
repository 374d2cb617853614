/**
 * Lets scripts write into blank frames. Every frame of a sandboxed page has an origin of its own, so scripts get a
 * stand-in for its document, and the frame shows a copy of that as its `srcdoc`. Runs in the browser after
 * `in-page-place.js`.
 */

const realFrameWindow = nativeGetter(HTMLIFrameElement, "contentWindow");
/** @type {WeakMap<Element, Window>} */
const standIns = new WeakMap();
/**
 * Frames that load a copy, and whether the page expects a `load` event for it.
 * @type {WeakMap<EventTarget, boolean>}
 */
const loadingCopies = new WeakMap();

/** @param {HTMLIFrameElement} frame */
const standInDocument = (frame) => {
  const inner = document.implementation.createHTMLDocument();
  let copied = "";
  let isClosed = false;
  const copy = () => {
    const markup = inner.documentElement?.outerHTML ?? "";
    if (markup === copied) return;
    copied = markup;
    loadingCopies.set(frame, isClosed);
    isClosed = false;
    frame.srcdoc = markup;
  };
  new MutationObserver(copy).observe(inner, { subtree: true, childList: true, attributes: true, characterData: true });
  replaceMethod(inner, "close", (native) => () => {
    isClosed = true;
    native.call(inner);
  });
  return inner;
};
// A script that fills a frame when it has loaded would do so without end.
document.addEventListener(
  "load",
  (event) => {
    if (event.target !== null && loadingCopies.get(event.target) === false) event.stopImmediatePropagation();
  },
  true,
);

/**
 * Its other members are those of this window: scripts also create blank frames to get the browser's own functions.
 * @param {HTMLIFrameElement} frame
 * @returns {Window}
 */
const standInWindow = (frame) => {
  /** @param {unknown} address */
  const go = (address) => {
    frame.src = String(address);
  };
  /** @type {Patched} */
  const own = {
    document: standInDocument(frame),
    location: placeFor(go),
    frameElement: frame,
    parent: window,
    postMessage: sendTo(() => realFrameWindow(frame)),
    addEventListener: frame.addEventListener.bind(frame),
    removeEventListener: frame.removeEventListener.bind(frame),
  };
  const made = new Proxy(own, {
    get: (_own, name) => {
      const value = name in own ? own[name] : Reflect.get(window, name);
      return typeof value === "function" && /^[a-z]/.test(String(name)) ? value.bind(window) : value;
    },
    set: (_own, name, value) =>
      Reflect.set(name === "location" ? own.location : own, name === "location" ? "href" : name, value),
  });
  own.window = own.self = made;
  replaceValue(own.document, "defaultView", made);
  return made;
};

/**
 * @param {HTMLIFrameElement | undefined} frame
 * @returns {Window | undefined} `undefined` unless the frame is blank
 */
const standInOf = (frame) => {
  if (!frame?.isConnected || !/^(?:$|about:blank|javascript:)/i.test(getAttribute.call(frame, "src") ?? "")) return;
  if (!standIns.has(frame) && !frame.hasAttribute("srcdoc")) standIns.set(frame, standInWindow(frame));
  return standIns.get(frame);
};
replaceProperty(HTMLIFrameElement, "contentWindow", { get: (real, frame) => standInOf(frame) ?? real });
replaceProperty(HTMLIFrameElement, "contentDocument", { get: (real, frame) => standInOf(frame)?.document ?? real });
// `srcdoc` would take precedence over the page that a script loads into the frame later.
replaceProperty(HTMLIFrameElement, "src", {
  set: (address, frame) => {
    loadingCopies.delete(frame);
    if (standIns.delete(frame)) removeAttribute.call(frame, "srcdoc");
    return address;
  },
});

/** @param {unknown} other - a window */
const frameOf = (other) =>
  Array.from(document.getElementsByTagName("iframe")).find((frame) => realFrameWindow(frame) === other);
