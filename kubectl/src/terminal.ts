/** Prepares text for a terminal. Messages can come from archives, their peers and crawled sites, so none is trusted. */

/** Control characters, and those that change the direction of text or begin a line. */
const UNSAFE = /[^\P{Cc}\n\t]|[\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
/** Approximately the characters that take two columns. */
const WIDE = /[\u1100-\u115f\u2e80-\ud7a3\uf900-\ufaff\uff00-\uff60\u{1f000}-\u{3ffff}\p{Emoji_Presentation}]/gu;

/** A node id or a hash, which people copy. */
const ID = /^[0-9a-f]{64}[,.;:]?$/;

export function printable(text: string): string {
  return text.replaceAll(UNSAFE, "\ufffd");
}

/** Loses nothing. `JSON.stringify` escapes only the first 32 control characters. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value).replaceAll(UNSAFE, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

export function print(text: string, stream: NodeJS.WritableStream = process.stdout): void {
  stream.write(printable(text.endsWith("\n") ? text : `${text}\n`));
}

export function columnsOf(text: string): number {
  return Array.from(text.replaceAll(WIDE, "..")).length;
}

/**
 * Breaks a text between words, and inside those that are longer than a line. An id gets a smaller indent instead.
 *
 * @param start - precedes the first line, and is never broken
 * @param indent - the number of spaces before the others
 */
export function wrapped(text: string, width: number, start = "", indent = 0): readonly string[] {
  const words = printable(text.replaceAll(/\s+/g, " ").trim()).split(" ");
  const lines: string[] = [];
  let line = start;
  const roomFor = (word: string) => width - (ID.test(word) && word.length < width ? 0 : indent);
  for (const piece of words.flatMap((word) => piecesOf(word, roomFor(word)))) {
    if (line.trim() !== "" && columnsOf(line + piece) > width) {
      lines.push(line);
      line = " ".repeat(indent);
    }
    if (line.trim() === "" && ID.test(piece)) line = line.slice(0, width - piece.length);
    line += `${piece} `;
  }
  return [...lines, line].map((one) => one.trimEnd());
}

function piecesOf(word: string, width: number): readonly string[] {
  if (columnsOf(word) <= width) return [word];
  const pieces: string[] = [];
  let piece = "";
  for (const sign of word) {
    if (columnsOf(piece + sign) > width) {
      pieces.push(piece);
      piece = "";
    }
    piece += sign;
  }
  return [...pieces, piece];
}
