/** Finds the heading with which a text repeats its title. Pure. */

/** A date, a section or the name of the site can come before the heading. */
const MAX_LINES = 4;
const MAX_CHARS = 600;
/** As in "Heading | Site" and "Site: Heading". */
const SEPARATOR = / [-|–—·•»/] | ?:+ /g;

const partsOf = (text: string): string =>
  `\n${text.toLowerCase().replace(/\s+/g, " ").trim().replace(SEPARATOR, "\n")}\n`;

/** The offsets of the first lines that are the title, or whole parts of it. */
export function titleLines(text: string, title: string): readonly { readonly start: number; readonly end: number }[] {
  const parts = partsOf(title);
  const found = [];
  let start = 0;
  for (const line of text
    .slice(0, MAX_CHARS)
    .split("\n", MAX_LINES + 1)
    .slice(0, -1)) {
    const end = start + line.length + 1;
    if (line.length <= parts.length && parts.includes(partsOf(line))) found.push({ start, end });
    start = end;
  }
  return found;
}
