// Prints the whole archived page. Browsers print only the visible part of a frame, so the toolbar and the keyboard ask
// the framed page to print itself (`in-page-print.js`). The browser's menu always prints this page, and for that case the
// frame gets the height of its content. The framed page is untrusted: only a bounded number is used.
(() => {
  const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("archived"));
  /** The widest frame that is printed. Browsers shrink this width to fit A4 and Letter, and Chromium cuts off a wider frame. */
  const MAX_WIDTH_PX = 1024;
  const MAX_HEIGHT_PX = 1_000_000;
  /** Extra height, because the page's styles for paper and for narrow windows cannot be measured in advance. */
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
