/**
 * Lifts the toolbar above controls that the reader cannot scroll out from under it, such as consent buttons and those of
 * a viewer that fills the window. Runs in the browser before `in-site-toolbar.js`.
 */
const PAGE_CONTROL =
  "a[href], button, input, select, textarea, summary, iframe, [onclick], [role=button], [role=slider]";
const TOOLBAR_GAP_PX = 8;
/** Hardly any control is smaller. */
const PROBE_STEP_PX = 20;
const MAX_LIFTS = 6;
const CLEARANCE_DELAY_MS = 700;

/**
 * The page's element at a point, and its ancestors, also through open shadow roots.
 * @type {(host: Element, x: number, y: number) => Element[]}
 */
const elementsBelow = (host, x, y) => {
  const outer = document.elementsFromPoint(x, y).find((one) => one !== host);
  const inner = outer?.shadowRoot?.elementsFromPoint(x, y).find((one) => one !== host);
  const chain = [];
  for (const start of new Set([inner, outer])) {
    for (let one = start; one; one = one.parentElement ?? undefined) chain.push(one);
  }
  return chain;
};

/**
 * The upper edge of a control that stays in place, or of the banner that it is in.
 * @param {Element[]} chain
 */
const obstacleTop = (chain) => {
  const control = chain.find((one) => one.matches(PAGE_CONTROL) || getComputedStyle(one).cursor === "pointer");
  if (control === undefined) return undefined;
  const pinned = chain.find((one) => /fixed|sticky/.test(getComputedStyle(one).position));
  const canScroll = (document.scrollingElement?.scrollHeight ?? 0) > innerHeight + PROBE_STEP_PX;
  if (pinned === undefined && canScroll) return undefined;
  const { top: controlTop } = control.getBoundingClientRect();
  const bannerTop = pinned?.getBoundingClientRect().top ?? 0;
  return bannerTop > innerHeight / 3 ? Math.min(bannerTop, controlTop) : controlTop;
};

/** @type {(host: Element, bottom: number) => number | undefined} */
const obstacleAt = (host, bottom) => {
  const { left, right, height } = host.getBoundingClientRect();
  for (let y = bottom - 1; y > bottom - height - TOOLBAR_GAP_PX; y -= PROBE_STEP_PX) {
    for (let x = right - 1; x > left; x -= PROBE_STEP_PX) {
      const edge = obstacleTop(elementsBelow(host, x, y));
      if (edge !== undefined) return edge;
    }
  }
  return undefined;
};

/**
 * The distance from the lower edge of the window. If no place is free, it is the usual one.
 * @param {Element} host
 */
const clearDistance = (host) => {
  let bottom = innerHeight - TOOLBAR_GAP_PX;
  for (let lifts = 0; lifts <= MAX_LIFTS && bottom >= host.clientHeight; lifts += 1) {
    const edge = obstacleAt(host, bottom);
    if (edge === undefined) return innerHeight - bottom;
    bottom = edge - TOOLBAR_GAP_PX;
  }
  return TOOLBAR_GAP_PX;
};

/**
 * @param {Element} host
 * @param {HTMLStyleElement} style - in its shadow root
 */
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const keepClear = (host, style) => {
  let isPlanned = false;
  let delayMs = CLEARANCE_DELAY_MS;
  const place = () => {
    isPlanned = false;
    if (!host.isConnected || host.matches(":hover")) return;
    const startMs = performance.now();
    const rule = `:host { bottom: ${clearDistance(host)}px !important; }`;
    if (style.textContent !== rule) style.textContent = rule;
    // A page that changes all the time spends about 2 % of its time here.
    delayMs = Math.max(CLEARANCE_DELAY_MS, 50 * (performance.now() - startMs));
  };
  const plan = () => {
    if (!isPlanned) setTimeout(place, delayMs);
    isPlanned = true;
  };
  new MutationObserver(plan).observe(document, { subtree: true, childList: true, attributes: true });
  for (const type of ["load", "resize", "scroll", "click", "transitionend", "animationend"])
    addEventListener(type, plan, true);
  host.addEventListener("pointerleave", plan);
  plan();
};
