/** Extracts the text of files inside a document that are no documents themselves: pages and plain text. */
import { decodeText } from "../text/charset.ts";
import { extractHtml, type Markup } from "../text/html-text.ts";
import { beginsAsHtml } from "../text/sniff-html.ts";
import type { DocumentDraft } from "./document-draft.ts";

/** Maximum nesting depth; deeper markup is malicious. */
const MAX_DEPTH = 2_000;
/** As for a captured page. */
const MAX_BYTES = 8 * 1_024 * 1_024;
const EXAMINED_BYTES = 4_096;
/** How pictures, sound and video begin: PNG, JPEG, GIF, BMP, TIFF, PSD, WMF, EMF, WAV and AVI, MP3, Ogg, MIDI, WMV, MP4. */
const MEDIA =
  /^(?:\x89PNG|\xff\xd8\xff|GIF8[79]a|BM.{4}\0\0|II\*\0|MM\0\*|\xd7\xcd\xc6\x9a|.\0\t\0\0|.\0{3}.{36} EMF|8BPS|RIFF|ID3.\0|\xff[\xf3\xfb]|OggS|MThd|0&\xb2u|.{4}ftyp)/s;
/** A control character that is no white space. */
const BINARY = /[^\P{Cc}\s]/u;

/** A file that may have text, but in an unknown format, is an omission. */
export function addAttachment(file: Uint8Array, draft: DocumentDraft): void {
  const start = Buffer.from(file.subarray(0, EXAMINED_BYTES));
  if (MEDIA.test(start.toString("latin1"))) return;
  if (file.length === 0 || BINARY.test(decodeText(start, undefined, true).text)) {
    draft.omit("damaged");
    return;
  }
  if (file.length > MAX_BYTES) draft.omit("too-large");
  const { text } = decodeText(file.subarray(0, MAX_BYTES), undefined, true);
  if (beginsAsHtml(start)) addMarkup(text, draft, "html");
  else if (text.startsWith("<?xml")) addMarkup(text, draft, "xml");
  else draft.add(text);
}

export function addMarkup(markup: string, draft: DocumentDraft, syntax: Markup): void {
  const { limits } = draft;
  // The caller tracks the time: this clock stays at 0 until the deadline passes.
  const page = extractHtml(markup, { ...limits, timeMs: 0, depth: MAX_DEPTH }, () => Number(limits.isLate()), syntax);
  draft.add(page.body);
  draft.addHeading(page.headings);
  draft.conceal(page.concealed);
  draft.omit(page.omission);
}
