/** Extracts the text of MHTML files (RFC 2557). Wikis and report generators also send them as Word and Excel files. */
import { decodeText } from "../text/charset.ts";
import { addMarkup } from "./attachment-text.ts";
import type { DocumentDraft } from "./document-draft.ts";

const MAX_HEAD_CHARS = 16 * 1_024;
const MAX_DEPTH = 4;
/** What a page loads. Office adds lists of files, themes and binary copies of drawings. */
const RESOURCE = /^(?:image|audio|video|font)\/|css|script|font|\/xml|x-mso|officetheme|octet-stream/i;

/** @param source - one character for each byte */
export function addMhtml(source: string, draft: DocumentDraft, depth = 0): void {
  const head = /^.*?\n\r?\n/s.exec(source.slice(0, MAX_HEAD_CHARS))?.[0] ?? "";
  const unfolded = head.replace(/\r?\n[ \t]/g, " ");
  const type = /^content-type:(.*)/im.exec(unfolded)?.[1]?.trim() ?? "";
  const boundary = /^multipart\/.*?boundary=(?:"([^"]{1,200})|([^\s;]{1,200}))/i.exec(type);
  const body = source.slice(head.length);
  if (boundary !== null) addParts(`\n${body}`, `\n--${boundary[1] ?? boundary[2]}`, draft, depth + 1);
  else if (/^text\/plain/i.test(type)) draft.add(decodeText(decoded(body, unfolded), type, false).text);
  else if (/^\w+\/x?html/i.test(type)) addMarkup(decodeText(decoded(body, unfolded), type, true).text, draft, "html");
  else if (!RESOURCE.test(type)) draft.omit("damaged");
}

function addParts(body: string, delimiter: string, draft: DocumentDraft, depth: number): void {
  let at = body.indexOf(delimiter);
  while (at >= 0 && depth <= MAX_DEPTH) {
    const start = at + delimiter.length;
    if (body.startsWith("--", start) || draft.isDone()) return;
    at = body.indexOf(delimiter, start);
    addMhtml(body.slice(start, at < 0 ? undefined : at), draft, depth);
  }
  draft.omit(at < 0 ? "damaged" : "too-deep");
}

function decoded(body: string, head: string): Buffer {
  const coding = /^content-transfer-encoding:(.*)/im.exec(head)?.[1]?.trim().toLowerCase();
  if (coding !== "quoted-printable") return Buffer.from(body, coding === "base64" ? "base64" : "latin1");
  // In place: a replacement with a function holds all matches in memory.
  const bytes = Buffer.from(body, "latin1");
  let [from, end] = [0, 0];
  for (const { 0: escaped, 1: hex, index } of body.matchAll(/=(?:([\da-f]{2})|\r?\n)/gi)) {
    if (index > from) end += bytes.copy(bytes, end, from, index);
    if (hex !== undefined) end = bytes.writeUInt8(Number.parseInt(hex, 16), end);
    from = index + escaped.length;
  }
  return bytes.subarray(0, end + bytes.copy(bytes, end, from));
}
