/** Copies a substring that is kept, so that it does not keep a whole page or header in memory. */

/** From this length on, the JavaScript engine stores a substring as a reference to the whole string. */
const REFERENCE_CHARS = 13;

export function ownCopy(text: string): string {
  return text.length < REFERENCE_CHARS ? text : Buffer.from(text, "utf16le").toString("utf16le");
}
