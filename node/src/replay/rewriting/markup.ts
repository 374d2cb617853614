/**
 * Rewrites the URLs in an HTML page or SVG image to point into the archive, and inserts a script before those of the
 * page. Every byte outside the rewritten attributes and styles stays unchanged. Pure.
 *
 * The page is passed as one character per byte, because markup looks the same in all ASCII-compatible character sets.
 */
import { decodeHTMLAttribute } from "entities";
import { type AttributeOffsets, visitMarkup } from "../../search/text/html-tokenizer.ts";
import {
  CANDIDATE_LISTS,
  DROPPED,
  holdsAddress,
  ORIGINAL_PREFIX,
  purposeOf,
  WITH_ADDRESS,
} from "./address-attributes.ts";
import type { PageAddresses } from "./archived-addresses.ts";
import { EditedText } from "./edited-text.ts";
import { inertRuns } from "./inert-markup.ts";
import { rewriteStyle } from "./style.ts";

export interface MarkupRules {
  readonly addresses: PageAddresses;
  /** Rewrites inline scripts and event handlers; absent: they stay unchanged. */
  readonly changeScript?: ((script: string) => string) | undefined;
  /** The same for import maps. */
  readonly changeImportMap?: ((json: string) => string) | undefined;
  /** The text of a rewritten URL attribute is kept in a second one, for scripts and selectors. */
  readonly keepsOriginals?: boolean;
  /** Decodes bytes with the character set of the page. */
  readonly decode: (bytes: string) => string;
  /** Markup that is put before everything that runs or is loaded; empty for none. */
  readonly first: string;
  /** The same for a `srcdoc` page; absent: none. */
  readonly firstWithin?: (html: string) => string;
  /** Inserted first in `srcdoc` pages whose frame has an opaque origin; absent: nothing. */
  readonly firstSandboxed?: string;
  /** Nesting depth of a `srcdoc` page; absent: 0. */
  readonly depth?: number;
}

/** Maximum nesting of `srcdoc` pages. Each contains the text of all nested ones, so deep nesting would be very slow. */
const MAX_DEPTH = 4;

/** Matches the first character of text, skipping a byte order mark. */
const TEXT_CHAR = /[^\s\u00ef\u00bb\u00bf]/;
/**
 * One candidate of `srcset`: a URL followed by a comma, or a URL with a descriptor. Adjacent parts never match the same
 * text, which avoids backtracking.
 */
const CANDIDATE = /([\s,]*)(?:(\S*[^\s,])(,+(?=\s|$))|(\S+)(\s[^,]*)?)/g;
const REFRESH = /^([\d.\s]*[;,]?\s*(?:url\s*=\s*)?["']?)([^"']*)/i;
/** Attributes that are inspected in addition to those that hold only a URL. */
const INSPECTED: ReadonlySet<string> = new Set(["content", "crossorigin", "http-equiv", "srcdoc", "style", "type"]);
const RELEVANT = [...DROPPED, ...CANDIDATE_LISTS, ...WITH_ADDRESS, ...INSPECTED];
const endOfInert = inertRuns(RELEVANT);
const EXECUTABLE = /^(?:$|module$|(?:text|application)\/(?:x-)?(?:java|ecma)script)/i;
const SCRIPT_URL = /^\s*javascript:/i;
const NEEDS_ESCAPE = /[&"<\x80-\uffff]/;
const NON_ASCII = /[^\0-\x7f]/gu;

interface RewrittenMarkup {
  readonly text: string;
  /** Where `first` starts in the text; `undefined` if it was not inserted. */
  readonly firstAt: number | undefined;
}

export function rewriteMarkup(html: string, rules: MarkupRules): RewrittenMarkup {
  return new MarkupWriter(html, rules).rewritten();
}

class MarkupWriter {
  readonly #html: string;
  readonly #rules: MarkupRules;
  readonly #edited: EditedText;
  /** Attributes of the current tag. */
  #attributes: AttributeOffsets[] = [];
  /** Names of the attributes seen so far. Browsers use the first of several with the same name. */
  readonly #seenNames = new Set<string>();
  #hasFirst: boolean;
  #firstAt: number | undefined;
  /** Rewrites the content of the raw text element that the parser is in, if any. */
  #changeText: ((text: string) => string) | undefined;
  #svgDepth = 0;

  constructor(html: string, rules: MarkupRules) {
    this.#html = html;
    this.#rules = rules;
    this.#edited = new EditedText(html);
    this.#hasFirst = rules.first === "";
  }

  rewritten(): RewrittenMarkup {
    visitMarkup(this.#html, {
      isDone: () => this.#edited.isFull,
      skip: (from) => (this.#hasFirst && this.#changeText === undefined ? endOfInert(this.#html, from) : from),
      attribute: (place) => {
        // Most tags have one attribute, and the first `push` would reserve room for 17.
        if (this.#attributes.length === 0) this.#attributes = [place];
        else this.#attributes.push(place);
      },
      open: (name, _told, hasSlash, from, to) => {
        this.#open(name, from, to);
        if (this.#attributes.length > 0) this.#attributes = [];
        // Clearing allocates a new table, and most tags have no attribute of interest.
        if (this.#seenNames.size > 0) this.#seenNames.clear();
        if (name === "svg" && !hasSlash) this.#svgDepth += 1;
        return !(hasSlash && this.#svgDepth > 0);
      },
      close: (name) => {
        if (name === "svg") this.#svgDepth = Math.max(0, this.#svgDepth - 1);
        this.#changeText = undefined;
      },
      text: (text, from) => this.#text(text, from),
    });
    if (!this.#hasFirst) this.#putFirst(this.#html.length);
    return { text: this.#edited.toString(), firstAt: this.#firstAt };
  }

  #putFirst(at: number): void {
    this.#hasFirst = true;
    this.#firstAt = this.#edited.replace(at, at, this.#rules.first);
  }

  #open(name: string, from: number, to: number): void {
    if (!this.#hasFirst && name !== "html" && name !== "head") this.#putFirst(from);
    for (const place of this.#attributes) this.#attribute(name, place);
    if (!this.#hasFirst && name === "head") this.#putFirst(to);
    this.#changeText = this.#changeOfContent(name);
  }

  #text(text: string, from: number): void {
    if (!this.#hasFirst && TEXT_CHAR.test(text)) this.#putFirst(from);
    const changed = this.#changeText?.(text) ?? text;
    if (changed !== text) this.#edited.replace(from, from + text.length, changed);
  }

  /** Scripts are rewritten only if our own script precedes them. */
  get #changeScript(): MarkupRules["changeScript"] {
    return this.#rules.first === "" ? undefined : this.#rules.changeScript;
  }

  #changeOfContent(element: string): ((text: string) => string) | undefined {
    if (element === "style") return (text) => this.#style(text);
    if (element !== "script") return undefined;
    const type = this.#valueOf("type")?.trim() ?? "";
    if (/^importmap$/i.test(type)) return this.#rules.changeImportMap;
    // Other types are data.
    return EXECUTABLE.test(type) ? this.#changeScript : undefined;
  }

  #style(text: string): string {
    const { addresses, decode, keepsOriginals } = this.#rules;
    return rewriteStyle(text, (address, purpose) => addresses.of(decode(address), purpose), keepsOriginals);
  }

  #attribute(element: string, place: AttributeOffsets): void {
    if (!mayMatter(this.#html, place)) return;
    const name = this.#html.slice(place.name, place.nameEnd).toLowerCase();
    const isDropped = DROPPED.has(name);
    const isAddress = CANDIDATE_LISTS.has(name) || holdsAddress(name);
    if (!isDropped && !isAddress && !INSPECTED.has(name) && !name.startsWith("on")) return;
    const isRepeated = this.#seenNames.has(name);
    this.#seenNames.add(name);
    // Duplicates are removed: one would take effect if the first were dropped, and a page may repeat one a million
    // times.
    if (isDropped || isRepeated || this.#isPolicy(element, name)) {
      this.#edited.replace(place.name, place.end, "");
      return;
    }
    this.#replaceValue(element, name, place, isAddress && this.#rules.keepsOriginals === true);
  }

  #replaceValue(element: string, name: string, place: AttributeOffsets, isKept: boolean): void {
    const original = this.#valueAt(place);
    const isScript = name.startsWith("on") || (holdsAddress(name) && SCRIPT_URL.test(original));
    const value = isScript ? this.#changeScript?.(original) : this.#changed(element, name, original);
    if (value === undefined || value === original) return;
    // An attribute without a value has no `=` for a new one to follow. A bare `crossorigin` already means `anonymous`.
    if (place.value === place.end) return;
    const kept = isKept ? ` ${ORIGINAL_PREFIX}${name.replace(":", "-")}=${quoted(original)}` : "";
    this.#edited.replace(place.value, place.end, quoted(value) + kept);
  }

  /** Returns the new value. `undefined` or the same value means no change. */
  #changed(element: string, name: string, value: string): string | undefined {
    const { addresses } = this.#rules;
    if (name === "style") return rewriteStyle(value, (address, purpose) => addresses.of(address, purpose));
    if (CANDIDATE_LISTS.has(name)) return candidatesIn(value, (address) => addresses.of(address, "im") ?? address);
    if (name === "srcdoc") return this.#innerPage(value, isSandboxed(this.#valueOf("sandbox")));
    if (name === "crossorigin") return "anonymous";
    // Speculation rules make a browser prefetch pages regardless of the page's policy.
    if (name === "type") return /^speculationrules$/i.test(value) ? "text/plain" : undefined;
    if (name === "content" && this.#valueOf("http-equiv")?.toLowerCase() === "refresh") {
      return value.replace(REFRESH, (all, start: string, address: string) => {
        const archived = addresses.of(address, "mp");
        return archived === undefined ? all : start + archived;
      });
    }
    if (element === "base" && name === "href") return addresses.rebase(value);
    const purpose = purposeOf(element, name, (other) => this.#valueOf(other));
    return purpose === undefined ? undefined : addresses.of(value, purpose, element);
  }

  /** The page's own policy would block resources from the archive. */
  #isPolicy(element: string, name: string): boolean {
    return element === "meta" && name === "http-equiv" && /^content-security/i.test(this.#valueOf(name) ?? "");
  }

  /** Rewrites a `srcdoc` page. Only the page's Content Security Policy keeps frames inside it within the archive. */
  #innerPage(html: string, hasNoOrigin: boolean): string {
    const { firstWithin, firstSandboxed = "", depth = 0 } = this.#rules;
    // Deeper frames are not rewritten; they inherit this frame's policy.
    if (depth === MAX_DEPTH) return firstSandboxed + html;
    const decode = (text: string) => text;
    const rules = { ...this.#rules, decode, first: firstWithin?.(html) ?? "", depth: depth + 1 };
    return (hasNoOrigin ? firstSandboxed : "") + rewriteMarkup(html, rules).text;
  }

  #valueOf(name: string): string | undefined {
    const place = this.#attributes.find(
      ({ name: from, nameEnd }) =>
        nameEnd - from === name.length && this.#html.slice(from, nameEnd).toLowerCase() === name,
    );
    return place === undefined ? undefined : this.#valueAt(place);
  }

  #valueAt({ value, end }: AttributeOffsets): string {
    const raw = this.#html.slice(value, end);
    const bare = /^["']/.test(raw) ? raw.slice(1, -1) : raw;
    const text = this.#rules.decode(bare);
    return text.includes("&") ? decodeHTMLAttribute(text) : text;
  }
}

/** Attributes are told apart by length and first letter, before their names are copied. */
const shapeOf = (length: number, first: number): number => length * 0x10000 + (first | 0x20);
const SHAPES: ReadonlySet<number> = new Set(RELEVANT.map((name) => shapeOf(name.length, name.charCodeAt(0))));
const FIRST_OF_HANDLER = "o".charCodeAt(0);

/** False for most attributes that stay unchanged, such as `class` and `id`. */
function mayMatter(html: string, { name, nameEnd }: AttributeOffsets): boolean {
  const first = html.charCodeAt(name);
  return (first | 0x20) === FIRST_OF_HANDLER || SHAPES.has(shapeOf(nameEnd - name, first));
}

/** Whether a frame with this attribute has an opaque origin. */
function isSandboxed(sandbox: string | undefined): boolean {
  return (
    sandbox !== undefined &&
    !sandbox
      .toLowerCase()
      .split(/[\t\n\f\r ]/)
      .includes("allow-same-origin")
  );
}

function candidatesIn(list: string, addressOf: (address: string) => string): string {
  return list
    .trim()
    .replace(
      CANDIDATE,
      (
        _all,
        before: string,
        alone: string | undefined,
        commas: string | undefined,
        described: string = "",
        rest: string = "",
      ) => (alone === undefined ? before + addressOf(described) + rest : before + addressOf(alone) + (commas ?? "")),
    );
}

/** Quotes an attribute value so that it is valid in any ASCII-compatible character set. */
export function quoted(value: string): string {
  if (!NEEDS_ESCAPE.test(value)) return `"${value}"`;
  const escaped = value.replaceAll("&", "&amp;").replaceAll('"', "&quot;").replaceAll("<", "&lt;");
  return `"${escaped.replace(NON_ASCII, (char) => `&#${char.codePointAt(0)};`)}"`;
}
