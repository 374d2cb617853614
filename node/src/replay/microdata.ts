/** Reads the microdata of a page into objects like those of JSON-LD. Pure. */
import { type ElementVisitor, visitElements } from "../search/text/html-text.ts";

type Item = Record<string, unknown[]>;

interface OpenElement {
  readonly name: string;
  /** The item that the properties inside of it belong to. */
  readonly item: Item | undefined;
  /** The values that its text is a part of. */
  readonly texts: readonly { "@value": string }[];
}

const WITHOUT_TEXT: ReadonlySet<string> = new Set(["script", "style", "svg", "template"]);
const MAX_DEPTH = 256;
const MAX_PROPERTIES = 8;
const MAX_VALUE_CHARS = 300;

const newItem = (type = ""): Item => Object.assign(Object.create(null) as Item, { "@type": [type] });

/** The items that are no property of another one. */
export function microdataOf(html: string): readonly unknown[] {
  const roots: Item[] = [];
  const open: OpenElement[] = [];
  const visitor: ElementVisitor = {
    wantsAllAttributes: true,
    get isForeign() {
      return open.some(({ name }) => name === "svg");
    },
    open: (name, attributes) => {
      if (open.length > MAX_DEPTH) return;
      const outer = open.at(-1);
      const { item = outer?.item, text = [] } = addValue(attributes, outer?.item, roots) ?? {};
      const texts = WITHOUT_TEXT.has(name) ? [] : (outer?.texts ?? []).concat(text).slice(-MAX_PROPERTIES);
      open.push({ name, item, texts });
    },
    closeInnermost: (names) => {
      while (names.includes(open.at(-1)?.name ?? "")) open.pop();
    },
    close: (name) => {
      const ended = open.findLastIndex((element) => element.name === name);
      if (ended >= 0) open.length = ended;
    },
    text: (part) => {
      const texts = open.at(-1)?.texts.filter((text) => text["@value"].length < MAX_VALUE_CHARS) ?? [];
      const added = texts.length === 0 ? "" : part.replace(/\s+/g, " ").slice(0, MAX_VALUE_CHARS);
      for (const text of texts) text["@value"] += added;
    },
  };
  if (/itemscope/i.test(html)) visitElements(html, "html", visitor, () => open.length > MAX_DEPTH);
  return roots;
}

function addValue(
  { itemscope, itemtype, itemprop, content, datetime }: Readonly<Record<string, string>>,
  outer: Item | undefined,
  roots: Item[],
): { readonly item: Item; readonly text: OpenElement["texts"][number] | undefined } | undefined {
  const item = itemscope === undefined ? undefined : newItem(itemtype);
  if (itemprop === undefined || outer === undefined) {
    if (item !== undefined) roots.push(item);
    return item && { item, text: undefined };
  }
  const given = item ?? content ?? datetime;
  const text = given === undefined ? { "@value": "" } : undefined;
  for (const property of itemprop.split(/\s+/, MAX_PROPERTIES)) {
    outer[property] ??= [];
    outer[property].push(given ?? text);
  }
  return { item: item ?? outer, text };
}
