/** What is known about each HTML element, in one table, so that a tag needs one look-up. Pure. */

/** How an element affects its text. `html-text.ts` says which of these its descendants inherit. */
export const BLOCK = 1;
export const SKIPPED = 2;
export const BOILERPLATE = 4;
export const HEADING = 8;
export const TITLE = 16;
export const CONCEALED = 32;
export const FOREIGN = 64;
export const LINK = 128;
export const MAIN = 256;
/** A part of the main text, whose header is not that of the site. */
export const SECTION = 512;
/** Probably boilerplate. Its headings keep their weight, because peers check each other's scores. */
export const MENU = 1_024;
export const SUPERSCRIPT = 2_048;
export const SUBSCRIPT = 4_096;

export interface MarkupElement {
  /** Lower case. */
  readonly name: string;
  readonly kinds: number;
  /** It cannot have content. */
  readonly isVoid: boolean;
  /** Its content is text, whatever that looks like. */
  readonly isRaw: boolean;
  /** Its `role`, `class` and `id` are examined. Reading those of all elements would slow indexing down. */
  readonly isContainer: boolean;
  /** The elements that end when this one begins directly in them. */
  readonly ends: readonly string[];
}

/** As keys of an object, which are constant strings. V8 compares those by their addresses. */
const list = (names: string): readonly string[] =>
  Object.keys(Object.fromEntries(names.split(" ").map((name) => [name, 0])));
const each = <T>(names: string, value: T) => list(names).map((name) => [name, value] as const);

/** All others are blocks. */
const KINDS: ReadonlyMap<string, number> = new Map([
  ...each(
    "abbr acronym b bdi bdo big cite code data del dfn em font i ins kbd mark q s samp small span strong time tt u var wbr",
    0,
  ),
  ["a", LINK],
  ["sup", SUPERSCRIPT],
  ["sub", SUBSCRIPT],
  ["main", BLOCK | MAIN | SECTION],
  ...each("article section", BLOCK | SECTION),
  ...each("script style template iframe", BLOCK | SKIPPED),
  // These repeat on every page of a site, or replace something else. Their words can be found, but are stored after
  // those of the page.
  ...each("nav footer object select", BLOCK | BOILERPLATE),
  ...each("svg math", BLOCK | BOILERPLATE | FOREIGN),
  ...each("h1 h2 h3 h4 h5 h6", BLOCK | HEADING),
  // Shown only where scripts, frames or plug-ins do not work.
  ...each("noscript noframes noembed", BLOCK | CONCEALED),
]);

const ENDS: ReadonlyMap<string, readonly string[]> = new Map([
  ...each(
    "address article aside blockquote center details dialog div dl fieldset figcaption figure footer form header hr main menu nav ol p pre section summary table ul",
    list("p"),
  ),
  ...each("h1 h2 h3 h4 h5 h6", list("p h1 h2 h3 h4 h5 h6")),
  ...each("li", list("p li")),
  ...each("dt dd", list("p dt dd")),
  ...each("td th", list("p td th")),
  ...each("tr", list("p td th tr")),
  ...each("tbody tfoot", list("p td th tr thead tbody tfoot")),
  ...each("rt rp", list("rt rp")),
  ...each("a", list("a")),
  ...each("option", list("option")),
  ...each("optgroup", list("option optgroup")),
  ...each("button input select textarea", list("option optgroup select")),
  ...each("body", list("head")),
]);

const VOID = list("area base basefont bgsound br col embed frame hr img input keygen link meta param source track wbr");
export const RAW_ELEMENTS = list("iframe noembed noframes script style textarea title xmp plaintext");
const CONTAINERS = list("div ul ol table section article form");
/** Frequent, and without a rule. */
const PLAIN = list("html head thead label path g");

const NONE: readonly string[] = [];
const unknown = (name: string): MarkupElement => ({
  name,
  kinds: BLOCK,
  isVoid: false,
  isRaw: false,
  isContainer: false,
  ends: NONE,
});

const BY_NAME: ReadonlyMap<string, MarkupElement> = new Map(
  [...KINDS.keys(), ...ENDS.keys(), ...VOID, ...RAW_ELEMENTS, ...CONTAINERS, ...PLAIN].map((name) => [
    name,
    {
      name,
      kinds: KINDS.get(name) ?? BLOCK,
      isVoid: VOID.includes(name),
      isRaw: RAW_ELEMENTS.includes(name),
      isContainer: CONTAINERS.includes(name),
      ends: ENDS.get(name) ?? NONE,
    },
  ]),
);

/** @param name - lower case */
export const elementNamed = (name: string): MarkupElement => BY_NAME.get(name) ?? unknown(name);

const KEY_CHARS = 6;
const SLOT_BITS = 10;

/** Five bits for each letter, whatever its case, and for the digits 1 to 5; 0 for any other name. */
function keyOf(codes: Uint16Array, start: number, end: number): number {
  if (end - start > KEY_CHARS) return 0;
  let key = 0;
  for (let at = start; at < end; at += 1) {
    const code = codes[at] ?? 0;
    const letter = (code | 0x20) - 0x60;
    if (letter >= 1 && letter <= 26) key = (key << 5) | letter;
    else if (code >= 0x31 && code <= 0x35) key = (key << 5) | (code - 0x31 + 27);
    else return 0;
  }
  return key;
}

const slotOf = (key: number): number => Math.imul(key, 0x9e3779b1) >>> (32 - SLOT_BITS);
const KEYS = new Int32Array(2 ** SLOT_BITS);
const BY_SLOT: (MarkupElement | undefined)[] = Array.from(KEYS, () => undefined);
for (const [name, element] of BY_NAME) {
  const key = keyOf(Uint16Array.from(Buffer.from(name)), 0, name.length);
  if (key === 0) continue;
  let slot = slotOf(key);
  while (KEYS[slot] !== 0) slot = (slot + 1) % KEYS.length;
  KEYS[slot] = key;
  BY_SLOT[slot] = element;
}

/** Finds most elements with short names without copying the name. */
export function elementAt(codes: Uint16Array, start: number, end: number): MarkupElement | undefined {
  const key = keyOf(codes, start, end);
  let slot = slotOf(key);
  while (KEYS[slot] !== key && KEYS[slot] !== 0) slot = (slot + 1) % KEYS.length;
  return BY_SLOT[slot];
}

/** Whether an element is part of a line of text. */
export const isInline = (name: string): boolean => (elementNamed(name).kinds & BLOCK) === 0;
