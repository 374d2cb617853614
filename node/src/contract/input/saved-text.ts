/** Decodes text whose encoding nobody declared, as editors, shells and spreadsheets save it. Pure. */
import { isUtf8 } from "node:buffer";

/** UTF-16 is recognised by its bytes. Anything else is UTF-8, and Windows-1252 wherever it is not valid as such. */
export function decodeSavedText(bytes: Uint8Array): string {
  if (!isUtf16(bytes)) return decodeNarrow(bytes);
  return utf16Decoder(bytes).decode(bytes);
}

/** The same text in pieces of at least this many bytes. A piece does not end between CR and LF. */
export function* decodeSavedPieces(bytes: Uint8Array, pieceBytes: number): Generator<string, void> {
  const wide = isUtf16(bytes) ? utf16Decoder(bytes) : undefined;
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const lineFeed = wide === undefined ? Buffer.of(10) : Buffer.from(wide.encoding === "utf-16be" ? [0, 10] : [10, 0]);
  for (let from = 0, to = 0; from < bytes.length; from = to) {
    const found = view.indexOf(lineFeed, from + pieceBytes);
    to = found === -1 ? bytes.length : found + lineFeed.length;
    const piece = bytes.subarray(from, to);
    yield wide?.decode(piece, { stream: to < bytes.length }) ?? decodeNarrow(piece);
  }
}

const decodeNarrow = (bytes: Uint8Array): string => new TextDecoder().decode(isUtf8(bytes) ? bytes : toUtf8(bytes));
const utf16Decoder = ([first]: Uint8Array) => new TextDecoder(first === 0 || first === 0xfe ? "utf-16be" : "utf-16le");

/** Otherwise the characters outside ASCII are a guess: the bytes do not tell Windows-1252 from other code pages. */
export function isUnicode(bytes: Uint8Array): boolean {
  return isUtf16(bytes) || isUtf8(bytes);
}

/** Without a byte order mark, the first character must be ASCII. */
export function isUtf16([first, second]: Uint8Array): boolean {
  return first === 0 || second === 0 || (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
}

/** Files that several programs have appended to mix both encodings. */
function toUtf8(bytes: Uint8Array): Uint8Array {
  const legacy = new TextDecoder("windows-1252");
  const table = Array.from({ length: 256 }, (_, byte) => Buffer.from(legacy.decode(Uint8Array.of(byte))));
  const converted = Buffer.allocUnsafe(3 * bytes.length);
  let size = 0;
  for (let at = 0; at < bytes.length;) {
    const end = at + utf8Length(bytes, at);
    if (end === at) for (const byte of table[bytes[at++] ?? 0] ?? []) converted[size++] = byte;
    while (at < end) converted[size++] = bytes[at++] ?? 0;
  }
  return converted.subarray(0, size);
}

/** Length of the UTF-8 sequence at an offset; 0 if there is none. */
function utf8Length(bytes: Uint8Array, at: number): number {
  const lead = bytes[at] ?? 0;
  if (lead < 0x80) return 1;
  if (lead < 0xc2 || lead > 0xf4) return 0;
  const length = 2 + Number(lead >= 0xe0) + Number(lead >= 0xf0);
  for (let next = 1; next < length; next += 1) if (((bytes[at + next] ?? 0) & 0xc0) !== 0x80) return 0;
  return length;
}
