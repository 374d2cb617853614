/** The parts of Word files from before 2007 that anydoc leaves out (Microsoft's specification MS-DOC). Pure. */
import { decodeText } from "../text/charset.ts";
import { encrypted } from "./errors.ts";

/** Where the header of a Word file has the lengths of the main text and of the seven stories that follow it. */
const STORY_LENGTHS = { from: 0x4c, to: 0x6c } as const;

/** Declares all stories of a Word file as its main text, in place. */
export function joinWordStories(stream: Buffer): Buffer {
  const { from, to } = STORY_LENGTHS;
  let chars = 0;
  for (let at = from; at < to; at += 4) chars += stream.readUInt32LE(at);
  stream.fill(0, from, to).writeUInt32LE(Math.min(chars, stream.length), from);
  return stream;
}

/** Where the header has the offsets of the text. */
const TEXT = { start: 0x18, end: 0x1c } as const;

export const isWordTextCut = (stream: Buffer): boolean => stream.readUInt32LE(TEXT.end) > stream.length;

/** The last version number of Word 95. */
const WORD_95 = 105;
const IS_ENCRYPTED = 0x100;

/**
 * Word 6 and 95 store all stories in one range, in a code page.
 *
 * @returns `undefined` for a file of a later version
 */
export function earlyWordText(stream: Buffer): string | undefined {
  if (stream.readUInt16LE(2) > WORD_95) return undefined;
  if ((stream.readUInt16LE(0x0a) & IS_ENCRYPTED) !== 0) throw encrypted();
  const stories = stream.subarray(stream.readUInt32LE(TEXT.start), stream.readUInt32LE(TEXT.end));
  // 0x1f is an optional hyphen. The other control characters end paragraphs, cells and fields.
  const plain = stories.filter((byte) => byte !== 0x1f).map((byte) => (byte < 0x20 ? 0x0a : byte));
  return decodeText(plain, undefined, false).text.replace(/\n{2,}/g, "\n");
}
