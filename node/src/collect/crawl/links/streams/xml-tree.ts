/** Parses XML into a tree of bounded size. Pure. */
import { Parser } from "htmlparser2";

export interface XmlElement {
  readonly attributes: Readonly<Record<string, string | undefined>>;
  /** By name without prefix. */
  readonly children: Map<string, XmlElement[]>;
  text: string;
}

const MAX_ELEMENTS = 100_000;
const MAX_DEPTH = 50;
const MAX_TEXT_CHARS = 4_096;
const PARSE_CHUNK_CHARS = 32 * 1024;

export const childrenOf = (element: XmlElement | undefined, name: string): readonly XmlElement[] =>
  element?.children.get(name) ?? [];

/** @returns the parent of the root element, and whether the limits let it have everything */
export function readXmlTree(xml: string): { readonly document: XmlElement; readonly isWhole: boolean } {
  const document: XmlElement = { attributes: {}, children: new Map(), text: "" };
  const open = [document];
  let count = 0;
  const onopentag = (prefixed: string, attributes: XmlElement["attributes"]) => {
    const name = prefixed.slice(prefixed.indexOf(":") + 1);
    const element: XmlElement = { attributes, children: new Map(), text: "" };
    const { children } = open.at(-1) ?? document;
    if (children.get(name)?.push(element) === undefined) children.set(name, [element]);
    open.push(element);
    count += 1;
  };
  const ontext = (text: string) => {
    const element = open.at(-1) ?? document;
    if (element.text.length < MAX_TEXT_CHARS) element.text += text;
  };
  const parser = new Parser({ onopentag, ontext, onclosetag: () => void open.pop() }, { xmlMode: true });
  let at = 0;
  for (; at < xml.length && count <= MAX_ELEMENTS && open.length <= MAX_DEPTH; at += PARSE_CHUNK_CHARS) {
    parser.write(xml.slice(at, at + PARSE_CHUNK_CHARS));
  }
  return { document, isWhole: at >= xml.length };
}
