/** Decodes the text that people save. It is UTF-8 or has a byte order mark, and any other encoding must be named. Pure. */
import { isUtf8 } from "node:buffer";

export class EncodingError extends SyntaxError {}

/** For lists, whose readers all take an encoding. */
export const NAME_THE_ENCODING =
  "it is not UTF-8, and has no byte order mark: save it as UTF-8, or name its encoding, such as windows-1252, with --encoding (`encoding`)";

/** @returns `undefined` if the bytes do not tell. UTF-16 without a mark can be valid UTF-8, but begins with a zero byte. */
export function evidentEncoding(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  return first !== 0 && second !== 0 && isUtf8(bytes) ? "utf-8" : undefined;
}

/** @throws {EncodingError} */
export function decodeSavedText(bytes: Uint8Array, problem = "it is not UTF-8: save it in that encoding"): string {
  const encoding = evidentEncoding(bytes);
  if (encoding === undefined) throw new EncodingError(problem);
  return new TextDecoder(encoding).decode(bytes);
}

/** For files such as certificates, in which only comments may have other characters than ASCII. Invalid bytes become U+FFFD. */
export const decodeLeniently = (bytes: Uint8Array): string => new TextDecoder(evidentEncoding(bytes)).decode(bytes);
