/** Finds the addresses in exports of browsers and feed readers: bookmarks as HTML or JSON, OPML, and sitemaps. Pure. */
import { Parser } from "htmlparser2";

export interface Bookmark {
  /** From 1; absent in JSON. */
  readonly line?: number;
  readonly address: string;
}

const MARKUP = /^\s*<(?:[!?]|(?:html|head|meta|body|dl|dt|ul|ol|table|p|a|opml|xbel|urlset)[\s>])/i;
/** The parser scans all open elements for each end tag, and bookmark files never close `DT` and `P`. */
const TAGS = /<(?:a|bookmark|outline)\s[^<>]*>|<loc>(?:<!\[CDATA\[)?[^<]*<\/loc>/gi;
const URL_MEMBER = /^(?:ur[li]|href|link)$/i;
const MAX_JSON_CHARS = 32 * 1024 ** 2;

/** @returns `undefined` if the text is not such an export */
export function bookmarksIn(text: string): Iterable<Bookmark> | undefined {
  return MARKUP.test(text) ? inMarkup(text) : inJson(text);
}

function* inMarkup(text: string): Generator<Bookmark, void> {
  let line = 1;
  let counted = 0;
  for (const { 0: tag, index } of text.matchAll(TAGS)) {
    for (; counted < index; counted += 1) if (text[counted] === "\n") line += 1;
    let address = "";
    new Parser(
      {
        onopentag: (_name, { href, xmlurl, htmlurl, url }) => {
          address = href ?? xmlurl ?? htmlurl ?? url ?? "";
        },
        ontext: (part) => {
          address += part;
        },
      },
      { recognizeCDATA: true },
    ).end(tag);
    if (address.trim() !== "") yield { line, address: address.trim() };
  }
}

/** Members such as `url`, and the texts of a plain list. */
function inJson(text: string): readonly Bookmark[] | undefined {
  if (text.length > MAX_JSON_CHARS || !/^\s*(?:\{\s*"|\[\s*["{])/.test(text)) return undefined;
  const found: Bookmark[] = [];
  try {
    const root: unknown = JSON.parse(text, (name, value: unknown) => {
      if (typeof value === "string" && URL_MEMBER.test(name)) found.push({ address: value });
      return value;
    });
    for (const item of Array.isArray(root) ? root : []) if (typeof item === "string") found.push({ address: item });
    return found;
  } catch {
    return undefined;
  }
}
