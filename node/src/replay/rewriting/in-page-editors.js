/**
 * Shows the stand-in document of a frame (`in-page-frames.js`) in this page, where a copy will not do: editors need its
 * events and its selection. Its elements move into a shadow root that covers the empty frame. Runs in the browser after
 * `in-page-place.js`.
 */

const COVER_STYLE =
  "all: initial; position: absolute; left: 0; top: 0; display: block; overflow: auto; contain: strict";
const COVER_DEFAULTS = ":where(html) { height: 100% } :where(body) { min-height: calc(100% - 2em); outline: 0 }";
/** Events in a frame do not reach the page around it. */
const CONTAINED_EVENTS =
  `keydown keypress keyup beforeinput input mousedown mouseup click dblclick contextmenu focusin focusout cut copy paste`.split(
    " ",
  );
/** A script that needs more of its parent than messages can only run here. */
const USES_PARENT = /\bparent\.(?!postMessage|location)\w/;

/**
 * Stand-in documents by the shadow root that has their elements.
 * @type {WeakMap<Node, Document>}
 */
const coveredDocuments = new WeakMap();
let hasCovers = false;

/**
 * Keeps an element over a frame.
 * @param {HTMLElement} cover
 * @param {HTMLIFrameElement} frame
 */
const keepOver = (cover, frame) => {
  const { style } = cover;
  const follow = () => {
    if (frame.nextSibling !== cover) frame.after(cover);
    const [wanted, is] = [frame.getBoundingClientRect(), cover.getBoundingClientRect()];
    style.left = `${Number.parseFloat(style.left) + wanted.left + frame.clientLeft - is.left}px`;
    style.top = `${Number.parseFloat(style.top) + wanted.top + frame.clientTop - is.top}px`;
    style.width = `${frame.clientWidth}px`;
    style.height = `${frame.clientHeight}px`;
    if (frame.isConnected) return;
    cover.remove();
    observer.disconnect();
  };
  style.cssText = COVER_STYLE;
  const observer = new ResizeObserver(follow);
  for (let around = /** @type {Element | null} */ (frame); around !== null; around = around.parentElement)
    observer.observe(around);
  follow();
};

/**
 * Lets a document answer for the elements that have moved out of it.
 * @param {Document} inner
 * @param {Patched} root - a shadow root
 */
const answerFromRoot = (inner, root) => {
  const getters = {
    documentElement: () => root.firstElementChild,
    head: () => root.querySelector("head"),
    body: () => root.querySelector("body"),
    activeElement: () => root.activeElement ?? inner.body,
    styleSheets: () => root.styleSheets,
  };
  for (const [name, get] of Object.entries(getters)) Object.defineProperty(inner, name, { get, configurable: true });
  for (const name of ["querySelector", "querySelectorAll", "getElementById", "elementFromPoint", "contains"])
    replaceValue(inner, name, root[name].bind(root));
  for (const name of ["getElementsByTagName", "getElementsByClassName"])
    replaceValue(inner, name, (/** @type {string} */ wanted) => root.firstElementChild[name](wanted));
  replaceValue(inner, "hasFocus", () => root.activeElement !== null);
  coveredDocuments.set(root, inner);
  // Other pages do not pay for this.
  if (!hasCovers)
    replaceProperty(Node, "ownerDocument", { get: (own, node) => coveredDocuments.get(node.getRootNode()) ?? own });
  hasCovers = true;
};

/**
 * Runs the inline scripts of a stand-in document, with its window in place of this one.
 * @param {Document} inner
 */
const runScriptsOf = (inner) => {
  const view = inner.defaultView;
  for (const { type, text } of Array.from(inner.querySelectorAll("script"))) {
    try {
      const code = `(function (window, self, document, parent, frameElement) {${text}\n})`;
      if (SCRIPT_TYPE.test(type)) evaluate(code).call(view, view, view, inner, window, view?.frameElement);
    } catch (error) {
      reportError(error);
    }
  }
  inner.dispatchEvent(new Event("DOMContentLoaded"));
};

/** @param {Document} inner */
const needsCover = (inner) =>
  inner.querySelector("[contenteditable]:not([contenteditable=false i])") !== null ||
  (inner.querySelector("script[src]") === null && Array.from(inner.scripts).some(({ text }) => USES_PARENT.test(text)));

/**
 * Prepares a stand-in document for editing. It covers its frame as soon as a script edits it.
 * @param {HTMLIFrameElement} frame
 * @param {Document} inner
 * @returns {{ update: () => boolean, remove: () => void }} `update` returns whether the frame is covered
 */
const editableDocument = (frame, inner) => {
  const cover = document.createElement("archive-frame");
  /** @type {Patched} */
  const root = cover.attachShadow({ mode: "open" });
  /** Also moves what a script has written since. */
  const show = () => {
    const written = inner.firstElementChild;
    if (written === null) return;
    if (!coveredDocuments.has(root)) {
      answerFromRoot(inner, root);
      const defaults = new CSSStyleSheet();
      defaults.replaceSync(COVER_DEFAULTS);
      root.adoptedStyleSheets = [defaults];
      for (const type of CONTAINED_EVENTS) cover.addEventListener(type, (event) => event.stopPropagation());
      keepOver(cover, frame);
    }
    root.replaceChildren(written);
    if (!frame.hasAttribute("sandbox") || frame.sandbox.contains("allow-scripts")) runScriptsOf(inner);
  };
  for (const name of ["addEventListener", "removeEventListener"]) {
    replaceMethod(inner, name, (native) => (type, ...rest) => {
      native.call(inner, type, ...rest);
      (type === "selectionchange" ? document : root)[name](type, ...rest);
    });
  }
  const commands = "execCommand queryCommandEnabled queryCommandState queryCommandSupported queryCommandValue";
  for (const name of `${commands} createRange getSelection`.split(" ")) {
    replaceMethod(inner, name, () => (...parts) => {
      show();
      // Only in Chromium does a shadow root have a selection of its own.
      return (name in root ? root : /** @type {Patched} */ (document))[name](...parts);
    });
  }
  Object.defineProperty(inner, "designMode", {
    get: () => (inner.body?.contentEditable === "true" ? "on" : "off"),
    set: (mode) => {
      if (/^on$/i.test(mode)) show();
      inner.body?.setAttribute("contenteditable", String(/^on$/i.test(mode)));
    },
  });
  const update = () => {
    if (coveredDocuments.has(root) || needsCover(inner)) show();
    return coveredDocuments.has(root);
  };
  return { update, remove: () => cover.remove() };
};
