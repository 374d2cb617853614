/**
 * Tells the reader that a page, or something in it, is not quite what was asked for (`notices.ts`). Runs in the browser,
 * in every replay mode.
 */
const NOTICE_STYLE = `
  :host { all: initial !important; position: fixed !important; left: 4px !important; bottom: 4px !important; max-width: calc(100% - 8px) !important; z-index: 2147483647 !important; }
  :host([data-above]) { bottom: auto !important; top: 4px !important; }
  div { display: flex; align-items: start; gap: 0.6em; padding: 0.3em 0.6em; border-radius: 0.4em; background: #1d3b53; color: #fff; font: 12px/1.4 system-ui, sans-serif; }
  span { max-height: 4.2em; overflow: auto; overflow-wrap: anywhere; white-space: pre-line; }
  button { padding: 0 0.4em; border: 0; background: none; color: inherit; font: inherit; cursor: pointer; }
`;
const offeredTags = Object.keys(page.texts);
const [noticeLanguage = "en"] = [page.language ?? [], navigator.readerLanguages ?? navigator.languages]
  .flat()
  .flatMap((tag) => (tag in page.texts ? tag : offeredTags.filter((one) => one.split("-")[0] === tag.split("-")[0])))
  .concat(offeredTags);
const noticeTexts = /** @type {NoticeTexts} */ (page.texts[noticeLanguage]);
/** @type {Set<string>} */
const noticeLines = new Set();
/** @type {HTMLElement | undefined} */
let shownNotice;

const showNotice = () => {
  const { label, hide } = noticeTexts;
  /** @type {(name: string, properties: object) => HTMLElement} */
  const make = (name, properties) => Object.assign(document.createElement(name), properties);
  const host = make("archive-notice", {});
  // The toolbar of a site's own host takes the lower edge of a narrow window.
  host.toggleAttribute("data-above", "space" in page && window === top);
  const box = make("div", { lang: noticeLanguage, role: "status" });
  box.append(
    make("span", { textContent: `${label}: ${[...noticeLines].join("\n")}` }),
    make("button", { textContent: "\u00d7", title: hide, ariaLabel: hide, onclick: () => host.remove() }),
  );
  host.attachShadow({ mode: "open" }).append(make("style", { textContent: NOTICE_STYLE }), box);
  shownNotice?.remove();
  shownNotice = host;
  document.documentElement.append(host);
};
/**
 * Each line is shown once, so a reader who has closed the notice is left alone.
 * @param {string} line
 */
const tellReader = (line) => {
  if (noticeLines.has(line)) return;
  noticeLines.add(line);
  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", showNotice);
  else showNotice();
};

// Frames without a URL have the settings of their page.
if (page.notice !== undefined && location.protocol !== "about:" && !("isBlank" in page)) {
  const { lines, archive = new URL(location.href).origin } = page.notice;
  // Where a browser does not name the parent's origin, the reader is told twice.
  const hasToolbar = ("space" in page && window === top) || location.ancestorOrigins?.[0] === archive;
  if (!hasToolbar) lines[noticeLanguage]?.forEach(tellReader);
}
