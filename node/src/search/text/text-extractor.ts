/**
 * Extracts the searchable text of an archived response. HTML, XML, JSON and plain text give their words. Documents such as
 * PDFs are read elsewhere (`../documents`). Every other type gives only the words of its URL, so that a picture can at least
 * be found by its name.
 */

import type { IndexedText } from "../../protocol/file-index.ts";
import type { DocumentText } from "../documents/document-text.ts";
import { decodeText } from "./charset.ts";
import { DEFAULT_CAPS, type ExtractionCaps } from "./extraction-caps.ts";
import { fileName } from "./file-name.ts";
import { extractHtml, type Markup } from "./html-text.ts";
import { withoutInvisible } from "./tokens.ts";

export interface PageText {
  readonly title: string;
  readonly headings: string;
  readonly body: string;
  /** Text that is hidden, initially or always (`concealment.ts`). */
  readonly concealed?: string;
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

/** Characters normalised once (NFC), so that offsets into the stored text stay true for snippets. */
const normal = (text: string): string => withoutInvisible(text).normalize("NFC").toWellFormed();

/** Title, headings and body of a response. Never throws on content. */
export function extractText(input: ExtractionInput, caps: ExtractionCaps, nowMs: () => number): PageText {
  const title = normal(fileName(input.url));
  if (!hasReadableBody(input.mime)) return { ...EMPTY, title };
  const markup = markupOf(input.mime);
  const { text } = decodeText(input.body, input.contentType, markup !== undefined);
  if (markup === undefined) {
    return { ...EMPTY, title, body: normal(plainText(text.slice(0, caps.bodyChars), input.mime)) };
  }
  const page = extractHtml(text, caps, nowMs, markup);
  return {
    title: normal(page.title === "" ? (page.headings.split("\n")[0] ?? "") || title : page.title),
    headings: normal(page.headings),
    body: normal(page.body),
    concealed: normal(page.concealed),
    declaredLanguage: page.declaredLanguage,
  };
}

/** A text that another archive has extracted, in the form that `extractText` guarantees. */
export function receivedText({ title, headings, body, concealed = "", language }: IndexedText): PageText {
  const { titleChars, headingChars, bodyChars } = DEFAULT_CAPS;
  return {
    title: normal(title.slice(0, titleChars)),
    headings: normal(headings.slice(0, headingChars)),
    body: normal(body.slice(0, bodyChars)),
    concealed: normal(concealed.slice(0, bodyChars)),
    declaredLanguage: /^[a-z]{2,8}$/.test(language ?? "") ? language : undefined,
  };
}

/** The text of a document as that of a page. Without one, it is found by the words of its URL. */
export function pageOfDocument(url: string, text: DocumentText | undefined): PageText {
  if (text === undefined) return { ...EMPTY, title: normal(fileName(url)) };
  const { title, headings, body, language } = text;
  return {
    title: normal(title || (headings.split("\n")[0] ?? "") || fileName(url)),
    headings: normal(headings),
    body: normal(body),
    declaredLanguage: language?.split(/[-_]/)[0]?.toLowerCase(),
  };
}
