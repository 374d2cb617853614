// Prints the whole archived page. This script runs in the archive's outer page, which shows the archived page in a frame, and
// browsers print only the visible part of a frame. So the toolbar's button and the keyboard shortcut ask the archived page to
// print itself (`in-page-print.js`). The browser's menu always prints the outer page. For that case, the archived page
// reports its height, and the frame is printed that high. The archived page is untrusted, so its height is used only as a
// number with an upper limit.
(() => {
  const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("archived"));
  /** The widest frame that is printed. Browsers shrink this width to fit A4 and Letter, and Chromium cuts off a wider frame. */
  const MAX_WIDTH_PX = 1024;
  const MAX_HEIGHT_PX = 1_000_000;
  /**
   * The printed frame is higher than the measured page by this factor. The page may grow in print, because its styles for
   * paper and for narrow windows cannot be measured in advance.
   */
  const HEIGHT_RESERVE = 1.15;
  const askForSize = () => frame.contentWindow?.postMessage({ archivestream: "measure", width: MAX_WIDTH_PX }, "*");
  frame.addEventListener("load", askForSize);
  addEventListener("message", ({ source, data }) => {
    if (source !== frame.contentWindow) return;
    if (data?.archivestream === "page") askForSize();
    if (data?.archivestream !== "size" || !Number.isFinite(data.height)) return;
    frame.toggleAttribute("data-printable", data.height > 0);
    const width = Math.min(frame.clientWidth, MAX_WIDTH_PX);
    const height = Math.min(data.height * HEIGHT_RESERVE, MAX_HEIGHT_PX);
    frame.style.setProperty("--print-width", `${width}px`);
    frame.style.setProperty("--print-height", `${Math.ceil(height)}px`);
  });

  const printFrame = () => frame.contentWindow?.postMessage({ archivestream: "print" }, "*");
  addEventListener("click", ({ target }) => {
    if (!(target instanceof HTMLButtonElement) || target.name !== "print") return;
    target.closest("div")?.hidePopover();
    printFrame();
  });
  addEventListener("keydown", (event) => {
    const isShortcut = /^Mac/.test(navigator.platform) ? event.metaKey : event.ctrlKey;
    if (!isShortcut || event.key !== "p" || event.altKey || !frame.hasAttribute("data-printable")) return;
    event.preventDefault();
    printFrame();
  });
})();
