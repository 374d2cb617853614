/**
 * The toolbar that shows the capture date, with links to other captures and to missing resources. Nothing in it changes the archive,
 * because archived scripts could trigger any control. Runs in the browser after `in-site-time.js`.
 */
const STYLE = `
  :host { all: initial !important; position: fixed !important; right: 0.75rem !important; bottom: 0.75rem !important; z-index: 2147483647 !important; }
  nav { display: flex; flex-wrap: wrap; gap: 0.5em 0.9em; margin-left: 0.75rem; padding: 0.45em 0.8em; border-radius: 0.5em; background: #1d3b53; color: #fff; font: 13px/1.4 system-ui, sans-serif; box-shadow: 0 1px 5px #0006; }
  span { flex-basis: 100%; max-height: 4.2em; overflow: auto; overflow-wrap: anywhere; }
  a { color: #fff; text-underline-offset: 0.2em; }
  button { margin: -0.45em -0.5em; padding: 0 0.5em; border: 0; background: none; color: inherit; font: inherit; cursor: pointer; }
  @media print { :host { display: none !important; } }
`;
/**
 * The index ignores case and session ids. Compared now, before the page's scripts change its location.
 * @param {URL} url
 */
const spellingOf = ({ pathname, searchParams }) =>
  `${new URLSearchParams(`=${pathname.replace(/\/$/, "")}`)}?${[...searchParams].sort()}`;
const isOtherUrl = spellingOf(parse(page.url) ?? new URL(location.href)) !== spellingOf(new URL(location.href));

const showToolbar = () => {
  const host = document.createElement("archive-toolbar");
  const root = host.attachShadow({ mode: "closed" });
  /**
   * @template {keyof HTMLElementTagNameMap} Name
   * @param {ParentNode} parent
   * @param {Name} name
   * @param {string} text
   */
  const add = (parent, name, text) => {
    const element = document.createElement(name);
    element.textContent = text;
    parent.append(element);
    return element;
  };
  add(root, "style", STYLE);
  const bar = add(root, "nav", "");
  bar.lang =
    navigator.languages.map((tag) => /** @type {string} */ (tag.split("-")[0])).find((code) => code in page.texts) ??
    "en";
  const texts = /** @type {ToolbarTexts} */ (page.texts[bar.lang]);
  bar.setAttribute("aria-label", texts.label);
  const [, day, clock] = /^(\d{8})(\d{6})$/.exec(page.capturedAt) ?? [];
  const captured = `${/** @type {string} */ (day).replace(/(....)(..)(..)/, "$1-$2-$3")} ${/** @type {string} */ (clock).replace(/(..)(..)(..)/, "$1:$2:$3")} UTC`;
  const links = {
    calendar: add(bar, "a", texts.archived.replace("{time}", captured)),
    missing: add(bar, "a", texts.missing),
    clock: add(bar, "a", isAtPresent ? texts.captureClock : texts.presentClock),
  };
  // The archive's page around the frame has the date and the other captures.
  if (window !== top) links.calendar.remove();
  const cited = new URLSearchParams({ collection: page.collection, time: page.capturedAt, url: page.url });
  if (window === top) add(bar, "a", texts.cite).href = `${page.space.archive}${page.space.pathPrefix}/_cite?${cited}`;
  // It may cover controls of the page.
  const close = add(bar, "button", "\u00d7");
  close.title = texts.hide;
  close.setAttribute("aria-label", texts.hide);
  close.addEventListener("click", () => host.remove());
  if (page.archiveName && window === top) add(bar, "span", texts.heldBy.split("{archive}").join(page.archiveName));
  if (isOtherUrl) add(bar, "span", texts.otherUrl.split("{url}").join(page.url));
  if (page.isTruncated && window === top) add(bar, "span", texts.truncated);
  // Single-page applications change their URL while they are open.
  const lead = () => {
    const here = location.pathname + location.search;
    const named = isShared ? `${OWN}open/${page.site}${here}` : here;
    links.calendar.href = `${page.space.archive}${page.space.pathPrefix}/${page.collection}/*/${recordedOrigin(location.origin)}${here}`;
    links.missing.href = `${OWN}missing?page=${encodeURIComponent(named)}`;
    links.clock.href = `${OWN}clock?is=${isAtPresent ? "capture" : "present"}&page=${encodeURIComponent(named)}`;
  };
  lead();
  for (const type of ["pointerover", "focusin"]) bar.addEventListener(type, lead);
  document.documentElement.append(host);
};
// Only the top-level page has a toolbar.
if (window === outermost && page.isBlank !== true) addEventListener("DOMContentLoaded", showToolbar);
