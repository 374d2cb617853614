/**
 * Reads the elements of a page as a browser builds them. The tokenizer of the search index is faster, but a page could hide
 * text from it with markup that browsers repair in another way. Pure.
 */
import {
  type DefaultTreeAdapterMap,
  type DefaultTreeAdapterTypes,
  defaultTreeAdapter,
  html,
  Parser,
  type Tokenizer,
} from "parse5";
import { DEFAULT_CAPS } from "../../search/text/extraction-caps.ts";
import { type Markup, visitElements } from "../../search/text/html-text.ts";

export type Attributes = Readonly<Record<string, string>>;
/** `other`: MathML, and XML that is not a page. */
export type Vocabulary = "html" | "svg" | "other";

export interface PageVisitor {
  readonly open: (name: string, attributes: Attributes, vocabulary: Vocabulary) => void;
  /** Ends the innermost element. */
  readonly close: () => void;
  readonly text: (text: string) => void;
  readonly isFull?: boolean;
}

export interface PageTree {
  readonly visit: (visitor: PageVisitor) => void;
  /** It has too many elements, or too deeply nested ones. */
  readonly isCut: boolean;
}

/** The thread has 384 MB. */
const MAX_ELEMENTS = 400_000;
/** The strings of a page are compacted after each piece. */
const PIECE_CHARS = 500_000;
const CUT = new Error("the page exceeds a limit");

/** @param runsScripts - otherwise the content of `noscript` is markup */
export function treeOf(page: string, markup: Markup, runsScripts = true): PageTree {
  if (markup !== "html") return { visit: (visitor) => visitXml(page, markup, visitor), isCut: false };
  const document = defaultTreeAdapter.createDocument();
  const count = { depth: 0, elements: 0 };
  const treeAdapter = {
    ...defaultTreeAdapter,
    createDocument: () => document,
    createElement: (...element: Parameters<typeof defaultTreeAdapter.createElement>) => {
      count.elements += 1;
      if (count.elements > MAX_ELEMENTS) throw CUT;
      return defaultTreeAdapter.createElement(...element);
    },
    onItemPush: () => {
      count.depth += 1;
      if (count.depth > DEFAULT_CAPS.depth) throw CUT;
    },
    onItemPop: () => {
      count.depth -= 1;
    },
  };
  const visit = (visitor: PageVisitor): void => visitNodes(document.childNodes, visitor);
  try {
    const { tokenizer } = new Parser<DefaultTreeAdapterMap>({ treeAdapter, scriptingEnabled: runsScripts });
    let at = 0;
    for (; at + PIECE_CHARS < page.length; at += PIECE_CHARS) {
      tokenizer.write(page.slice(at, at + PIECE_CHARS), false);
      compactStrings([document, ...openTokensOf(tokenizer)]);
    }
    tokenizer.write(page.slice(at), true);
    return { visit, isCut: false };
  } catch (error) {
    if (error !== CUT) throw error;
    return { visit, isCut: true };
  }
}

/**
 * What the tokenizer has begun to read, which can be nearly the whole page. The public interface of parse5 shows a token only
 * when it has ended. The type check and a test fail if these protected fields change.
 */
export const openTokensOf = (tokenizer: Tokenizer): readonly unknown[] => [
  tokenizer["currentToken"],
  tokenizer["currentAttr"],
  tokenizer["currentCharacterToken"],
];

/** The parser can append single characters to its strings. V8 needs 32 bytes for each, until the string is read. */
function compactStrings(pending: unknown[]): void {
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value === "string") /^/.test(value);
    else for (const part of partsOf(value)) pending.push(part);
  }
}

/** Of a list, a node, an attribute or a token. */
function partsOf(holder: unknown): readonly unknown[] {
  if (Array.isArray(holder)) return holder as readonly unknown[];
  if (typeof holder !== "object" || holder === null) return [];
  const { value, chars, data, attrs, childNodes, content } = holder as Readonly<Record<string, unknown>>;
  return [value ?? chars ?? data ?? attrs, content ?? childNodes];
}

function visitNodes(nodes: readonly DefaultTreeAdapterTypes.ChildNode[], visitor: PageVisitor): void {
  // Without recursion, because the repair of misnested tags can deepen a tree beyond the limit.
  const open = [nodes.values()];
  while (open.length > 0 && visitor.isFull !== true) {
    const node = open.at(-1)?.next().value;
    if (node === undefined) {
      open.pop();
      if (open.length > 0) visitor.close();
    } else if ("value" in node) visitor.text(node.value);
    else if ("tagName" in node) {
      const attributes = Object.fromEntries(node.attrs.map(({ name, value }) => [name, value]));
      visitor.open(node.tagName.toLowerCase(), attributes, vocabularyOf(node.namespaceURI));
      open.push(childrenOf(node).values());
    }
  }
}

const childrenOf = (node: DefaultTreeAdapterTypes.Element | DefaultTreeAdapterTypes.Template) =>
  ("content" in node ? node.content : node).childNodes;

function vocabularyOf(namespace: string): Vocabulary {
  return namespace === html.NS.HTML ? "html" : namespace === html.NS.SVG ? "svg" : "other";
}

function visitXml(page: string, markup: Markup, visitor: PageVisitor): void {
  const open: Vocabulary[] = [];
  const inherited = (): Vocabulary => open.at(-1) ?? (markup === "xml" ? "other" : "html");
  const elements = {
    isForeign: false,
    closeInnermost: () => {},
    open: (name: string, attributes: Attributes) => {
      const { xmlns = name === "svg" ? html.NS.SVG : undefined } = attributes;
      open.push(xmlns === undefined ? inherited() : vocabularyOf(xmlns));
      visitor.open(name, attributes, inherited());
    },
    close: () => {
      if (open.pop() !== undefined) visitor.close();
    },
    text: (text: string) => visitor.text(text),
  };
  visitElements(page, markup, elements, () => visitor.isFull === true);
}
