/**
 * Decides which elements of a page no reader can see. A missed change is worse than a needless one, so a hidden element
 * counts as seen if the page has a way to show it: a tab, a folded section, a dialog or another rule. Only the styles in
 * the page itself are read. Pure.
 */
import { GeneratedText } from "./generated-text.ts";
import { HIDINGS, type Hiding, NOT_DISPLAYED, styleOf, TINY, TRANSPARENT, withoutLiterals } from "./hiding-styles.ts";
import type { Attributes, PageTree, Vocabulary } from "./page-tree.ts";
import { inlineFileOf } from "./shown-attributes.ts";
import { HidingRules, rulesOf, type StyledElement } from "./style-sheets.ts";

/** A `Hiding`: the text is not seen, but that of an inner element may be. */
export type Sight = "seen" | "hidden" | Hiding;

/** Attributes with which a control names what it shows. */
const CONTROLLING = /^(?:aria-controls|popovertarget|commandfor|data-[\w-]*(?:target|toggle|tab|open))$/;
const QUOTED_NAME = /["'`][#.]?([\w:-]{1,100})["'`]/g;
const PROGRAM = /^$|module|script/i;
/** Browsers do not display them, unless a style says so. */
const UNDISPLAYED: ReadonlySet<string> = new Set(["script", "style", "datalist", "noframes", "noembed"]);
/** Style sheets in them do not apply to the page. */
const INERT: ReadonlySet<string> = new Set(["noscript", "template"]);

interface PlacedElement {
  readonly name: string;
  readonly attributes: Attributes;
  readonly vocabulary: Vocabulary;
  /** The rules of the page do not apply there. */
  readonly isInShadow: boolean;
}

export class PageSight {
  readonly generated = new GeneratedText();
  /** As written in the page. */
  base: string | undefined;
  #hasScripts = false;
  /** A policy of the page may make browsers ignore its styles. */
  #hasPolicy = false;
  /** Ids and classes that controls or scripts name. */
  readonly #named = new Set<string>();
  readonly #rules: readonly HidingRules[];

  constructor(page: PageTree) {
    const sheets: { text: string; readonly isUnconditional: boolean }[] = [];
    const open: string[] = [];
    let inert = 0;
    page.visit({
      open: (name, attributes, vocabulary) => {
        open.push(name);
        if (INERT.has(name)) inert += 1;
        const isUnconditional = inert === 0 && vocabulary !== "other" && appliesAlways(attributes);
        if (name === "style") sheets.push({ text: "", isUnconditional });
        if (name === "link") sheets.push(...linkedSheet(attributes));
        if (name === "base" && inert === 0 && vocabulary === "html") this.base ??= attributes["href"];
        this.#noteStyles(name, attributes);
        this.#noteControl(name, attributes);
      },
      close: () => {
        if (INERT.has(open.pop() ?? "")) inert -= 1;
      },
      text: (text) => {
        const sheet = sheets.at(-1);
        if (open.at(-1) === "style" && sheet !== undefined) sheet.text += text;
        if (open.at(-1) === "script") this.#noteCode(text);
      },
    });
    // Scripts fade elements in.
    this.#rules = HIDINGS.filter((way) => !(way === TRANSPARENT && this.#hasScripts)).map(
      (way) => new HidingRules(way),
    );
    for (const { text, isUnconditional } of sheets) {
      this.generated.add(text);
      for (const rule of rulesOf(text))
        for (const rules of this.#rules) rules.add(rule, isUnconditional && !this.#hasPolicy);
    }
  }

  of(placed: PlacedElement, outer: Sight): Sight {
    const { name, attributes, vocabulary } = placed;
    if (outer === "hidden") return "hidden";
    const element = this.#elementOf(placed);
    if (vocabulary === "html" && UNDISPLAYED.has(name)) return this.#isDisplayed(element) ? outer : "hidden";
    const { class: classes, id = "", role } = attributes;
    // Many pages hide the whole document until their scripts have run.
    if (name === "html" || name === "body" || role === "tabpanel" || this.#named.has(id)) return "seen";
    // Layouts remove the gaps between columns with a size of zero, and give the columns a size by their class.
    const inherited = outer === TINY && classes !== undefined ? "seen" : outer;
    const byDefault = isHiddenByBrowser(placed) ? NOT_DISPLAYED : inherited;
    const hiding = this.#rules.filter((rules) => rules.hides(element, rules.way === byDefault));
    return hiding.some(({ way }) => !way.isInherited) ? "hidden" : (hiding[0]?.way ?? "seen");
  }

  /** Rules for all elements do not count. Many pages have one somewhere, and their scripts differ in each response. */
  #isDisplayed(element: StyledElement): boolean {
    return this.#rules.some((rules) => rules.way === NOT_DISPLAYED && rules.singlesOut(element));
  }

  #elementOf({ name, attributes, isInShadow }: PlacedElement): StyledElement {
    const { class: classes, id } = attributes;
    const style = this.#hasPolicy ? undefined : attributes["style"];
    const names = [...(classes?.match(/[^ \t\n\f\r]+/g) ?? []).map((one) => `.${one}`), ...(id ? [`#${id}`] : [])];
    const isScripted = isInShadow || names.some((one) => this.#named.has(one.slice(1)));
    return { name, names, isScripted, style: style === undefined ? undefined : styleOf(withoutLiterals(style)) };
  }

  #noteStyles(name: string, attributes: Attributes): void {
    const { style = "" } = attributes;
    this.#hasPolicy ||= name === "meta" && forbidsStyles(attributes);
    // `content` needs a rule.
    if (/--|list-style|quotes/i.test(style)) this.generated.add(style);
  }

  #noteControl(name: string, attributes: Attributes): void {
    this.#hasScripts ||= name === "script" && PROGRAM.test(attributes["type"] ?? "");
    for (const [attribute, value] of Object.entries(attributes)) {
      if (attribute.startsWith("on")) this.#noteCode(value);
      if (CONTROLLING.test(attribute) || (attribute === "href" && value.startsWith("#")))
        for (const [id] of value.matchAll(/[^\s#]+/g)) this.#named.add(id);
    }
  }

  #noteCode(code: string): void {
    for (const [, name = ""] of code.matchAll(QUOTED_NAME)) this.#named.add(name);
  }
}

/** With `until-found`, browsers search the text and unfold it. */
function isHiddenByBrowser({ name, attributes: { hidden, open }, vocabulary }: PlacedElement): boolean {
  if (vocabulary !== "html") return false;
  return (hidden !== undefined && hidden.toLowerCase() !== "until-found") || (name === "dialog" && open === undefined);
}

function linkedSheet({ href }: Attributes) {
  const linked = inlineFileOf(href);
  return linked?.mime === "text/css" ? [{ text: linked.text, isUnconditional: false }] : [];
}

function forbidsStyles({ "http-equiv": header = "", content = "" }: Attributes): boolean {
  if (header.toLowerCase() !== "content-security-policy") return false;
  const ofStyles = content.match(/style-src[^;]*/gi) ?? content.match(/default-src[^;]*/gi) ?? [];
  return ofStyles.some((directive) => !directive.includes("'unsafe-inline'") || /'(?:nonce|sha\d+)-/i.test(directive));
}

function appliesAlways({ media = "", type = "", title }: Attributes): boolean {
  return /^(?:|all|screen)$/i.test(media.trim()) && /^(?:|text\/css)$/i.test(type) && title === undefined;
}
