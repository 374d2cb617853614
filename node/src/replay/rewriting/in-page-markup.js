/**
 * Rewrites the attributes and the markup that scripts write, as `markup.ts` does with a page's source. Runs in the
 * browser after `in-page-styles.js`.
 */

/** Precedes the name of an attribute that holds the original text of a rewritten one. */
const ORIGINAL = "data-archived-";
/**
 * Purposes by element and attribute. `*`: any element.
 * @type {Record<string, string>}
 */
const PURPOSES = {
  "a href": "mp",
  "area href": "mp",
  "form action": "mp",
  "button formaction": "mp",
  "input formaction": "mp",
  "base href": "mp",
  "img src": "im",
  "input src": "im",
  "image href": "im",
  "feimage href": "im",
  "use href": "im",
  "video poster": "im",
  "script src": "js",
  "iframe src": "if",
  "frame src": "if",
  "object data": "oe",
  "* src": "oe",
  "* background": "im",
};
/** The attributes whose original text is kept. */
const KEPT = /^(?:(?:xlink:)?href|src|(?:image)?srcset|(?:form)?action|data|poster|background|cite|longdesc|lowsrc)$/;
/** These would block resources from the archive. */
const REFUSED = /^(?:integrity|ping)$/;
const SCRIPT_TYPE = /^(?:$|module$|(?:text|application)\/(?:x-)?(?:java|ecma)script)/i;
const SCRIPT_URL = /^\s*javascript:/i;
const CANDIDATE = /([\s,]*)(?:(\S*[^\s,])(,+(?=\s|$))|(\S+)(\s[^,]*)?)/g;

/** @param {string} name - of an attribute, in lower case */
const originalName = (name) => ORIGINAL + name.replace(":", "-");

/** @param {string} list */
const archivedList = (list) =>
  list
    .trim()
    .replace(
      CANDIDATE,
      (_all, before, alone, commas, described, rest) =>
        before + archived(alone ?? described, "im") + (commas ?? rest ?? ""),
    );

/** @param {(name: string) => string | null | undefined} other - reads another attribute of the element */
const linkPurpose = (other) => {
  const use = `${other("rel")} ${other("as")}`;
  if (/modulepreload|script/i.test(use)) return "js";
  if (/icon|image/i.test(use)) return "im";
  return /style/i.test(use) || !other("rel") ? "cs" : "oe";
};

/**
 * A frame with `srcdoc` is a page of its own, which needs these scripts too.
 * @param {string} markup
 */
const archivedInnerPage = (markup) => {
  const settings = escapedValue(innerSettings(baseUrl()));
  const code = `(${runInPage})(JSON.parse(document.currentScript.dataset.page));document.currentScript.remove()`;
  return `<${"script"} data-page="${settings}">${code}</${"script"}>${archivedMarkup(markup)}`;
};
/** @param {string} markup */
const withoutOwnScript = (markup) => markup.replace(/<[s]cript data-page=[\s\S]*?<\/script>/, "");

/**
 * @param {string} tag - in lower case, as the name
 * @param {string} name
 * @param {string} value
 * @param {(name: string) => string | null | undefined} other - reads another attribute of the element
 * @returns {string}
 */
const changedValue = (tag, name, value, other) => {
  if (name === "style") return archivedStyle(value);
  if (name === "srcdoc") return archivedInnerPage(withoutOwnScript(value));
  if (name.startsWith("on") && name in HTMLBodyElement.prototype) return archivedCode(value);
  if (!KEPT.test(name)) return value;
  if (name.endsWith("srcset")) return archivedList(value);
  if (SCRIPT_URL.test(value)) return archivedCode(value);
  const key = `${tag} ${name.replace("xlink:", "")}`;
  const purpose = key === "link href" ? linkPurpose(other) : (PURPOSES[key] ?? PURPOSES[`* ${name}`]);
  return purpose === undefined ? value : archived(value, purpose);
};

const setNativeMarkup = /** @type {PatchedMethod} */ (
  Object.getOwnPropertyDescriptor(Element.prototype, "innerHTML")?.set
);
const decoder = document.createElementNS("http://www.w3.org/1999/xhtml", "template");
/**
 * The value of an attribute, as the parser reads it.
 * @param {string} written - with its quotes
 */
const attributeValue = (written) => {
  if (!written.includes("&")) return /^["']/.test(written) ? written.slice(1, -1) : written;
  setNativeMarkup.call(decoder, `<i title=${written}></i>`);
  return getAttribute.call(/** @type {Patched} */ (decoder).content.firstChild, "title") ?? "";
};

const ATTRIBUTES = String.raw`(?:=\s*"[^"]*"|=\s*'[^']*'|[^>])*?`;
/** A comment, an element whose content is text, or a start tag. */
const MARKUP = new RegExp(
  String.raw`<[!]--[^]*?(?:-->|$)|<(script|style|textarea|title)(?=[\s/>])(${ATTRIBUTES})>([^]*?)(?=</\1|$)|<([a-z][^\s/>]*)(${ATTRIBUTES})(?:>|$)`,
  "gi",
);
const ATTRIBUTE = /([^\s"'/=]+)\s*=\s*("[^"]*"|'[^']*'|[^\s"']\S*)/g;

/**
 * @param {string} attributes - the text of a start tag after its name
 * @returns {(name: string) => string | undefined}
 */
const attributeReader = (attributes) => {
  /** @type {Map<string, string> | undefined} */
  let all;
  return (wanted) => {
    all ??= new Map(
      Array.from(attributes.matchAll(ATTRIBUTE), ([, name = "", value = ""]) => [name.toLowerCase(), value]),
    );
    const written = all.get(wanted);
    return written && attributeValue(written);
  };
};

/**
 * @param {string} tag
 * @param {string} attributes
 */
const archivedAttributes = (tag, attributes) => {
  const other = attributeReader(attributes);
  return attributes.replace(ATTRIBUTE, (all, /** @type {string} */ written, /** @type {string} */ quoted) => {
    const name = written.toLowerCase();
    if (REFUSED.test(name)) return "";
    const value = attributeValue(quoted);
    const next = changedValue(tag.toLowerCase(), name, value, other);
    if (next === value) return all;
    const isKept = KEPT.test(name) && !value.includes(ownPath) && other(originalName(name)) === undefined;
    return `${written}="${escapedValue(next)}"${isKept ? ` ${originalName(name)}="${escapedValue(value)}"` : ""}`;
  });
};

/**
 * Rewrites the text of an element, if it is a script or a style sheet.
 * @param {string} tag - in lower case
 * @param {string | null | undefined} type
 * @param {string} text
 */
const archivedText = (tag, type, text) => {
  if (tag === "style") return archivedStyle(text);
  return tag === "script" && SCRIPT_TYPE.test(type ?? "") ? archivedCode(text) : text;
};

/**
 * Rewrites markup before the browser acts on it.
 * @param {Patched} markup
 * @returns {string}
 */
const archivedMarkup = (markup) => {
  if (markup === null) return markup;
  return String(markup).replace(MARKUP, (all, rawTag, rawAttributes, text, tag, attributes) => {
    if (rawTag === undefined) return tag && all.endsWith(">") ? `<${tag}${archivedAttributes(tag, attributes)}>` : all;
    const content = archivedText(rawTag.toLowerCase(), attributeReader(rawAttributes)("type"), text);
    return `<${rawTag}${archivedAttributes(rawTag, rawAttributes)}>${content}`;
  });
};

const SERIALIZED_TAG = /<[a-z][^\s>]*(?: [^\s=>]+="[^"]*")+/gi;
const SERIALIZED_ATTRIBUTE = / ([^\s=>]+)="([^"]*)"/g;
/**
 * Undoes the rewriting in markup that the browser has serialized.
 * @param {string} markup
 */
const originalMarkup = (markup) => {
  if (!markup.includes(ORIGINAL)) return allRecorded(markup);
  const restored = markup.replace(SERIALIZED_TAG, (tag) => {
    if (!tag.includes(ORIGINAL)) return tag;
    const values = new Map(Array.from(tag.matchAll(SERIALIZED_ATTRIBUTE), ([, name, value]) => [name, value]));
    return tag.replace(SERIALIZED_ATTRIBUTE, (_all, /** @type {string} */ name, value) =>
      name.startsWith(ORIGINAL) ? "" : ` ${name}="${values.get(originalName(name)) ?? value}"`,
    );
  });
  return allRecorded(restored);
};
