// Connects the page to its frame on the replay host, and shows the rewritten page if this browser cannot use that host.
(() => {
  const { archive } = /** @type {ScriptWith<{ archive: string }>} */ (document.currentScript).dataset;
  const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("archived"));
  const { origin } = new URL(frame.src);
  const showRewritten = (hash = "") => {
    const holder = /** @type {HTMLElement} */ (document.getElementById("rewritten"));
    const parsed = new DOMParser().parseFromString(holder.textContent, "text/html");
    const rewritten = /** @type {HTMLIFrameElement} */ (parsed.querySelector("iframe"));
    // A frame that is changed outside the document adds no history entry.
    frame.remove();
    frame.className = "";
    frame.allow = "";
    frame.sandbox = rewritten.sandbox.value;
    frame.src = rewritten.getAttribute("src") + hash;
    holder.after(frame);
  };
  const canStay = "serviceWorker" in navigator && "navigation" in window;
  if (!canStay || location.origin !== archive || /^#rewritten(?:#|$)/.test(location.hash)) return showRewritten();

  // The host may lack its DNS record or certificate. Unlike `fetch`, an image delays the `load` event of this page.
  const PROBE_MS = 10_000;
  const probe = new Image();
  const timer = setTimeout(() => probe.dispatchEvent(new Event("error")), PROBE_MS);
  probe.addEventListener("load", () => clearTimeout(timer));
  probe.addEventListener("error", () => showRewritten(location.hash), { once: true });
  probe.src = `${origin}/.archivestream/probe.svg`;
  // The replay host itself leads to the rewritten page if its service worker does not start.
  addEventListener("message", (event) => {
    if (event.source !== frame.contentWindow || event.data?.archivestream !== "page") return;
    clearTimeout(timer);
    frame.classList.toggle("on-host", event.origin === origin);
  });
  // The toolbar offers the tools that only a page on the replay host can open.
  addEventListener("message", ({ origin: sender, data }) => {
    if (sender === origin && data?.archivestream === "tools") frame.dataset["clock"] = String(data.clock);
  });
  addEventListener("click", ({ target }) => {
    if (!(target instanceof HTMLButtonElement) || target.name !== "tool") return;
    frame.contentWindow?.postMessage({ archivestream: "tool", tool: target.value }, origin);
    target.closest("details")?.removeAttribute("open");
    target.closest("div")?.hidePopover();
  });
  // Keys go to the archived page, as on the live site.
  frame.addEventListener("load", () => document.activeElement === document.body && frame.focus());
})();
