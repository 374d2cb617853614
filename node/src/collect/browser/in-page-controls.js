/**
 * Runs in a page whose controls are tried. Describes them and operates them; `control-choice.ts` decides which. Events
 * are sent to the element itself, so that they cannot hit another one that covers it.
 */

/** @param {import("./in-page-observer.js").PageObserver} observer */
// @ts-expect-error: unused in this file
// biome-ignore lint/correctness/noUnusedVariables: `in-page-calls.ts` calls it
function pageControls({ all, references, state, takeOpened, wrap }) {
  const MAX_CONTROLS = { all: 8_000, ofKind: 2_000 };
  /** Elements whose style is checked for the pointer of a control. */
  const MAX_STYLED = 2_000;
  const MAX_CHARS = 200;
  const MAX_WORDS = 60;
  const FIELDS = "input:is([type=search], [type=text], [type=''], :not([type]))";
  const DISCLOSURES =
    "summary, [aria-expanded], [aria-haspopup]:not([aria-haspopup=false]), [aria-controls], [role=tab], [popovertarget], [commandfor], [data-toggle], [data-bs-toggle]";
  const BUTTONS =
    "a, button, label[for], input[type=button], input[type=submit], [role=button], [role=link], [role=menuitem], [role=treeitem], [onclick], [onmouseover], [onmouseenter], [tabindex='0']";
  const OPTIONS = "select, input:is([type=radio], [type=checkbox])";
  /** Such as the files of a folder, which open on a double click. */
  const ITEMS = "li[title], [ondblclick], [role=row][tabindex], [role=option], [draggable=true]:not(a, img)";
  const CONTROLS = `${FIELDS}, ${OPTIONS}, ${DISCLOSURES}, ${BUTTONS}, ${ITEMS}, div[title]`;
  const SUBMITTERS = "button:not([type=button]), input[type=submit]";
  const SWITCHES = `${OPTIONS}, :is([role=tab], [role=radio], [aria-pressed]):not([aria-selected=true], [aria-checked=true], [aria-pressed=true])`;
  const PICKERS = "[readonly], [aria-haspopup]:not([aria-haspopup=false]), [aria-expanded]";
  const PERSONAL_FIELDS = "textarea, input:is([type=password], [type=email], [type=tel], [type=file])";
  const ICONS = "[aria-label], [title], [alt], i, svg, use";
  const HOVER_MS = 20;
  const MIN_MAP_PX = 200;
  const SEARCH_AREAS = "search, [role=search], form[action*=search i], form[id*=search i], form[class*=search i]";
  const SITE_AREAS =
    "nav, [role=navigation], [role=banner], [role=contentinfo], :is(header, footer):not(main *, article *)";
  const NAMES = ["id", "class", "name", "type", "role", "rel", "onclick", "data-action", "data-testid", "formaction"];
  /** How frameworks mark controls that write, whatever their labels say. */
  const WRITERS =
    ":is([data-method], [data-turbo-method]):not([data-method=get i], [data-turbo-method=get i]), [data-confirm], [data-turbo-confirm], [hx-confirm], [hx-post], [hx-put], [hx-patch], [hx-delete], [formmethod=post i], [onclick*='confirm(']";
  const HOVER = ["pointerover", "pointerenter", "mouseover", "mouseenter", "pointermove", "mousemove"];
  const RELEASE = ["pointerup", "mouseup", "click"];
  /** @type {Patched} */
  const { navigation, NavigateEvent } = window;

  /** @type {Map<string, HTMLElement>} */
  const elements = new Map();
  /** @type {WeakMap<Element, ReturnType<typeof describe>>} */
  const described = new WeakMap();
  /** A search field may also have been reached through its button. */
  const typedInto = new WeakSet();
  const start = { url: location.href, entry: navigation?.currentEntry?.key };
  /** @type {Map<string, number>} The index of the option that a key of a list stands for. */
  const choices = new Map();
  /** @type {Map<string, number>} */
  const kinds = new Map();
  /** @type {string | undefined} The other document that the last click or key would have loaded. */
  let destination;
  let wasPosted = false;
  let wereEqual = false;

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
    if (element.matches(OPTIONS)) return "option";
    if (element.matches(`form :is(${SUBMITTERS})`)) return "submit";
    if (element.matches(DISCLOSURES)) return "disclosure";
    if (urlOf(element) !== undefined) return "link";
    return element.matches(ITEMS) ? "item" : "button";
  };

  /** Without numbers and states, which differ between the pages of a site. @param {Element | null} element */
  const shapeOf = (element) =>
    element === null
      ? ""
      : `${element.localName}.${element.classList[0] ?? ""}`.replace(/\d+/g, "").slice(0, MAX_CHARS);

  /** @param {HTMLElement} element */
  const labelOf = (element) => {
    const labelling = element.matches(OPTIONS) ? /** @type {HTMLInputElement} */ (element).labels?.[0] : element;
    const text = labelling?.textContent.slice(0, 5 * MAX_CHARS).trim() ?? "";
    const inner = element.querySelector(ICONS);
    const labels = [element, ...(inner ? [inner] : [])].flatMap((one) =>
      attributes(one, ["aria-label", "title", "alt", "placeholder"]),
    );
    const value = element.matches("input:is([type=button], [type=submit])") ? attributes(element, ["value"]) : [];
    return [...labels, ...value, text].join(" ").replace(/\s+/g, " ").trim().slice(0, MAX_CHARS);
  };

  /** The button with which a reader submits the form of an option. @param {HTMLElement} element */
  const submitterOf = (element) =>
    /** @type {HTMLElement | undefined} */ (
      element.matches(OPTIONS)
        ? element.closest("form")?.querySelector(`:is(${SUBMITTERS}):not([type=reset])`)
        : element
    ) ?? undefined;

  /**
   * Attributes are read, because fields hide the properties of their form that have the same name.
   * @param {HTMLElement} button
   * @returns nothing unless the form is sent like a link. A search has its own trial
   */
  const describeForm = (button) => {
    const form = button.closest("form");
    if (!form || [form, button].some((one) => one.matches(`${WRITERS}, [target], [formtarget], [form]`)))
      return undefined;
    if (!form.matches(":not([method]), [method=get i], [method='']") || form.querySelector(PERSONAL_FIELDS))
      return undefined;
    if (form.closest(SEARCH_AREAS) && form.querySelector(FIELDS)) return undefined;
    const target = button.getAttribute("formaction") || form.getAttribute("action") || location.href;
    const url = URL.parse(target, document.baseURI);
    if (url === null) return undefined;
    const fields = /** @type {HTMLInputElement[]} */ ([...form.querySelectorAll("[type=hidden][name]"), button]);
    url.search = String(new URLSearchParams(fields.flatMap(({ name, value }) => (name ? [[name, value]] : []))));
    /** @param {string} selector */
    const namesOf = (selector) =>
      [...new Set([...form.querySelectorAll(selector)].flatMap((one) => attributes(one, ["name"])))].slice(
        0,
        MAX_WORDS,
      );
    return {
      address: url.href,
      label: labelOf(button),
      names: [form, button].flatMap((one) => attributes(one, ["id", "class", "name", "onsubmit", "onclick"])).join(" "),
      choices: namesOf(OPTIONS),
      fields: namesOf(`input:not(${OPTIONS}, [type=hidden], [type=submit], [type=reset], [type=button])`),
    };
  };

  /** @type {WeakMap<Element, ReturnType<typeof describeForm>>} By its button. A form may have thousands of options. */
  const forms = new WeakMap();

  /** @param {HTMLElement} element - an option or a button */
  const formOf = (element) => {
    const button = submitterOf(element);
    if (button && !forms.has(button)) forms.set(button, describeForm(button));
    return button && forms.get(button);
  };

  /** @param {HTMLElement} element */
  const isPlain = (element) => {
    if (element.matches(`${DISCLOSURES}, [onclick]`)) return false;
    if (element.matches("a[href]:not([href*='#'], [href=''], [href^='javascript:'])"))
      return urlOf(element) === undefined;
    const isInCell = element.matches(":is(td, [role=gridcell]) a:not([href])");
    return isInCell && /^\s*\d{0,2}\s*$/.test(element.textContent) && getComputedStyle(element).cursor !== "pointer";
  };

  /** @param {HTMLElement} element */
  const describe = (element) => {
    const label = labelOf(element);
    const inner = element.querySelector(ICONS);
    const role = roleOf(element);
    const addresses = [...element.attributes].flatMap(({ name, value: address }) =>
      /^(?:data-|hx-|href$|onclick$)/.test(name) && /[/?]/.test(address) ? address.slice(0, MAX_CHARS) : [],
    );
    const id = role === "link" || element.matches("a[href]") ? "" : element.id.replace(/\d+|[:«_]r\w*[:»_]/g, "");
    const kind = `${shapeOf(element.parentElement)}>${shapeOf(element)}#${id.slice(0, MAX_CHARS)}`;
    const url = urlOf(element);
    const form = role === "option" || role === "submit" ? formOf(element) : undefined;
    // The same form leads to other results on another page.
    const target = form?.address.split(/[?#]/, 1)[0] ?? "";
    return {
      key: role === "link" ? String(url) : `${kind} ${label} ${addresses.slice(0, 3)}${target}`,
      kind,
      role,
      label,
      names: [...attributes(element, NAMES), ...(inner ? attributes(inner, ["class", "href"]) : [])].join(" "),
      addresses: addresses.slice(0, 3),
      url,
      form,
      isWriter: element.matches(WRITERS),
      isSwitch: element.matches(SWITCHES),
      isPicker: element.matches(PICKERS),
      isPlain: isPlain(element),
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
    // At its lowest level, a map disables the control with which it is zoomed back.
    if (element.matches(":is(:disabled, [aria-disabled=true]):not([class*=zoom i])")) return false;
    if (element.matches("[download], a[href] *, :checked[type=radio]")) return false;
    if (element.matches(`form[method=post i] :is(${OPTIONS}, label)`)) return false;
    if (urlOf(element) !== undefined) return !element.matches("[target=_blank]");
    return !isPlainLink(element) && element.checkVisibility({ visibilityProperty: true });
  };

  /** Routes are visited as pages, and other schemes would start other programs. @param {HTMLElement} element */
  const isPlainLink = (element) => {
    if (!element.matches("a[href]:not([href^='javascript:'], [href='#!'], [href='#/'])")) return false;
    const { protocol, hash } = /** @type {HTMLAnchorElement} */ (element);
    return !protocol?.startsWith("http") || /^#[!/]/.test(hash) || isJump(element, hash);
  };

  /** A link to a place that the page shows already. @param {HTMLElement} link @param {string} hash */
  const isJump = (link, hash) =>
    !link.matches(DISCLOSURES) && document.getElementById(hash.slice(1))?.checkVisibility() === true;

  /**
   * @param {ReturnType<typeof describe> & { choice?: string, list?: string }} control
   * @param {HTMLElement} element
   * @returns nothing unless its key is new
   */
  const register = (control, element) => {
    const known = elements.get(control.key);
    const count = (kinds.get(control.kind) ?? 0) + 1;
    if (known === undefined && (elements.size >= MAX_CONTROLS.all || count > MAX_CONTROLS.ofKind)) return [];
    if (!known?.isConnected) elements.set(control.key, element);
    if (known !== undefined) return [];
    kinds.set(control.kind, count);
    return [{ ...control, isLastListed: count === MAX_CONTROLS.ofKind || elements.size === MAX_CONTROLS.all }];
  };

  /** Each option of a list is a control. @param {ReturnType<typeof describe>} control @param {HTMLSelectElement} list */
  const registerOptions = (control, list) =>
    [...list.options].flatMap(({ text, value, index, disabled, selected }) => {
      const choice = text.slice(0, MAX_CHARS);
      // A sort menu may have the addresses of its list as values.
      const address = /[/?]/.test(value) ? value.slice(-MAX_CHARS) : "";
      const key = `${control.key} ${choice}${address}`;
      if (disabled || (selected && !elements.has(key))) return [];
      if (elements.size < MAX_CONTROLS.all || elements.has(key)) choices.set(key, index);
      return register({ ...control, key, choice, list: control.key }, list);
    });

  /** @returns the controls that no earlier call returned */
  const list = () => {
    /** @type {Map<string, number>} */
    const counts = new Map();
    return [...new Set([...all(CONTROLS), ...styledControls()])].filter(isUsable).flatMap((element) => {
      const control = described.get(element) ?? describe(element);
      described.set(element, control);
      const number = control.role === "link" ? 0 : (counts.get(control.key) ?? 0);
      counts.set(control.key, number + 1);
      const numbered = { ...control, key: `${control.key} ${number}` };
      return element instanceof HTMLSelectElement ? registerOptions(numbered, element) : register(numbered, element);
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

  /** @param {HTMLElement} element @param {string[]} types @returns false if the page has cancelled the last event */
  const send = (element, types) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    const pointer = {
      clientX: x + width / 2,
      clientY: y + height / 2,
      pointerId: 1,
      pointerType: "mouse",
      isPrimary: true,
    };
    let isAllowed = true;
    for (const type of types) {
      const bubbles = !type.endsWith("enter");
      const init = { ...pointer, bubbles, composed: true, cancelable: true, view: window, detail: 1 };
      const buttons = type.endsWith("down") ? 1 : 0;
      const event = new (/^(?:mouse|dbl)/.test(type) ? MouseEvent : PointerEvent)(type, { ...init, buttons });
      isAllowed = element.dispatchEvent(event);
    }
    return isAllowed;
  };

  /** Restores the option that was chosen before. */
  let undo = () => {};

  /** @param {HTMLSelectElement} element @param {number} index */
  const select = (element, index) => {
    element.selectedIndex = index;
    for (const type of ["input", "change"]) element.dispatchEvent(new Event(type, { bubbles: true }));
  };

  /** @param {HTMLElement} radio */
  const checkedLike = (radio) =>
    all("[type=radio]:checked").find((one) => one.getAttribute("name") === radio.getAttribute("name"));

  /** The nearest large element around a control that zooms. @param {HTMLElement | null | undefined} control */
  const mapOf = (control) => {
    let map = control;
    while (map && Math.min(map.clientWidth, map.clientHeight) < MIN_MAP_PX) map = map.parentElement;
    return map ?? undefined;
  };

  /** @param {HTMLElement} element @param {number} choice - of a list */
  const operate = (element, choice = 0) => {
    const focus = () => element.focus?.({ preventScroll: true });
    if (element instanceof HTMLSelectElement) {
      focus();
      const before = element.selectedIndex;
      select(element, choice);
      undo = () => select(element, before);
      return;
    }
    const checked = element.matches("[type=radio]") ? checkedLike(element) : element;
    undo = () => checked?.click();
    if (element.matches("details[open] > summary")) return;
    // The list of a field keeps the focus in that field, and would close without it.
    if (send(element, ["pointerdown", "mousedown"]) || element.matches(FIELDS)) focus();
    send(element, element.matches(ITEMS) ? [...RELEASE, "dblclick"] : RELEASE);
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
      destination = event.destination.url;
      wasPosted = Boolean(event.formData);
      event.preventDefault();
    });
    for (const name of ["print", "close", "fetchLater"]) wrap(window, name, () => undefined);
    wrap(Navigator.prototype, "sendBeacon", () => true);
  };

  /** @type {[Storage, Record<string, string>][]} */
  let stored = [];
  const storages = () => {
    try {
      return [localStorage, sessionStorage];
    } catch {
      // Sandboxed frames have none.
      return [];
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
      stored = storages().map((storage) => [storage, { ...storage }]);
      preventLeaving();
    },
    /** Later pages must not see a theme or a draft that a control has saved. */
    end: () => {
      for (const [storage, items] of stored) {
        storage.clear();
        for (const [name, value] of Object.entries(items)) storage.setItem(name, value);
      }
      for (const name of ["setItem", "removeItem", "clear"]) wrap(Storage.prototype, name, () => undefined);
    },
    /** @param {string} key */
    has: (key) => (elementOf(key) ?? elements.get(key))?.isConnected === true,
    /** As they are now; `null` for a control that is missing or disabled. @param {string[]} keys */
    labels: (keys) =>
      Object.fromEntries(
        keys.map((key) => {
          const element = elementOf(key);
          return [key, element?.checkVisibility() ? labelOf(element) : null];
        }),
      ),
    destination: () => destination,
    wasPosted: () => wasPosted,
    /** What Enter would send like a link. */
    formOfField: () => {
      const field = /** @type {HTMLInputElement | undefined} */ (focusedField());
      const form = field?.form;
      if (!field || !form || form.matches("[method=post i]")) return undefined;
      const button = /** @type {HTMLElement | null} */ (form.querySelector(`:is(${SUBMITTERS}):not([type=reset])`));
      return {
        label: button ? labelOf(button) : "",
        names: attributes(form, ["id", "class", "name", "action"]).join(" "),
        isDeclared: field.matches(`[type=search], :is(${SEARCH_AREAS}) *`),
        isPersonal: form.querySelector(PERSONAL_FIELDS) !== null,
      };
    },
    /** Starts to fetch them. The caller waits for the requests, and then asks `wereEqual`. @param {string[]} urls */
    compare: (urls) => {
      wereEqual = false;
      const read = async (/** @type {string} */ url) => (await fetch(url)).text();
      void Promise.all(urls.map(read))
        .catch(() => [])
        .then((texts) => {
          wereEqual = new Set(texts).size === 1;
        });
    },
    wereEqual: () => wereEqual,
    /** @param {string} key */
    hover: (key) => {
      const element = elementOf(key);
      if (element !== undefined) send(element, HOVER);
      return element !== undefined;
    },
    /**
     * @param {string} key
     * @param {boolean} [submits] - the form of an option
     * @returns {Promise<"gone" | "used" | "left" | "pressed">}
     */
    press: async (key, submits) => {
      const element = elementOf(key);
      if (typedInto.has(elements.get(key) ?? {})) return "used";
      if (element === undefined) return "gone";
      send(element, HOVER);
      // Menus that open under the pointer ignore a click at the same moment, which they take for a touch.
      await new Promise((resolve) => setTimeout(resolve, HOVER_MS));
      destination = undefined;
      operate(element, choices.get(key));
      if (submits && element.matches(OPTIONS)) submitterOf(element)?.click();
      return destination === undefined ? "pressed" : "left";
    },
    undo: () => {
      undo();
      return true;
    },
    /**
     * From where to where the mouse drags a map by half of its size. `undefined`: something else is under the pointer.
     * @param {string} key
     * @param {number} right
     * @param {number} down
     */
    dragPath: (key, right, down) => {
      const map = mapOf(elements.get(key));
      if (map === undefined) return undefined;
      map.scrollIntoView({ block: "center", behavior: "instant" });
      const box = map.getBoundingClientRect();
      const [left, top] = [Math.max(0, box.left), Math.max(0, box.top)];
      const [width, height] = [Math.min(innerWidth, box.right) - left, Math.min(innerHeight, box.bottom) - top];
      /** @param {number} sign @returns {[number, number]} */
      const point = (sign) => [left + width * (0.5 + (sign * right) / 4), top + height * (0.5 + (sign * down) / 4)];
      const under = document.elementFromPoint(...point(-1));
      const isFree = map.contains(under) && !under?.closest("a, button, input, [role=button], [draggable=true]");
      return isFree ? [...point(-1), ...point(1)] : undefined;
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
    /** What a reader knows the page by. Many sites have their own name in an `h1`, and at the end of each title. */
    heading: () => {
      const [title = ""] = document.title.split(/ [|–—·»-] /, 1);
      const headings = [...all(":is(main, [role=main], article) h1"), ...all(`h1:not(:is(${SITE_AREAS}) *)`)];
      const text = headings[0]?.textContent.trim() || title || all("h1")[0]?.textContent || "";
      // The marks at the end are links to the heading.
      return text
        .slice(0, MAX_CHARS)
        .replace(/[\s\p{Cc}]+/gu, " ")
        .replace(/(?:[¶\u200b]| #)$/, "")
        .trim();
    },
    /** Words that a reader of this page might search for. */
    words: () => {
      const headings = all("h1, h2, h3, dt").slice(0, MAX_WORDS);
      // biome-ignore lint/performance/useDomNodeTextContent: only visible text is wanted
      const texts = [...headings.map((one) => one.textContent), document.title, document.body?.innerText ?? ""];
      const words = texts.flatMap((text) => text.slice(0, 10 * MAX_CHARS).match(/\p{L}[\p{L}_]{2,23}/gu) ?? []);
      const distinct = [...new Set(words.map((word) => word.toLowerCase()))].slice(0, MAX_WORDS);
      // Words with different initials show soonest whether an index is divided.
      const firsts = distinct.filter((word, at) => distinct.findIndex((one) => one[0] === word[0]) === at);
      return [...new Set([...firsts, ...distinct])];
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
