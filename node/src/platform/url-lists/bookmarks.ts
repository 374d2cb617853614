/** Finds the addresses in exports of browsers and feed readers: bookmarks as HTML or JSON, OPML, and sitemaps. Pure. */

export interface Bookmark {
  /** From 1; absent in JSON. */
  readonly line?: number;
  readonly address: string;
}

const MARKUP = /^\s*<(?:[!?]|(?:html|head|meta|body|dl|dt|ul|ol|table|p|a|opml|xbel|urlset)[\s>])/i;
/** No HTML parser is used: bookmark files never close `DT` and `P`, and an idle node would have to load it. */
const TAGS = /<(?:a|bookmark|outline)\s[^<>]*>|<loc>(?:<!\[CDATA\[)?[^<]*<\/loc>/gi;
const ATTRIBUTE = /\s([\w:-]{1,32})\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+))/g;
const URL_ATTRIBUTES = ["href", "xmlurl", "htmlurl", "url"];
const ENTITIES = new Map(Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" }));
const URL_MEMBER = /^(?:ur[li]|href|link)$/i;
const JSON_START = /^\s*(?:\{\s*"|\[\s*["{])/;
const MAX_JSON_CHARS = 32 * 1024 ** 2;

/** @param start - of a text */
export const mayHaveBookmarks = (start: string): boolean => MARKUP.test(start) || JSON_START.test(start);

/** @returns `undefined` if the text is not such an export */
export function bookmarksIn(text: string): Iterable<Bookmark> | undefined {
  return MARKUP.test(text) ? inMarkup(text) : inJson(text);
}

function* inMarkup(text: string): Generator<Bookmark, void> {
  let line = 1;
  let counted = 0;
  for (const { 0: tag, index } of text.matchAll(TAGS)) {
    for (; counted < index; counted += 1) if (text[counted] === "\n") line += 1;
    const address = addressIn(tag).trim();
    if (address !== "") yield { line, address };
  }
}

function addressIn(tag: string): string {
  const text = /^<loc>(.*)<\/loc>$/is.exec(tag)?.[1];
  if (text !== undefined) return /^<!\[CDATA\[(.*)\]\]>\s*$/s.exec(text)?.[1] ?? decoded(text);
  const values = new Map<string, string | undefined>();
  for (const [, name = "", ...value] of tag.matchAll(ATTRIBUTE)) values.set(name.toLowerCase(), value.find(Boolean));
  return decoded(URL_ATTRIBUTES.map((name) => values.get(name)).find(Boolean) ?? "");
}

/** Exports escape only the characters that XML requires. */
function decoded(text: string): string {
  return text.replace(
    /&(?:#(\d{1,6})|#x([\da-f]{1,5})|([a-z]{2,4}));/gi,
    (entity, decimal?: string, hex?: string, name?: string) =>
      name === undefined
        ? String.fromCodePoint(hex === undefined ? Number(decimal) : Number.parseInt(hex, 16))
        : (ENTITIES.get(name.toLowerCase()) ?? entity),
  );
}

/** Members such as `url`, and the texts of a plain list. */
function inJson(text: string): readonly Bookmark[] | undefined {
  if (text.length > MAX_JSON_CHARS || !JSON_START.test(text)) return undefined;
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
