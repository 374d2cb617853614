/** Reads style sheets, as far as they may hide or show the elements of a page. Pure. */
import { type Hiding, type Style, styleOf, trimmed, unescaped, withoutLiterals } from "./hiding-styles.ts";

const SIMPLE_SELECTOR = /^([a-z][a-z0-9]*)?([.#][\w-]+)$/i;
/** Browsers drop a whole rule if one of its selectors is invalid. These parts between combinators never are. */
const VALID_PART =
  /^(?=.)(?:[a-z][\w-]*|\*)?(?:[.#]-?[a-z_][\w-]*|\[[a-z][\w-]*\]|:(?:hover|focus|empty|:?before|:?after))*$/i;
const SELECTED_NAME = /[.#](?:[\w\u0080-\uffff-]|\\[\da-f]{1,6}\s?|\\.)+/gi;
/** Conditions such as `[open]` and `:not(.a)`. Without them, a selector matches more. */
const CONDITION = /\\.|\[[^[\]]*\]|\([^()]*\)/g;

/** Which styles a rule wins over: those of the browser and inherited ones, other rules too, or also a `style` attribute. */
const RANK = { element: 1, rule: 2, forced: 3 } as const;

interface Rule {
  readonly selectors: string;
  readonly style: Style;
  /** It is within another, such as `@media`, or has others within it. So it applies only for some readers. */
  readonly isNested: boolean;
}

export interface StyledElement {
  readonly name: string;
  /** Its classes and its id, each with its first sign. */
  readonly names: readonly string[];
  /** Of its attribute. */
  readonly style: Style | undefined;
  /** A script may change its classes, or the rules may not reach it. */
  readonly isScripted: boolean;
}

export function* rulesOf(sheet: string): Generator<Rule, void> {
  const open: { readonly selectors: string; declarations: string; isNested: boolean }[] = [];
  let from = 0;
  // The end of a sheet closes its last rule.
  const text = `${withoutLiterals(sheet)}}`;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    const before = text.slice(from, index);
    const rule = open.pop();
    from = index + 1;
    if (brace === "{") {
      const end = before.lastIndexOf(";") + 1;
      if (rule) open.push({ ...rule, declarations: rule.declarations + before.slice(0, end), isNested: true });
      open.push({ selectors: before.slice(end), declarations: "", isNested: rule !== undefined });
    } else if (rule) {
      yield { selectors: rule.selectors, style: styleOf(rule.declarations + before), isNested: rule.isNested };
    }
  }
}

/** What the rules of a page say about one way of hiding. */
export class HidingRules {
  readonly way: Hiding;
  /** Selectors such as `.note` and `p#note`. */
  readonly #hiding = new Set<string>();
  /** The highest rank of the rules that may undo it, by class or id with its first sign, by element, or by `*`. */
  readonly #undoing = new Map<string, number>();

  constructor(way: Hiding) {
    this.way = way;
  }

  /** @param appliesAlways - of its sheet */
  add({ selectors, style, isNested }: Rule, appliesAlways: boolean): void {
    if (this.way.hides(style.values)) {
      if (appliesAlways && !isNested) this.#addHiding(selectors);
    } else if (this.#isUndoneBy(style.values.keys())) {
      const least = this.#isUndoneBy(style.forced) ? RANK.forced : 0;
      for (const [subject, rank] of subjectsOf(selectors))
        this.#undoing.set(subject.toLowerCase(), Math.max(least, rank, this.#rankOf(subject)));
    }
  }

  /** @param isByDefault - whether the browser or an outer element hides it in this way */
  hides(element: StyledElement, isByDefault: boolean): boolean {
    const needed = this.#rankToUndo(element, isByDefault);
    return needed > 0 && [...element.names, element.name, "*"].every((one) => this.#rankOf(one) < needed);
  }

  /** Whether its own style, or a rule that names it, may undo this way of hiding. */
  singlesOut({ name, names, style }: StyledElement): boolean {
    if (style !== undefined && this.#isUndoneBy(style.values.keys())) return !this.way.hides(style.values);
    return [name, ...names].some((one) => this.#rankOf(one) > 0);
  }

  /** In a page without a document type, the case of classes and ids does not matter. */
  #rankOf(subject: string): number {
    return this.#undoing.get(subject.toLowerCase()) ?? 0;
  }

  /** 0 if nothing hides it. */
  #rankToUndo({ name, names, style, isScripted }: StyledElement, isByDefault: boolean): number {
    if (style !== undefined && this.way.hides(style.values)) return RANK.forced;
    if (style !== undefined && this.#isUndoneBy(style.values.keys())) return 0;
    if (!isScripted && names.some((one) => this.#hiding.has(one) || this.#hiding.has(name + one))) return RANK.rule;
    return isByDefault ? RANK.element : 0;
  }

  #isUndoneBy(properties: Iterable<string>): boolean {
    return [...properties].some((property) => this.way.undoneBy.test(property));
  }

  #addHiding(selectors: string): void {
    const list = selectors.split(",").map(trimmed);
    const partsOf = (selector: string) => selector.replace(/[ \t\n\f\r]+/g, " ").split(/ ?[>+~] ?| /);
    if (!list.flatMap(partsOf).every((part) => VALID_PART.test(part))) return;
    for (const selector of list) {
      const [, element = "", name] = SIMPLE_SELECTOR.exec(selector) ?? [];
      if (name !== undefined) this.#hiding.add(element.toLowerCase() + name);
    }
  }
}

/** What the elements that a list of selectors matches must have, with the rank of each selector. */
function subjectsOf(selectors: string): readonly (readonly [string, number])[] {
  const plain = selectors.replace(CONDITION, (found) => (found[0] === "\\" ? found : "&"));
  // Conditions within conditions.
  if (/(?<!\\)[()]/.test(plain)) return [["*", RANK.rule]];
  return plain.split(/(?<!\\),/).flatMap((selector) => {
    const shape = selector.replace(SELECTED_NAME, ".").trim();
    const last = shape.split(/[\s>+~]/).at(-1) ?? "";
    // Steps of animations, and text that a rule adds.
    if (/^(?:from|to|[\d.]*%)$|:(?:before|after)$/.test(last)) return [];
    const subject = last.includes(".")
      ? unescaped(selector.match(SELECTED_NAME)?.at(-1) ?? "*")
      : /^[a-z][\w-]*/i.exec(last)?.[0].toLowerCase();
    return [[subject ?? "*", /[.:&@]/.test(shape) ? RANK.rule : RANK.element] as const];
  });
}
