/**
 * A sandbox disables `embed` and `object`, so a PDF file in one is replaced by a frame, which gets a link to the file.
 * Runs in the browser, in rewritten pages and on the replay host.
 */

/** @param {Element} embedded */
const frameDocument = (embedded) => {
  const address = embedded.getAttribute(embedded.localName === "embed" ? "src" : "data") ?? "";
  const isPdf = /pdf$/i.test(embedded.getAttribute("type") ?? "") || /^[^?#]*\.pdf(?:[?#]|$)/i.test(address);
  if (!isPdf || /^(?:data:|blob:|$)/i.test(address)) return;
  const frame = document.createElement("iframe");
  for (const name of ["id", "class", "style", "title", "width", "height"]) {
    const value = embedded.getAttribute(name);
    if (value !== null) frame.setAttribute(name, value);
  }
  frame.src = address;
  embedded.replaceWith(frame);
};
/** @param {ParentNode} root */
const frameDocuments = (root) => root.querySelectorAll("embed,object").forEach(frameDocument);
/** @param {MutationRecord} change */
const frameAddedDocuments = ({ addedNodes }) => {
  for (const node of addedNodes) {
    if (!(node instanceof Element)) continue;
    if (node.matches("embed,object")) frameDocument(node);
    if (node.firstElementChild !== null) frameDocuments(node);
  }
};
addEventListener("DOMContentLoaded", () => {
  // A tab of its own on the replay host has no sandbox.
  if (window === top && "space" in page) return;
  frameDocuments(document);
  const observer = new MutationObserver((changes) => changes.forEach(frameAddedDocuments));
  observer.observe(document, { subtree: true, childList: true });
});
