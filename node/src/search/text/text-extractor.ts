/**
 * Extracts the searchable text of an archived response. HTML, XML, JSON and plain text give their words. Documents such as
 * PDFs are read elsewhere (`../documents`). Every other type gives only the words of its URL, so that a picture can at least
 * be found by its name.
 */

import { isDocument, isUnreadDocument } from "../../archive/captures/document-formats.ts";
import { type Omission, parseOmission } from "../../model/search/text-omissions.ts";
import type { IndexedText } from "../../protocol/file-index.ts";
import type { DocumentText } from "../documents/document-text.ts";
import { decodeText } from "./charset.ts";
import { DEFAULT_CAPS, type ExtractionCaps } from "./extraction-caps.ts";
import { fileName } from "./file-name.ts";
import { extractHtml, type Markup } from "./html-text.ts";
import { levelText } from "./raised-text.ts";
import { withoutInvisible } from "./tokens.ts";

export interface PageText {
  readonly title: string;
  /**
   * What readers see in place of `title`. Its words are not indexed: peers check a hit against their own reading of the
   * page, and earlier versions do not find this title there.
   */
  readonly shownTitle?: string | undefined;
  readonly headings: string;
  readonly body: string;
  /** Length of the main text, with which the body begins. Menus follow. Absent: there are none. */
  readonly mainChars?: number | undefined;
  /** Text that is hidden, initially or always (`concealment.ts`). */
  readonly concealed?: string;
  /** Other readings of words (`raised-text.ts`). They are indexed like hidden text. */
  readonly variants?: string;
  /** Why some or all of the text is missing. */
  readonly omission?: Omission | undefined;
  readonly declaredLanguage: string | undefined;
}

export interface ExtractionInput {
  readonly url: string;
  /** Media type without parameters, lower case. */
  readonly mime: string;
  /** Recorded Content-Type value with parameters. */
  readonly contentType: string | undefined;
  /** Payload with transfer and content encoding removed; may be cut at the reader's cap. */
  readonly body: Uint8Array;
  /** Why the body is not the whole payload. */
  readonly omission?: Omission | undefined;
}

const XHTML_TYPES = new Set(["application/xhtml+xml", "application/vnd.wap.xhtml+xml"]);
/** Feeds, vector graphics and other XML documents with words between their tags. */
const XML_TYPES = /^(?:application|text)\/xml$|\+xml$|^text\/vnd\.wap\.wml$/;
const JSON_TYPES = /^application\/(?:[\w.-]+\+)?json$/;
const PLAIN_TYPES = /^text\/|^application\/x-subrip$/;
const EMPTY = { title: "", headings: "", body: "", declaredLanguage: undefined } as const;

/** Whether the words of this type come from its body, so that the body is worth reading. */
export function hasReadableBody(mime: string): boolean {
  return markupOf(mime) !== undefined || PLAIN_TYPES.test(mime) || JSON_TYPES.test(mime);
}

export function markupOf(mime: string): Markup | undefined {
  if (mime === "text/html") return "html";
  if (XHTML_TYPES.has(mime)) return "xhtml";
  return XML_TYPES.test(mime) ? "xml" : undefined;
}

/** Decodes the escapes of JSON, in which letters beyond ASCII are often written as codes. */
function plainText(text: string, mime: string): string {
  if (!JSON_TYPES.test(mime) || !text.includes("\\")) return text;
  return text
    .replace(/\\u([0-9a-f]{4})/gi, (_escape, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .replace(/\\[nrtbf]/g, " ");
}

/** Latin letters and common punctuation need no normalisation. Superscript digits are not among them. */
const UNUSUAL = /[^\t-\u00ac\u00ae-\u00b1\u00b4-\u00b8\u00ba-\u02ff\u2010-\u205f]/;

/** Characters normalised once (NFC), so that offsets into the stored text stay true for snippets. */
const normal = (text: string): string =>
  UNUSUAL.test(text) ? withoutInvisible(text).normalize("NFC").toWellFormed() : text;

function normalBody(body: string, mainChars: number, variants = ""): Pick<PageText, "body" | "mainChars" | "variants"> {
  const hasMenus = mainChars < body.length;
  if (!UNUSUAL.test(body)) return { body, variants, mainChars: hasMenus ? mainChars : undefined };
  const main = levelText(normal(body.slice(0, mainChars)));
  const menus = levelText(normal(body.slice(mainChars)));
  return {
    body: main.text + menus.text,
    variants: `${variants} ${main.variants} ${menus.variants}`.trim(),
    mainChars: hasMenus ? main.text.length : undefined,
  };
}

/** Servers send tables and letters in plain text under the types that open Excel and Word. */
function isPlainOfficeFile({ mime, body }: ExtractionInput): boolean {
  return (mime === "application/msword" || mime === "application/vnd.ms-excel") && !body.includes(0);
}

function plainBody(text: string, input: ExtractionInput, maxChars: number) {
  const { text: body, variants } = levelText(plainText(text.slice(0, maxChars), input.mime));
  const omission = Math.max(text.length, body.length) > maxChars ? "too-long" : input.omission;
  return { body: normal(body.slice(0, maxChars)), variants: normal(variants), omission } as const;
}

/** Title, headings and body of a response. Never throws on content. */
export function extractText(input: ExtractionInput, caps: ExtractionCaps, nowMs: () => number): PageText {
  const title = normal(fileName(input.url));
  if (!hasReadableBody(input.mime) && !isPlainOfficeFile(input)) {
    const hasText = (isDocument(input.mime) || isUnreadDocument(input.mime)) && input.body.length > 0;
    return { ...EMPTY, title, omission: hasText ? "damaged" : undefined };
  }
  const markup = markupOf(input.mime);
  const { text } = decodeText(input.body, input.contentType, markup !== undefined);
  if (markup === undefined) return { ...EMPTY, title, ...plainBody(text, input, caps.bodyChars) };
  const page = extractHtml(text, caps, nowMs, markup);
  const fallback = page.headings.split("\n", 1)[0] || title;
  return {
    title: normal(page.isMetaTitle ? fallback : page.title || fallback),
    ...(page.isMetaTitle && { shownTitle: normal(page.title) }),
    headings: normal(page.headings),
    ...normalBody(page.body, page.mainChars, normal(page.variants)),
    concealed: normal(page.concealed),
    declaredLanguage: page.declaredLanguage,
    omission: page.omission ?? input.omission,
  };
}

/** The words that match, but are not shown. */
export const unshownText = ({ concealed = "", variants = "" }: PageText): string =>
  variants === "" ? concealed : `${concealed}\n${variants}`;

/** A text that another archive has extracted, in the form that `extractText` guarantees. */
export function receivedText(received: IndexedText): PageText {
  const { title, headings, body, concealed = "", language, main_chars: mainChars = body.length } = received;
  const { titleChars, headingChars, bodyChars } = DEFAULT_CAPS;
  return {
    title: normal(title.slice(0, titleChars)),
    ...(received.shown_title && { shownTitle: normal(received.shown_title.slice(0, titleChars)) }),
    headings: normal(headings.slice(0, headingChars)),
    // Menus begin on a line of their own.
    ...normalBody(body.slice(0, bodyChars), body[mainChars] === "\n" ? mainChars : body.length),
    concealed: normal(concealed.slice(0, bodyChars)),
    declaredLanguage: /^[a-z]{2,8}$/.test(language ?? "") ? language : undefined,
    omission: parseOmission(received.omission),
  };
}

/** The text of a document as that of a page. Without one, it is found by the words of its URL. */
export function pageOfDocument(url: string, text: DocumentText | undefined): PageText {
  if (text === undefined) return { ...EMPTY, title: normal(fileName(url)) };
  const { title, headings, body, concealed = "", variants = "", language, omission } = text;
  return {
    title: normal(title || (headings.split("\n")[0] ?? "") || fileName(url)),
    headings: normal(headings),
    body: normal(body),
    concealed: normal(concealed),
    variants: normal(variants),
    declaredLanguage: language?.split(/[-_]/)[0]?.toLowerCase(),
    omission,
  };
}
