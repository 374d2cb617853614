/**
 * Lets elements store the URLs of the archive, and report the original ones. The text of a rewritten attribute is kept in
 * a second attribute, so that it survives copies of the element. Runs in the browser after `in-page-markup.js`.
 */

/**
 * @param {Element} element
 * @param {string} name - in lower case
 * @param {string | null} stored
 * @returns {string | null}
 */
const originalValue = (element, name, stored = getAttribute.call(element, name)) => {
  if (stored === null) return null;
  if (name === "style") return allRecorded(stored);
  if (name === "srcdoc") return originalMarkup(withoutOwnScript(stored));
  if (!KEPT.test(name)) return stored;
  // Any other value was stored in a way that is not intercepted.
  const isRewritten = stored.includes(ownPath) || stored.startsWith("#") || SCRIPT_URL.test(stored);
  return isRewritten ? (getAttribute.call(element, originalName(name)) ?? allRecorded(stored)) : stored;
};

/**
 * Notes the original value of an attribute, and returns the one to store.
 * @param {Element} element
 * @param {string} name - in lower case
 * @param {unknown} given
 */
const storedValue = (element, name, given) => {
  const value = String(given);
  const next = changedValue(element.localName.toLowerCase(), name, value, (other) => getAttribute.call(element, other));
  if (!KEPT.test(name)) return next;
  if (next === value && !value.includes(ownPath)) removeAttribute.call(element, originalName(name));
  else setAttribute.call(element, originalName(name), allRecorded(value));
  return next;
};

/**
 * Rewrites an attribute again, for the current base URL and the element's other attributes.
 * @param {Element} element
 * @param {string} name
 */
const refreshAttribute = (element, name) => {
  const value = originalValue(element, name);
  const next = value === null ? null : storedValue(element, name, value);
  if (next !== null && next !== getAttribute.call(element, name)) setAttribute.call(element, name, next);
};

/**
 * @param {Element} element
 * @param {string} name
 */
const resolvedValue = (element, name) => {
  const value = originalValue(element, name);
  const base = element.localName === "base" ? shownUrl() : undefined;
  return value === null ? undefined : originalUrl(value, base);
};

const ADDRESS_PROPERTIES = {
  src: "Image Script IFrame Frame Source Media Track Embed Input",
  href: "Anchor Area Link Base",
  srcset: "Image Source",
  imageSrcset: "Link",
  srcdoc: "IFrame",
  action: "Form",
  formAction: "Button Input",
  data: "Object",
  poster: "Video",
};
for (const [property, owners] of Object.entries(ADDRESS_PROPERTIES)) {
  const name = property.toLowerCase();
  /** @type {SetterChange} */
  const get = (real, element) => {
    if (/srcset|srcdoc/.test(name)) return originalValue(element, name) ?? "";
    return resolvedValue(element, name)?.href ?? (real === location.href ? shownUrl() : recorded(real));
  };
  for (const owner of owners.split(" ")) {
    const set = /** @type {SetterChange} */ (value, element) => storedValue(element, name, value);
    replaceProperty(/** @type {Patched} */ (window)[`HTML${owner}Element`], property, { get, set });
  }
}
for (const owner of [HTMLImageElement, HTMLMediaElement]) replaceProperty(owner, "currentSrc", { get: recorded });
replaceProperty(SVGAnimatedString, "baseVal", { get: recorded });
for (const owner of [HTMLScriptElement, HTMLLinkElement]) replaceProperty(owner, "integrity", { set: () => "" });
// The archive does not let other origins send credentials.
for (const owner of [HTMLScriptElement, HTMLLinkElement, HTMLImageElement, HTMLMediaElement])
  replaceProperty(owner, "crossOrigin", { set: (value) => (value === "use-credentials" ? "anonymous" : value) });
// To an opaque origin, every image is foreign. Those that scripts load for a canvas are readable only with CORS.
replaceProperty(HTMLImageElement, "src", {
  set: (value, image) => {
    if (!image.isConnected && /^(?!data:|blob:)/.test(value)) image.crossOrigin ??= "anonymous";
    return value;
  },
});
replaceArguments("Audio", (...sources) => sources.map((source) => source && archived(source, "oe")));

const URL_PARTS = "origin protocol username password host hostname port pathname search hash".split(" ");
for (const { prototype } of [HTMLAnchorElement, HTMLAreaElement]) {
  for (const part of URL_PARTS) {
    /** @type {PatchedMethod} */
    const get = function () {
      return /** @type {Patched} */ (resolvedValue(this, "href"))?.[part] ?? (part === "protocol" ? ":" : "");
    };
    /** @type {PatchedMethod} */
    const set = function (value) {
      const url = resolvedValue(this, "href");
      if (url !== undefined && Reflect.set(url, part, value)) this.href = url.href;
    };
    Object.defineProperty(prototype, part, { get, set, configurable: true, enumerable: true });
  }
  replaceValue(
    prototype,
    "toString",
    /** @type {PatchedMethod} */ function () {
      return this.href;
    },
  );
}

/** @param {unknown} name */
const lowerName = (name) => String(name).toLowerCase();
/** @type {Record<string, (native: PatchedMethod) => PatchedMethod>} */
const ATTRIBUTE_METHODS = {
  getAttribute: (native) =>
    function (name) {
      return originalValue(this, lowerName(name), native.call(this, name));
    },
  getAttributeNS: (native) =>
    function (space, name) {
      const prefix = String(space).endsWith("/xlink") ? "xlink:" : "";
      return originalValue(this, prefix + lowerName(name), native.call(this, space, name));
    },
  getAttributeNames: (native) =>
    function () {
      return native.call(this).filter((/** @type {string} */ name) => !name.startsWith(ORIGINAL));
    },
  setAttribute: (native) =>
    function (name, value) {
      if (!REFUSED.test(lowerName(name))) native.call(this, name, storedValue(this, lowerName(name), value));
    },
  setAttributeNS: (native) =>
    function (space, name, value) {
      native.call(this, space, name, storedValue(this, lowerName(name), value));
    },
  removeAttribute: (native) =>
    function (name) {
      if (KEPT.test(lowerName(name))) native.call(this, originalName(lowerName(name)));
      native.call(this, name);
    },
};
for (const [name, make] of Object.entries(ATTRIBUTE_METHODS)) replaceMethod(Element.prototype, name, make);
replaceProperty(Attr, "value", {
  get: (value, { ownerElement, name }) => (ownerElement === null ? value : originalValue(ownerElement, name, value)),
  set: (value, { ownerElement, name }) => (ownerElement === null ? value : storedValue(ownerElement, name, value)),
});

/** A selector that compares an attribute with a URL. `style.ts` does the same for style sheets. */
const ADDRESS_SELECTOR = new RegExp(
  String.raw`\[\s*(href|src|action)(\s*[~|^$*]?=(?:${CSS_STRING}|\\.|[^\]"'\\])*\])`,
  "gi",
);
/** @type {(native: PatchedMethod) => PatchedMethod} */
const withSelector = (native) =>
  function (selector) {
    const text = String(selector);
    const both = `:is([${ORIGINAL}$1$2,$&:where(:not([${ORIGINAL}$1])))`;
    return native.call(this, text.includes("=") ? text.replace(ADDRESS_SELECTOR, both) : text);
  };
for (const { prototype } of [Document, DocumentFragment, Element]) {
  for (const name of ["querySelector", "querySelectorAll", "matches", "closest"])
    replaceMethod(prototype, name, withSelector);
}

/**
 * @param {Patched} element
 * @param {Patched} text
 */
const contentFor = (element, text) =>
  typeof text === "string" ? archivedText(element.localName, element.type, text) : text;
/** @param {Element} element */
const holdsText = ({ localName }) => /^(?:script|style|textarea|title)$/.test(localName);
/**
 * A script that is not in the document yet may still get another type. It is rewritten when it is inserted.
 * @type {SetterChange}
 */
const setText = (text, element) =>
  element.localName === "style" || (element.localName === "script" && element.isConnected)
    ? contentFor(element, text)
    : text;
for (const owner of [Element, ShadowRoot]) {
  replaceProperty(owner, "innerHTML", {
    get: originalMarkup,
    set: (markup, element) => (holdsText(element) ? setText(markup, element) : archivedMarkup(markup)),
  });
}
replaceProperty(Element, "outerHTML", { get: originalMarkup, set: archivedMarkup });
replaceProperty(Node, "textContent", {
  get: (text, node) => (node.localName === "style" ? allRecorded(text) : text),
  set: setText,
});
for (const name of ["text", "textContent"]) replaceProperty(HTMLScriptElement, name, { set: setText });

const withMarkup = changingMarkup(archivedMarkup);
replaceMethod(Element.prototype, "insertAdjacentHTML", withMarkup);
replaceMethod(Range.prototype, "createContextualFragment", withMarkup);
for (const { prototype } of [Element, ShadowRoot]) replaceMethod(prototype, "setHTMLUnsafe", withMarkup);
