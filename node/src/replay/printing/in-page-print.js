/**
 * Makes a page printable from the archive's page around it (`features/replay/replay-print.js`). Runs in the browser, on
 * the replay host and in rewritten pages.
 */
/**
 * The height is polled, because no event reports every change of it, and measuring at the start of printing would be too
 * late.
 */
const MEASURE_MS = 1000;

const documentHeight = () => (document.scrollingElement ?? document.documentElement)?.scrollHeight ?? 0;
/**
 * Applications fill the window, and scroll in an element that grows with it.
 * @param {Element[]} central - the elements in the middle of the window
 */
const contentHeight = (central) => {
  if (documentHeight() > innerHeight) return documentHeight();
  return innerHeight + Math.max(0, ...central.map((box) => box.scrollHeight - box.clientHeight));
};
/**
 * Narrows the page without showing it. Unlike styles, animations leave the page's elements unchanged.
 * @param {number} width
 * @param {Element[]} central
 */
const heightAtWidth = (width, central) => {
  if (innerWidth <= width) return contentHeight(central);
  // The page keeps its height meanwhile, because a shorter page would lose its scroll position.
  const size = { maxWidth: `${width}px`, minHeight: `${documentHeight()}px` };
  const animation = document.documentElement.animate([size, size], { fill: "both" });
  const height = contentHeight(central);
  animation.cancel();
  return height;
};

/**
 * Notes the elements whose height must stay as it is in print. The printed frame is as high as the page, so a banner of
 * `100vh` would grow with it and push the rest out. The heights are noted in advance, because a frame in its own process
 * has already grown when printing begins.
 */
const heightsToKeep = () => {
  if (documentHeight() <= innerHeight) return [];
  const large = Array.from(document.querySelectorAll("*")).filter((box) => box.clientHeight > innerHeight / 10);
  return large.flatMap((box) => {
    const { height, minHeight } = getComputedStyle(box);
    const isSet = height === `${innerHeight}px` || String(box.computedStyleMap?.().get("height")).endsWith("px");
    if (!isSet && !(Number.parseFloat(minHeight) > 0)) return [];
    return { box, size: isSet ? { height, minHeight } : { minHeight } };
  });
};
/** @param {ReturnType<typeof heightsToKeep>} sizes */
const keepHeights = (sizes) => {
  for (const { box, size } of sizes) {
    const animation = box.animate([size, size], { fill: "both" });
    addEventListener("afterprint", () => animation.cancel(), { once: true });
  }
};

/** @param {Window} around - the window with the frame */
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const offerPrinting = (around) => {
  let isPrintedAlone = false;
  replaceMethod(window, "print", (native) => () => {
    isPrintedAlone = true;
    native.call(window);
  });
  const { print: printAlone } = window;
  /** @type {ReturnType<typeof heightsToKeep>} */
  let sizes = [];
  let frameOnScreen = 0;
  let frameOnPaper = 0;
  addEventListener("beforeprint", () => {
    if (innerHeight !== frameOnScreen) frameOnPaper = innerHeight;
    if (!isPrintedAlone) keepHeights(sizes);
  });
  addEventListener("afterprint", () => {
    isPrintedAlone = false;
  });
  addEventListener("keydown", (event) => {
    const isShortcut = /^Mac/.test(navigator.platform) ? event.metaKey : event.ctrlKey;
    if (!isShortcut || event.key !== "p" || event.altKey || event.defaultPrevented) return;
    event.preventDefault();
    printAlone();
  });

  /** Stays 0 in the frame of another site, which does not ask for the size. */
  let printWidth = 0;
  let measured = "";
  const measure = () => {
    if (printWidth === 0 || document.readyState === "loading" || innerHeight === frameOnPaper) return;
    const central = document.elementsFromPoint(innerWidth / 2, innerHeight / 2);
    const layout = [innerWidth, innerHeight, contentHeight(central)].join();
    if (layout === measured) return;
    measured = layout;
    frameOnScreen = innerHeight;
    sizes = heightsToKeep();
    around.postMessage({ archivestream: "size", height: heightAtWidth(printWidth, central) }, "*");
  };
  setInterval(measure, MEASURE_MS);
  addEventListener("pagehide", () => {
    if (measured !== "") around.postMessage({ archivestream: "size", height: 0 }, "*");
    measured = "";
  });
  /** @param {MessageEvent} event */
  const hear = (event) => {
    const request = event.data?.archivestream;
    if (request !== "print" && request !== "measure") return;
    event.stopImmediatePropagation();
    if (request === "print") return printAlone();
    printWidth = Number(event.data.width);
    measure();
  };
  addEventListener("message", hear, true);
};
