/**
 * Runs in a page whose controls are tried. Describes them and operates them; `control-choice.ts` decides which. Events
 * are sent to the element itself, so that they cannot hit another one that covers it.
 */

/** @param {import("./in-page-observer.js").PageObserver} observer */
// @ts-expect-error: unused in this file
// biome-ignore lint/correctness/noUnusedVariables: `in-page-calls.ts` calls it
function pageControls({ all, references, state, takeOpened, wrap }) {
  const MAX_CONTROLS = 3_000;
  /** Elements whose style is checked for the pointer of a control. */
  const MAX_STYLED = 2_000;
  const MAX_CHARS = 200;
  const MAX_WORDS = 60;
  const FIELDS = "input:is([type=search], [type=text], [type=''], :not([type]))";
  const DISCLOSURES =
    "summary, [aria-expanded], [aria-haspopup]:not([aria-haspopup=false]), [aria-controls], [role=tab], [popovertarget], [commandfor], [data-toggle], [data-bs-toggle]";
  const BUTTONS =
    "a, button, label[for], input[type=button], [role=button], [role=link], [role=menuitem], [role=treeitem], [onclick], [onmouseover], [onmouseenter], [tabindex='0']";
  const CONTROLS = `${FIELDS}, select, ${DISCLOSURES}, ${BUTTONS}`;
  const SEARCH_AREAS = "search, [role=search], form[action*=search i], form[id*=search i], form[class*=search i]";
  const SITE_AREAS =
    "nav, [role=navigation], [role=banner], [role=contentinfo], :is(header, footer):not(main *, article *)";
  const NAMES = ["id", "class", "name", "type", "role", "rel", "onclick", "data-action", "data-testid", "formaction"];
  const HOVER = ["pointerover", "pointerenter", "mouseover", "mouseenter", "pointermove", "mousemove"];
  const PRESS = ["pointerdown", "mousedown", "pointerup", "mouseup", "click"];
  /** @type {Patched} */
  const { navigation, NavigateEvent } = window;

  /** @type {Map<string, HTMLElement>} */
  const elements = new Map();
  /** @type {WeakMap<Element, ReturnType<typeof describe>>} */
  const described = new WeakMap();
  /** A search field may also have been reached through its button. */
  const typedInto = new WeakSet();
  const start = { url: location.href, entry: navigation?.currentEntry?.key };
  /** Whether the last click would have loaded another document. */
  let hasLeft = false;

  /** @param {Element} element @param {string[]} names */
  const attributes = (element, names) => names.flatMap((name) => element.getAttribute(name)?.slice(0, MAX_CHARS) ?? []);

  /** The address of a link to another document. @param {Element} element */
  const urlOf = (element) => {
    if (!(element instanceof HTMLAnchorElement) || !element.protocol.startsWith("http")) return undefined;
    const [url = ""] = element.href.split("#", 1);
    return url === location.href.split("#", 1)[0] ? undefined : url.slice(0, 10 * MAX_CHARS);
  };

  /** @param {HTMLElement} element */
  const roleOf = (element) => {
    if (element.matches(FIELDS)) return "field";
    if (element.matches("select")) return "select";
    if (element.matches("form button:not([type=button])")) return "submit";
    if (urlOf(element) !== undefined) return "link";
    return element.matches(DISCLOSURES) ? "disclosure" : "button";
  };

  /** Without numbers and states, which differ between the pages of a site. @param {Element | null} element */
  const shapeOf = (element) =>
    element === null
      ? ""
      : `${element.localName}.${element.classList[0] ?? ""}`.replace(/\d+/g, "").slice(0, MAX_CHARS);

  /** @param {HTMLElement} element */
  const describe = (element) => {
    const text = element.matches("select") ? "" : element.textContent.slice(0, 5 * MAX_CHARS).trim();
    const inner = element.querySelector("[aria-label], [title], [alt], i, svg, use");
    const labels = [element, ...(inner ? [inner] : [])].flatMap((one) =>
      attributes(one, ["aria-label", "title", "alt", "placeholder"]),
    );
    const value = element.matches("input[type=button]") ? attributes(element, ["value"]) : [];
    const label = [...labels, ...value, text].join(" ").replace(/\s+/g, " ").trim().slice(0, MAX_CHARS);
    const role = roleOf(element);
    const addresses = [...element.attributes].flatMap(({ name, value: address }) =>
      /^(?:data-|hx-|href$|onclick$)/.test(name) && /[/?]/.test(address) ? address.slice(0, MAX_CHARS) : [],
    );
    const id = role === "link" || element.matches("a[href]") ? "" : element.id.replace(/\d+|[:«_]r\w*[:»_]/g, "");
    const kind = `${shapeOf(element.parentElement)}>${shapeOf(element)}#${id.slice(0, MAX_CHARS)}`;
    const url = urlOf(element);
    return {
      key: url ?? `${kind} ${label} ${addresses.slice(0, 3)}`,
      kind,
      role,
      label,
      names: [...attributes(element, NAMES), ...(inner ? attributes(inner, ["class", "href"]) : [])].join(" "),
      addresses: addresses.slice(0, 3),
      url,
      isInSearch: element.closest(SEARCH_AREAS) !== null,
      isOfSite: element.closest(SITE_AREAS) !== null,
    };
  };

  /** Elements that only their style marks as controls. */
  const styledControls = () => {
    /** @param {Element | null} element */
    const hasPointer = (element) => element !== null && getComputedStyle(element).cursor === "pointer";
    return all(":is(div, span, li, img, i, svg, th):not(a *, button *, summary *, pre *)")
      .slice(0, MAX_STYLED)
      .filter((element) => hasPointer(element) && !hasPointer(element.parentElement));
  };

  /** Routers also handle links in closed menus. @param {HTMLElement} element */
  const isUsable = (element) => {
    if (element.matches(":disabled, [aria-disabled=true], [download], a[href] *")) return false;
    if (urlOf(element) !== undefined) return !element.matches("[target=_blank]");
    // Routes are visited as pages. Other schemes would start other programs.
    if (element.matches("a[href]:not([href^='javascript:'], [href='#!'], [href='#/'])")) {
      const { protocol, hash } = /** @type {HTMLAnchorElement} */ (element);
      if (!protocol?.startsWith("http") || /^#[!/]/.test(hash)) return false;
    }
    return element.checkVisibility({ visibilityProperty: true });
  };

  /** @param {string} key @param {HTMLElement} element @returns whether the key is new */
  const register = (key, element) => {
    const known = elements.get(key);
    if (known === undefined && elements.size >= MAX_CONTROLS) return false;
    if (!known?.isConnected) elements.set(key, element);
    return known === undefined;
  };

  /** @returns the controls that no earlier call returned */
  const list = () => {
    /** @type {Map<string, number>} */
    const counts = new Map();
    return [...new Set([...all(CONTROLS), ...styledControls()])].filter(isUsable).flatMap((element) => {
      const control = described.get(element) ?? describe(element);
      described.set(element, control);
      const number = control.role === "link" ? 0 : (counts.get(control.key) ?? 0);
      counts.set(control.key, number + 1);
      const key = `${control.key} ${number}`;
      return register(key, element) ? { ...control, key } : [];
    });
  };

  /** @type {ReturnType<typeof list>} Found while looking for a control that the page has rendered again. */
  let unreported = [];

  /** @param {string} key */
  const elementOf = (key) => {
    if (!elements.get(key)?.isConnected) unreported = [...unreported, ...list()];
    const element = elements.get(key);
    return element?.isConnected && !element.matches(":disabled, [aria-disabled=true]") ? element : undefined;
  };

  /** @param {HTMLElement} element @param {string[]} types */
  const send = (element, types) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    const pointer = { clientX: x + width / 2, clientY: y + height / 2, pointerType: "mouse", isPrimary: true };
    for (const type of types) {
      const bubbles = !type.endsWith("enter");
      const init = { ...pointer, bubbles, composed: true, cancelable: true, view: window, detail: 1 };
      const buttons = type.endsWith("down") ? 1 : 0;
      element.dispatchEvent(new (type.startsWith("mouse") ? MouseEvent : PointerEvent)(type, { ...init, buttons }));
    }
  };

  /** @param {HTMLElement} element */
  const operate = (element) => {
    send(element, HOVER);
    element.focus?.({ preventScroll: true });
    if (element instanceof HTMLSelectElement) {
      element.selectedIndex = (element.selectedIndex + 1) % element.length;
      for (const type of ["input", "change"]) element.dispatchEvent(new Event(type, { bubbles: true }));
    } else if (!element.matches("details[open] > summary")) send(element, PRESS);
  };

  /** The page stays, whatever a control does. The observer has noted the address. */
  const preventLeaving = () => {
    const intercepted = new WeakSet();
    wrap(NavigateEvent?.prototype, "intercept", (call, _args, event) => {
      intercepted.add(event);
      call();
    });
    navigation?.addEventListener("navigate", (/** @type {Patched} */ event) => {
      if (event.destination.sameDocument || intercepted.has(event)) return;
      hasLeft = true;
      event.preventDefault();
    });
    for (const name of ["print", "close", "fetchLater"]) wrap(window, name, () => undefined);
    wrap(Navigator.prototype, "sendBeacon", () => true);
  };

  /** @type {Record<string, string> | undefined} */
  let stored;
  const storage = () => {
    try {
      return localStorage;
    } catch {
      // Sandboxed frames have none.
      return undefined;
    }
  };

  const focusedField = () => all(`${FIELDS}:focus`)[0];

  return {
    list: () => {
      const found = [...unreported, ...list()];
      unreported = [];
      return found;
    },
    /** Whether the page is a deck of slides, which has no need for buttons. */
    hasSlides: () =>
      document.documentElement.scrollHeight <= innerHeight + 1 &&
      all("[class*=slide i] > section, section[class*=slide i], .slide, .step, [class*=slide-container]").length > 1,
    begin: () => {
      state.isExploring = true;
      stored = { ...storage() };
      preventLeaving();
    },
    /** Later pages must not see a theme or a draft that a control has saved. */
    end: () => {
      const saved = storage();
      if (saved === undefined || stored === undefined) return;
      saved.clear();
      for (const [name, value] of Object.entries(stored)) saved.setItem(name, value);
      for (const name of ["setItem", "removeItem", "clear"]) wrap(Storage.prototype, name, () => undefined);
    },
    /** @param {string} key */
    hover: (key) => {
      const element = elementOf(key);
      if (element !== undefined) send(element, HOVER);
      return element !== undefined;
    },
    /** @param {string} key @returns {"gone" | "used" | "left" | "pressed"} */
    press: (key) => {
      const element = elementOf(key);
      if (element === undefined) return "gone";
      if (typedInto.has(element)) return "used";
      hasLeft = false;
      operate(element);
      return hasLeft ? "left" : "pressed";
    },
    /** Selects the text of the search field that has the focus or has just appeared. @returns whether there is one */
    selectField: () => {
      const isSearch = (/** @type {HTMLElement} */ one) => one.matches(`[type=search], :is(${SEARCH_AREAS}) *`);
      if (focusedField() === undefined) {
        all(FIELDS)
          .find((one) => isSearch(one) && one.checkVisibility())
          ?.focus();
      }
      const field = /** @type {HTMLInputElement | undefined} */ (focusedField());
      if (field !== undefined) typedInto.add(field);
      field?.select();
      return field !== undefined;
    },
    /** Words that a reader of this page might search for. */
    words: () => {
      const headings = all("h1, h2, h3, dt").slice(0, MAX_WORDS);
      // biome-ignore lint/performance/useDomNodeTextContent: only visible text is wanted
      const texts = [...headings.map((one) => one.textContent), document.title, document.body?.innerText ?? ""];
      const words = texts.flatMap((text) => text.slice(0, 10 * MAX_CHARS).match(/\p{L}[\p{L}_]{2,23}/gu) ?? []);
      return [...new Set(words.map((word) => word.toLowerCase()))].slice(0, MAX_WORDS);
    },
    /** @returns whether the page had gone to another route */
    goBack: () => {
      if (location.href === start.url || navigation?.currentEntry?.key === start.entry) return false;
      const { committed, finished } = navigation.traverseTo(start.entry);
      for (const promise of [committed, finished]) promise.catch(() => undefined);
      return true;
    },
    /** The links of another route belong to that page. */
    references: () => (location.href === start.url ? references() : { opened: takeOpened() }),
    takeOpened: () => ({ opened: takeOpened() }),
  };
}
