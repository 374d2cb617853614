/**
 * Runs in a page that is being archived. Acts like a reader to trigger lazy loading: accepts cookies, closes pop-ups,
 * scrolls it and its lists to their ends, plays video and audio, and presses "load more".
 */

/** @typedef {HTMLElement & { value?: string, disabled?: boolean, [pressed: symbol]: number }} Button */

/**
 * @param {import("./in-page-observer.js").PageObserver} observer
 * @param {import("./in-page-consent.js").ConsentBanners} banners
 */
// @ts-expect-error: unused in this file
// biome-ignore lint/correctness/noUnusedVariables: `in-page-calls.ts` calls it
function readerActions({ all, awaited, findRoots, keepText, state }, banners) {
  const STEP_MS = 60;
  /** Besides the page itself. */
  const MAX_SCROLLERS = 8;
  const MIN_SCROLLER_PX = 80;
  /** Lists that replace their rows have few elements. The text of a larger one would take long to read at each step. */
  const MAX_LIST_ELEMENTS = 5_000;
  const MAX_CLOSERS = 10;
  const MOST_LABEL_CHARS = 40;
  const MORE =
    /^(?:load|show|see|view) (?:\d+ )?more\b|^more (?:results|posts|articles|comments|items)$|^mehr (?:laden|anzeigen)$|^weitere .{0,20}(?:laden|anzeigen)$|^(?:voir|afficher) plus\b|^(?:cargar|mostrar|ver) más\b|^carica altr|^meer (?:laden|tonen)$/i;
  const BUTTONS =
    "button, [role=button], input[type=button], input[type=submit], a:not([href]), a[href^='#'], a[href^='javascript:']";
  const DIALOGS = "dialog[open], [role=dialog], [role=alertdialog], [aria-modal=true]";
  const CLOSE =
    /^(?:[×✕✖x]|close|dismiss|no,? thanks|not now|maybe later|later|skip|schließen|nein,? danke|fermer|non merci|cerrar|chiudi|fechar|sluiten)$/i;
  /** @param {number} ms */
  const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

  const playMedia = () => {
    for (const media of /** @type {HTMLMediaElement[]} */ (all("video, audio"))) {
      if (media.played.length > 0) continue;
      media.muted = true;
      media.preload = "auto";
      media.play().catch(() => undefined);
    }
  };

  /** Also those in closed tabs and menus, which scrolling would not reach. @returns whether there are any */
  const loadLazyElements = () => {
    const lazy = all(":is(img, iframe)[loading=lazy]");
    for (const element of lazy) element.setAttribute("loading", "eager");
    return lazy.length > 0;
  };

  /** Scrolling costs as much processor time as loading, and changes nothing if neither scripts nor styles can notice it. */
  const noticesScrolling = () =>
    state.knowsPosition ||
    awaited.size > 0 ||
    window.onscroll !== null ||
    document.onscroll !== null ||
    all("*").some(
      (element) =>
        element.onscroll ||
        element.matches("iframe, frame, embed, object, [loading=lazy]") ||
        (!element.checkVisibility({ contentVisibilityAuto: true }) && element.checkVisibility()),
    );

  const AXES = /** @type {const} */ ([
    { side: "top", at: "scrollTop", whole: "scrollHeight", visible: "clientHeight", overflow: "overflowY" },
    { side: "left", at: "scrollLeft", whole: "scrollWidth", visible: "clientWidth", overflow: "overflowX" },
  ]);
  /** @typedef {{ element: HTMLElement, axis: (typeof AXES)[number] }} Scroller */

  const pageElement = () => /** @type {HTMLElement} */ (document.scrollingElement ?? document.documentElement);
  /** @type {Map<HTMLElement, ScrollToOptions>} Where each element was before it was scrolled. */
  const starts = new Map();

  /** The page, and the largest elements that scroll in it. @returns {Scroller[]} */
  const scrollers = () => {
    const page = pageElement();
    const inner = all(":not(a, span, p, li, td, tr, code, pre, svg *)")
      .filter((element) => element !== page)
      .filter((element) => element.clientHeight >= MIN_SCROLLER_PX)
      .flatMap((element) => {
        /** @param {Scroller["axis"]} axis */
        const scrolls = ({ whole, visible, overflow }) =>
          element[whole] > element[visible] + 1 && /auto|scroll/.test(getComputedStyle(element)[overflow]);
        const axis = AXES.find(scrolls);
        return axis === undefined ? [] : { element, axis };
      });
    /** @param {Scroller} scroller */
    const area = ({ element }) => element.clientWidth * element.clientHeight;
    return [{ element: page, axis: AXES[0] }, ...inner.sort((a, b) => area(b) - area(a)).slice(0, MAX_SCROLLERS)];
  };

  /** @param {Scroller} scroller @param {number} position */
  const scrollTo = async ({ element, axis }, position) => {
    if (!starts.has(element)) starts.set(element, { top: element.scrollTop, left: element.scrollLeft });
    element.scrollTo({ [axis.side]: position, behavior: "instant" });
    await wait(STEP_MS);
    // On a busy machine, the frame in which the page learns of the new position may not have come yet.
    await Promise.race([new Promise(requestAnimationFrame), wait(4 * STEP_MS)]);
  };

  /** Most inner elements, such as menus, have all their content already. One jump shows that. @param {Scroller} scroller */
  const reactsToScrolling = async (scroller) => {
    const { element, axis } = scroller;
    if (element === pageElement() || element.clientWidth > innerWidth / 2) return true;
    if ([...awaited].some((one) => element.contains(one))) return true;
    const [start, { changes }] = [element[axis.at], state];
    await scrollTo(scroller, element[axis.whole]);
    if (state.changes === changes) return false;
    await scrollTo(scroller, start);
    return true;
  };

  /**
   * Endless lists grow during scrolling.
   * @param {Scroller} scroller
   * @param {number} endMs
   * @returns whether there was anything to scroll
   */
  const scrollToEnd = async (scroller, endMs) => {
    const { element, axis } = scroller;
    const visible = Math.max(MIN_SCROLLER_PX, Math.min(innerHeight, element[axis.visible]));
    const start = element[axis.at];
    const end = () =>
      element[axis.whole] - Math.min(element[axis.visible], axis === AXES[0] ? innerHeight : innerWidth);
    if (start >= end() - 1) return false;
    if (!(await reactsToScrolling(scroller))) return true;
    for (let at = start; at < end() && performance.now() < endMs;) {
      const { removals } = state;
      at += visible * 0.8;
      await scrollTo(scroller, at);
      if (state.removals > removals && element.getElementsByTagName("*").length < MAX_LIST_ELEMENTS) keepText(element);
    }
    return element[axis.at] > start;
  };

  /** Drawing each step would take more processor time than loading the page. Its layout stays the same. */
  const undrawn = new CSSStyleSheet();
  undrawn.replaceSync(":root { opacity: 0 !important }");

  /** @type {Scroller[]} */
  let scrolled = [];

  /** @param {number} endMs */
  const scrollAll = async (endMs) => {
    scrolled = scrollers();
    let hasScrolled = false;
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, undrawn];
    try {
      // Inner elements first, and with half of the time each: an endless page would leave them none.
      for (const [left, scroller] of [...scrolled.entries()].reverse()) {
        const isLast = left === 0 || (left === 1 && pageElement().scrollHeight <= innerHeight);
        if (await scrollToEnd(scroller, isLast ? endMs : (performance.now() + endMs) / 2)) hasScrolled = true;
      }
    } finally {
      document.adoptedStyleSheets = document.adoptedStyleSheets.filter((sheet) => sheet !== undrawn);
    }
    return hasScrolled;
  };

  /** @param {Button} button */
  const labelOf = (button) => (button.textContent || button.value || button.getAttribute("aria-label") || "").trim();
  /** @param {Button} button */
  const isPressable = (button) => button.checkVisibility() && !button.disabled;

  const elementCount = () => all("*").length;
  const PRESSED = Symbol.for("archive-node.elements-when-pressed");

  /** A button is pressed again only if the page has grown since. */
  const moreButton = () =>
    /** @type {Button[]} */ (all(BUTTONS)).find((button) => {
      const label = labelOf(button);
      return (
        label.length <= MOST_LABEL_CHARS &&
        MORE.test(label) &&
        isPressable(button) &&
        elementCount() > (button[PRESSED] ?? 0)
      );
    });

  /** @param {Element} dialog */
  const closerOf = (dialog) =>
    [.../** @type {NodeListOf<Button>} */ (dialog.querySelectorAll(BUTTONS))].find(
      (button) => CLOSE.test(labelOf(button)) && isPressable(button),
    ) ?? [];

  /** @type {Set<Button>} Each is pressed once, even if its overlay stays. */
  const pressedClosers = new Set();
  /** @type {Button[]} */
  let chosen = [];

  /**
   * @param {boolean} isLoggedIn
   * @param {boolean} [isFrame] - only consent is given
   * @returns whether a banner or a pop-up can be closed
   */
  const chooseClosers = (isLoggedIn, isFrame = false) => {
    if (pressedClosers.size >= MAX_CLOSERS) return false;
    const accepting = banners.buttons(isFrame, isLoggedIn);
    const popUps = isFrame ? [] : all(DIALOGS).filter((dialog) => !accepting.some((one) => dialog.contains(one)));
    const buttons = [.../** @type {Button[]} */ (accepting), ...popUps.flatMap(closerOf)];
    chosen = [...new Set(buttons)].filter((button) => !pressedClosers.has(button));
    for (const button of chosen) pressedClosers.add(button);
    return chosen.length > 0;
  };

  const chooseMore = () => {
    const more = moreButton();
    if (more === undefined) return false;
    more[PRESSED] = elementCount();
    chosen = [more];
    return true;
  };

  const height = () => scrolled.reduce((sum, { element, axis }) => sum + element[axis.whole], 0);

  return {
    height,
    /** Some consent tools use a whole frame. */
    asksForConsent: (isLoggedIn = false) => {
      playMedia();
      return chooseClosers(isLoggedIn, true);
    },
    /** @param {boolean} isFrame @returns the label of the button that would accept a banner which was left alone */
    openBanner: (isFrame) => {
      const button = /** @type {Button[]} */ (banners.buttons(isFrame, false)).find((one) => !pressedClosers.has(one));
      return button && labelOf(button).slice(0, MOST_LABEL_CHARS);
    },
    /** Presses the buttons that the last call has found. */
    press: async () => {
      for (const button of chosen.splice(0)) {
        if (isPressable(button)) button.click();
        await wait(STEP_MS);
      }
    },
    /** Scrolls until there is something to press. */
    pass: async (/** @type {number} */ mostMs, isLoggedIn = false) => {
      const endMs = performance.now() + mostMs;
      findRoots();
      if (chooseClosers(isLoggedIn)) return { height: height(), hasScrolled: false, hasButton: true };
      playMedia();
      const hasLazyElements = loadLazyElements();
      const { changes } = state;
      const hasScrolled = (noticesScrolling() && (await scrollAll(endMs))) || hasLazyElements;
      if (state.changes > changes) playMedia();
      // Some overlays appear only once a reader scrolls.
      const hasButton = (hasScrolled && chooseClosers(isLoggedIn)) || chooseMore();
      return { height: height(), hasScrolled, hasButton };
    },
    scrollBack: async () => {
      for (const [element, start] of starts) element.scrollTo({ ...start, behavior: "instant" });
      await wait(STEP_MS);
    },
  };
}
