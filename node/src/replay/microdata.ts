/** Reads the microdata of a page into objects like those of JSON-LD. Pure. */
import { isVoid } from "../search/text/html-text.ts";
import { visitMarkup } from "../search/text/html-tokenizer.ts";

type Item = Record<string, unknown[]>;

/** An open element that is an item or a property. */
interface Marked {
  readonly name: string;
  /** The item that the properties inside of it belong to. */
  readonly item: Item;
  /** Absent unless its text is its value. */
  readonly text: { "@value": string } | undefined;
  /** Open elements of the same name inside of it. */
  inner: number;
}

const MAX_DEPTH = 32;
const MAX_PROPERTIES = 8;
const MAX_VALUE_CHARS = 300;

const newItem = (type = ""): Item => Object.assign(Object.create(null) as Item, { "@type": [type] });

/** The items that are no property of another one. */
export function microdataOf(html: string): readonly unknown[] {
  const roots: Item[] = [];
  const open: Marked[] = [];
  visitMarkup(html, {
    wantsAllAttributes: true,
    isDone: () => open.length > MAX_DEPTH,
    open: (name, attributes) => {
      for (const outer of open) outer.inner += Number(outer.name === name);
      const marked = addValue(attributes, open.at(-1)?.item, roots);
      if (marked !== undefined && !isVoid(name)) open.push({ ...marked, name, inner: 0 });
      return true;
    },
    close: (name) => {
      for (const outer of open) outer.inner -= Number(outer.name === name);
      const ended = open.findIndex(({ inner }) => inner < 0);
      if (ended >= 0) open.length = ended;
    },
    text: (part) => {
      for (const { text } of open) {
        if (text !== undefined && text["@value"].length < MAX_VALUE_CHARS) text["@value"] += part.replace(/\s+/g, " ");
      }
    },
  });
  return roots;
}

function addValue(
  { itemscope, itemtype, itemprop, content, datetime }: Readonly<Record<string, string>>,
  outer: Item | undefined,
  roots: Item[],
): Pick<Marked, "item" | "text"> | undefined {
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
