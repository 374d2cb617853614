/**
 * Documents as LibreOffice 7.4 writes them: a letter, a spreadsheet and a presentation, each in several formats. Each part
 * has a word of its own. `locked.pdf` is the letter with a password. `objects.*` have an embedded document and
 * decorative text, and hidden cells or text on the master slide. Chromium printed `scripts.pdf`, with Noto fonts.
 */
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

export function officeSample(name: string): Buffer {
  return gunzipSync(readFileSync(new URL(`./documents/${name}.gz`, import.meta.url)));
}
