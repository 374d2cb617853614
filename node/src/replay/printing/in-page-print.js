/**
 * Runs in the browser inside an archived page, which the archive shows in a frame. Browsers print only the visible part of a
 * frame. So this script prints the page by itself on request, and reports its height to the surrounding page
 * (`features/read/replay/replay-print.js`), which enlarges the frame for printing. Used on the replay host and in rewritten
 * pages.
 */
/**
 * How often the height of the archived page is measured for printing. It is polled, because no event reports every change of
 * it, and measuring at the start of printing would be too late.
 */
const MEASURE_MS = 1000;

const documentHeight = () => (document.scrollingElement ?? document.documentElement)?.scrollHeight ?? 0;
/**
 * The height that the page needs to show all its content. Usually that is the height of the document. But a web application
 * often just fills the window, and scrolls in an inner element; then the overflow of that element is added.
 * @param {Element[]} central - the elements in the middle of the window, among which the scrolling one is looked for
 */
const contentHeight = (central) => {
  if (documentHeight() > innerHeight) return documentHeight();
  return innerHeight + Math.max(0, ...central.map((box) => box.scrollHeight - box.clientHeight));
};
/**
 * Measures the height that the page would have at the width of the paper. The page is narrowed only during this call, so the
 * reader never sees it. An animation does that, because setting a style would change the attributes of the page's elements.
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
 * Lists the large elements with a set height or minimum height, each with its present value, which must stay the same in
 * print. For printing, the frame is made as high as the whole page, so a banner of `100vh` would grow with it and push the
 * rest out. Call this before printing: a frame that runs in its own browser process has already grown when `beforeprint`
 * fires.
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

/** @param {Window} around - the window of the surrounding page, which shows this page in a frame */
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

  /**
   * The width in pixels at which the surrounding page wants this page measured. It stays 0, and nothing is measured, if
   * another site has framed this page, because only the archive's own page sends that request.
   */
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
