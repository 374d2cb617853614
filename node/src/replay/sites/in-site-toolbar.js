/**
 * The toolbar that names the archive, the original address and the capture date, with links to other captures and to the
 * archive's tools. Nothing in it changes the archive, because archived scripts could trigger any control. Runs in the
 * browser after `in-site-time.js`.
 */
const STYLE = `
  :host { all: initial !important; position: fixed !important; right: 8px !important; bottom: 8px !important; max-width: calc(100% - 16px) !important; z-index: 2147483647 !important; }
  * { box-sizing: border-box; }
  nav { max-width: 752px; overflow: hidden; border: 1px solid #8888; border-radius: 10px; color-scheme: light dark; background: light-dark(#fff, #1d2125); color: light-dark(#1d2125, #e7e6e2); font: 14px/20px system-ui, sans-serif; box-shadow: 0 2px 12px #0005; }
  div { display: flex; flex-wrap: wrap; align-items: center; }
  a, button { padding: 8px 10px; border: 0; background: none; color: inherit; font: inherit; text-decoration: none; white-space: nowrap; }
  a[href]:hover, button:hover { background: #8883; cursor: pointer; }
  a:not([href]) { opacity: 0.4; }
  :focus-visible { outline: 2px solid currentColor; outline-offset: -3px; }
  .head { flex-wrap: nowrap; background: var(--color); color: #fff; }
  .head > * { padding-block: 6px; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
  .name { max-width: 45%; font-weight: 650; }
  .address { flex: 1; width: 0; user-select: all; }
  .date { padding: 2px; font-weight: 600; line-height: 16px; }
  .archived { display: block; font-size: 13px; }
  .step { width: 36px; padding-inline: 0; font-size: 22px; text-align: center; }
  .toggle { margin-left: auto; }
  .menu { display: none; border-top: 1px solid #8884; }
  .open .menu { display: flex; }
  p { max-height: 66px; margin: 0; padding: 4px 10px; overflow: auto; overflow-wrap: anywhere; border-top: 1px solid #8884; font-size: 13px; }
  p a { padding: 0; text-decoration: underline; white-space: normal; }
  .framed { display: flex; align-items: center; }
  .framed p { border: 0; }
  .menu .wide { display: none; }
  .narrow .wide, .narrow .clock { display: none; }
  .narrow .menu .wide { display: block; }
  .narrow { width: 100vw; max-width: 100%; }
  @media print { :host { display: none !important; } }
`;
const NARROW_PX = 769;
const toolbarPath = () => location.pathname + location.search;
/**
 * The index ignores case and session ids. Compared now, before the page's scripts change its location.
 * @param {URL} url
 */
const spellingOf = ({ pathname, searchParams }) =>
  `${new URLSearchParams(`=${pathname.replace(/\/$/, "")}`)}?${[...searchParams].sort()}`;
const isOtherUrl = spellingOf(parse(page.url) ?? new URL(location.href)) !== spellingOf(new URL(location.href));
const loadedPathname = location.pathname;
/** Pages have variables of these names. */
const { navigation: browserNavigation, screen: browserScreen } = window;

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {ParentNode} parent
 * @param {Name} name
 * @param {Partial<HTMLElementTagNameMap[Name]>} properties
 */
const addPart = (parent, name, properties) => {
  const part = Object.assign(document.createElement(name), properties);
  parent.append(part);
  return part;
};
/**
 * A control that shows a sign.
 * @param {string} textContent
 * @param {string} name
 */
const signed = (textContent, name) => ({ textContent, title: name, ariaLabel: name });

/** Where the links lead. Single-page applications change their URL while they are open. */
const toolbarTargets = () => {
  const { collection, capturedAt: time, toolbar } = page;
  const archive = page.space.archive + page.space.pathPrefix;
  const isLoaded = location.pathname === loadedPathname;
  const url = isLoaded ? page.url : recordedOrigin(location.origin) + toolbarPath();
  /** @type {(path: string, query?: Record<string, string>) => string} */
  const tool = (path, query) => `${archive}${path}?${new URLSearchParams({ collection, url, ...query })}`;
  // The capture that this one stands in for would lead back here.
  const [first = time, last = time] = [time, page.askedAt ?? time].sort();
  /** @type {(to: string, isEnd: boolean | undefined) => string | undefined} */
  const step = (to, isEnd) =>
    isLoaded && isEnd
      ? undefined
      : tool("/_compare/step", { time: to === "previous" ? first : last, to }) + location.hash;
  const named = encodeURIComponent(isShared ? `${OWN}open/${page.site}${toolbarPath()}` : toolbarPath());
  return {
    url,
    home: `${archive}/`,
    previous: step("previous", toolbar?.isFirst),
    calendar: `${archive}/${collection}/*/${url}${location.hash}`,
    next: step("next", toolbar?.isLast),
    change: step("change", toolbar?.isLast),
    working: toolbar?.workedAt && `${archive}/${collection}/${toolbar.workedAt}/${page.url}${location.hash}`,
    compare: tool("/_compare", isLoaded ? { after: time } : {}),
    cite: tool("/_cite", { time, url: page.url }),
    about: tool("/_about", { time, url: page.url }),
    watch: tool("/_watch"),
    missing: `${OWN}missing?page=${named}`,
    clock: `${OWN}clock?is=${isAtPresent ? "capture" : "present"}&page=${named}${location.hash}`,
  };
};
/** @typedef {(parent: ParentNode, target: keyof ReturnType<typeof toolbarTargets>, properties: Partial<HTMLAnchorElement>) => HTMLAnchorElement} AddLink */

/**
 * @param {ParentNode} row
 * @param {AddLink} link
 * @param {string} lang
 */
const addCaptureLinks = (row, link, lang) => {
  const texts = /** @type {ToolbarTexts} */ (page.texts[lang]);
  const exact = page.capturedAt.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z");
  const moment = Date.parse(exact);
  const days = new Intl.DateTimeFormat(lang === "en" ? "en-GB" : lang, {
    dateStyle: "medium",
    calendar: "gregory",
    timeZone: "UTC",
  });
  const day = Number.isNaN(moment) ? exact.slice(0, 10) : days.format(moment);
  link(row, "previous", { className: "step", ...signed("\u2039", texts.previous) });
  const date = link(row, "calendar", { className: "date", title: texts.allCaptures });
  addPart(date, "span", { className: "archived", textContent: `${texts.archived} ` });
  date.append(day);
  addPart(date, "span", { className: "clock", textContent: `, ${exact.slice(11, 19)} UTC` });
  link(row, "next", { className: "step", ...signed("\u203a", texts.next) });
  link(row, "change", { textContent: texts.change });
};

/** @param {ToolbarTexts} texts */
const toolbarNotes = (texts) => {
  const holder = page.toolbar?.holder;
  return [
    holder && window === top && texts.heldBy.split("{archive}").join(holder),
    page.toolbar?.isTrial && window === top && texts.trial,
    isOtherUrl && texts.otherUrl.split("{url}").join(page.url),
    page.isTruncated && window === top && texts.truncated,
    ...((window === top && page.notes?.[noticeLanguage]) || []),
  ].filter((note) => typeof note === "string");
};

/**
 * Phones shrink a page that was made for large screens. The toolbar keeps its size.
 * @param {HTMLElement} bar
 */
const fitToolbar = (bar) => {
  const pagePx = document.documentElement.clientWidth;
  const isShrunk = matchMedia("(pointer: coarse)").matches && pagePx > browserScreen.width;
  const zoom = isShrunk ? pagePx / browserScreen.width : 1;
  bar.style.zoom = String(zoom);
  bar.classList.toggle("narrow", pagePx / zoom < NARROW_PX);
};

/** @typedef {[HTMLAnchorElement, Parameters<AddLink>[1]][]} ToolbarLinks */

/** @type {(links: ToolbarLinks, targets: ReturnType<typeof toolbarTargets>) => void} */
const pointLinks = (links, targets) => {
  for (const [anchor, target] of links) {
    const href = targets[target];
    anchor.ariaHidden = href === undefined ? "true" : null;
    if (href === undefined) anchor.removeAttribute("href");
    else anchor.href = href;
  }
};

const newToolbar = () => {
  const host = document.createElement("archive-toolbar");
  const root = host.attachShadow({ mode: "closed" });
  const lang = noticeLanguage;
  const texts = /** @type {ToolbarTexts} */ (page.texts[lang]);
  addPart(root, "style", { textContent: STYLE });
  keepClear(host, addPart(root, "style", {}));
  const bar = addPart(root, "nav", { lang, ariaLabel: texts.label });
  // Controls in a frame or a canvas cannot be found, so it may cover them.
  const closing = { ...signed("\u00d7", texts.hide), onclick: () => host.remove() };
  return { host, bar, lang, texts, closing };
};

/** On the replay host, the archive's page around the frame has the toolbar. It asks for the tools of this host. */
const joinOuterToolbar = () => {
  /** @param {"capture" | "present"} [clock] - absent: the page is being left */
  const report = (clock) => top?.postMessage({ archivestream: "tools", clock }, page.space.archive);
  const offer = () => report(isAtPresent ? "present" : "capture");
  offer();
  addEventListener("pageshow", offer);
  addEventListener("pagehide", () => report());
  addEventListener(
    "message",
    (event) => {
      if (event.data?.archivestream !== "tool" || event.origin !== page.space.archive) return;
      event.stopImmediatePropagation();
      location.assign(toolbarTargets()[event.data.tool === "clock" ? "clock" : "missing"]);
    },
    true,
  );
  const { host, bar, texts, closing } = newToolbar();
  const notes = toolbarNotes(texts);
  bar.className = "framed";
  for (const textContent of notes) addPart(bar, "p", { textContent });
  addPart(bar, "button", closing);
  if (notes.length > 0) document.documentElement.append(host);
};

const showToolbar = () => {
  const { host, bar, lang, texts, closing } = newToolbar();
  /** @type {ToolbarLinks} */
  const links = [];
  /** @type {AddLink} */
  const link = (parent, target, properties) => {
    const anchor = addPart(parent, "a", properties);
    links.push([anchor, target]);
    return anchor;
  };
  const head = addPart(bar, "div", { className: "head" });
  const row = addPart(bar, "div", {});
  const menu = addPart(bar, "div", { className: "menu" });
  head.style.setProperty("--color", page.toolbar?.color ?? "#1f5f8b");
  link(head, "home", { className: "name", textContent: page.toolbar?.name[lang] ?? texts.label });
  const address = addPart(head, "span", { className: "address" });
  addPart(head, "button", closing);
  addCaptureLinks(row, link, lang);
  for (const target of /** @type {const} */ (["compare", "cite", "watch"])) {
    for (const parent of [row, menu]) link(parent, target, { className: "wide", textContent: texts[target] });
  }
  link(menu, "about", { textContent: texts.about });
  link(menu, "missing", { textContent: texts.missing });
  link(menu, "clock", { textContent: isAtPresent ? texts.captureClock : texts.presentClock });
  const toggle = addPart(row, "button", {
    className: "toggle",
    ariaExpanded: "false",
    ...signed("\u22ef", texts.more),
  });
  toggle.onclick = () => toggle.setAttribute("aria-expanded", String(bar.classList.toggle("open")));
  for (const textContent of toolbarNotes(texts)) addPart(bar, "p", { textContent });
  if (page.toolbar?.workedAt) link(addPart(bar, "p", {}), "working", { textContent: texts.lastWorking });
  const lead = () => {
    const targets = toolbarTargets();
    Object.assign(address, { textContent: targets.url, title: targets.url });
    pointLinks(links, targets);
  };
  lead();
  browserNavigation?.addEventListener("currententrychange", lead);
  fitToolbar(bar);
  addEventListener("resize", () => fitToolbar(bar));
  document.documentElement.append(host);
};
// Only the top-level page has a toolbar.
if (window === outermost && page.isBlank !== true)
  addEventListener("DOMContentLoaded", window === top ? showToolbar : joinOuterToolbar);
