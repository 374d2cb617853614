/**
 * Lets scripts write into blank frames. Every frame of a sandboxed page has an origin of its own, so scripts get a
 * stand-in for its document, and the frame shows a copy of that as its `srcdoc`. Runs in the browser after
 * `in-page-editors.js`.
 */

const realFrameWindow = nativeGetter(HTMLIFrameElement, "contentWindow");
/** @type {WeakMap<Element, Window>} */
const standIns = new WeakMap();
/**
 * Frames that load a copy, and whether the page expects a `load` event for it.
 * @type {WeakMap<EventTarget, boolean>}
 */
const loadingCopies = new WeakMap();

/**
 * Ends the updates of a frame from its stand-in.
 * @type {WeakMap<Element, () => void>}
 */
const detachers = new WeakMap();
const setRealSource = /** @type {PatchedMethod} */ (
  Object.getOwnPropertyDescriptor(HTMLIFrameElement.prototype, "srcdoc")?.set
);

/** @param {HTMLIFrameElement} frame */
const standInDocument = (frame) => {
  const inner = document.implementation.createHTMLDocument();
  const editable = editableDocument(frame, inner);
  if (frame.hasAttribute("srcdoc")) {
    inner.write(`<!doctype html>${frame.srcdoc}`);
    inner.close();
  }
  let copied = "";
  let isClosed = false;
  const copy = () => {
    // A covered frame stays empty, but still loads.
    const markup = editable.update() ? "" : (inner.documentElement?.outerHTML ?? "");
    if (markup === copied && !isClosed && (markup !== "" || frame.srcdoc === "")) return;
    copied = markup;
    // Loading the frame again must not cancel a `load` event that is due.
    loadingCopies.set(frame, isClosed || loadingCopies.get(frame) === true);
    isClosed = false;
    setRealSource.call(frame, markup);
  };
  const observer = new MutationObserver(copy);
  observer.observe(inner, { subtree: true, childList: true, attributes: true, characterData: true });
  detachers.set(frame, () => {
    observer.disconnect();
    editable.remove();
  });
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
    if (event.target === null || !loadingCopies.has(event.target)) return;
    if (loadingCopies.get(event.target) === false) event.stopImmediatePropagation();
    loadingCopies.set(event.target, false);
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
    getSelection: () => own.document.getSelection(),
    focus: () => own.document.body?.focus(),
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
 * @returns {Window | undefined} `undefined` unless the frame is blank, or has a `srcdoc` without scripts
 */
const standInOf = (frame) => {
  if (!frame?.isConnected || !/^(?:$|about:blank|javascript:)/i.test(getAttribute.call(frame, "src") ?? "")) return;
  if (!standIns.has(frame) && !/<script/i.test(frame.srcdoc)) standIns.set(frame, standInWindow(frame));
  return standIns.get(frame);
};
replaceProperty(HTMLIFrameElement, "contentWindow", { get: (real, frame) => standInOf(frame) ?? real });
replaceProperty(HTMLIFrameElement, "contentDocument", { get: (real, frame) => standInOf(frame)?.document ?? real });
// A script loads another page into the frame. The copy in `srcdoc` would take precedence over `src`.
for (const name of ["src", "srcdoc"]) {
  replaceProperty(HTMLIFrameElement, name, {
    set: (value, frame) => {
      detachers.get(frame)?.();
      standIns.delete(frame);
      if (loadingCopies.delete(frame) && name === "src") removeAttribute.call(frame, "srcdoc");
      return value;
    },
  });
}

/** @param {unknown} other - a window */
const frameOf = (other) =>
  Array.from(document.getElementsByTagName("iframe")).find((frame) => realFrameWindow(frame) === other);
