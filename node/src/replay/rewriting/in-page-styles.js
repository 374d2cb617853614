/** Rewrites the URLs that scripts put into styles. Runs in the browser after `in-page-code.js`. */

const CSS_STRING = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'`;
/** Comments and other strings match too, so that nothing in them is taken for a URL. */
const CSS_ADDRESS = new RegExp(
  String.raw`/\*[^]*?(?:\*/|$)|(@import\s*(?:url\(\s*)?|url\(\s*|image-set\(\s*|\d(?:x|dppx)\s*,\s*(?=["']))(${CSS_STRING}|(?:[^\s"'()\\]|\\.)+)|${CSS_STRING}`,
  "gi",
);
const MAY_HAVE_ADDRESS = /url\(|@import|image-set\(/i;

/**
 * @param {Patched} css
 * @param {string} [base]
 * @returns {string}
 */
const archivedStyle = (css, base) => {
  if (typeof css !== "string" || !MAY_HAVE_ADDRESS.test(css)) return css;
  return css.replace(CSS_ADDRESS, (all, /** @type {string | undefined} */ before, /** @type {string} */ written) => {
    if (before === undefined) return all;
    const quote = /^["']/.exec(written)?.[0] ?? "";
    if (quote === "" && !/url\(/i.test(before)) return all;
    const address = (quote === "" ? written : written.slice(1, -1)).replace(/\\(\W)/g, "$1");
    const next = archived(address, before.startsWith("@") ? "cs" : "im", base);
    return next === address ? all : before + quote + next.replace(/["'()\\]/g, "\\$&") + quote;
  });
};

/**
 * The URL against which the addresses in a sheet, rule or declaration are resolved.
 * @param {Patched} part
 * @returns {string | undefined}
 */
const styleBase = (part) => ((part.parentRule ?? part).parentStyleSheet ?? part).href ?? undefined;
/** @type {(native: PatchedMethod) => PatchedMethod} */
const withStyles = (native) =>
  function (...parts) {
    return native.apply(
      this,
      parts.map((part) => archivedStyle(part, styleBase(this))),
    );
  };
for (const name of ["insertRule", "addRule", "replace", "replaceSync"])
  replaceMethod(CSSStyleSheet.prototype, name, withStyles);
replaceMethod(CSSGroupingRule.prototype, "insertRule", withStyles);
replaceMethod(CSSKeyframesRule.prototype, "appendRule", withStyles);
for (const name of ["set", "append"]) replaceMethod(window.StylePropertyMap?.prototype, name, withStyles);
replaceArguments("FontFace", (family, source, ...rest) => [family, archivedStyle(source), ...rest]);
replaceProperty(StyleSheet, "href", { get: recorded });
replaceProperty(CSSRule, "cssText", { get: allRecorded });

// Chromium keeps the properties of a declaration on the object itself, where only a proxy can intercept them.
/** @type {WeakMap<object, CSSStyleDeclaration>} */
const watchedStyles = new WeakMap();
/** @type {WeakMap<object, CSSStyleDeclaration>} */
const realStyles = new WeakMap();
/** @type {ProxyHandler<Patched>} */
const STYLE_TRAPS = {
  get: (style, name) => allRecorded(style[name]),
  set: (style, name, value) =>
    Reflect.set(style, name, MAY_HAVE_ADDRESS.test(value) ? archivedStyle(value, styleBase(style)) : value),
};
/** @param {CSSStyleDeclaration} style */
const watchedStyle = (style) => {
  if (!watchedStyles.has(style)) {
    const watched = new Proxy(style, STYLE_TRAPS);
    watchedStyles.set(style, watched);
    realStyles.set(watched, style);
  }
  return watchedStyles.get(style);
};
for (const owner of [HTMLElement, SVGElement, CSSStyleRule, CSSFontFaceRule, CSSKeyframeRule])
  replaceProperty(owner, "style", { get: watchedStyle, set: (css) => archivedStyle(css) });
replaceMethod(window, "getComputedStyle", (native) => (...parts) => {
  const style = native(...parts);
  return style && watchedStyle(style);
});
for (const name of ["setProperty", "getPropertyValue", "getPropertyPriority", "removeProperty", "item"]) {
  replaceMethod(
    CSSStyleDeclaration.prototype,
    name,
    (native) =>
      function (...parts) {
        return allRecorded(withStyles(native).apply(realStyles.get(this) ?? this, parts));
      },
  );
}

/** @type {WeakMap<CSSStyleSheet, CSSStyleSheet>} */
const readableSheets = new WeakMap();
const realRules = nativeGetter(CSSStyleSheet, "cssRules");
/**
 * To an opaque origin, every linked sheet is foreign and has no readable rules. Scripts get those of a copy.
 * @this {CSSStyleSheet}
 */
const readRules = function () {
  try {
    return realRules(this);
  } catch {
    const copy = readableSheets.get(this) ?? new CSSStyleSheet();
    if (!readableSheets.has(this)) copy.replaceSync(requestNow(archived(this.href, "cs"))?.responseText ?? "");
    readableSheets.set(this, copy);
    return realRules(copy);
  }
};
for (const name of ["cssRules", "rules"])
  Object.defineProperty(CSSStyleSheet.prototype, name, { get: readRules, configurable: true });
