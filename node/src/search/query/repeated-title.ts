/** Finds the headings with which a text repeats its title. Pure. */

/** A description, a date or buttons can come before the heading. */
const MAX_CHARS = 1_500;
/** A shorter part of the title is rather the name of the site, which a sentence may need. */
const MIN_SHARE = 1 / 3;
/** As in "Heading | Site" and "Site: Heading". */
const SEPARATOR = / [-|–—·•»/] | ?:+ /g;
/** Manuals end a heading with a link to it. */
const ANCHOR = / ?[¶#]$/;

function partsOf(text: string): string {
  return `\n${text.toLowerCase().replace(/\s+/g, " ").trim().replace(ANCHOR, "").replace(SEPARATOR, "\n")}\n`;
}

/** The offsets of the early lines that are the title, or whole parts of it. The last line is never among them. */
export function titleLines(text: string, title: string): readonly { readonly start: number; readonly end: number }[] {
  const parts = partsOf(title);
  const found = [];
  let start = 0;
  for (const line of text.slice(0, MAX_CHARS).split("\n").slice(0, -1)) {
    const end = start + line.length + 1;
    const mayFit = line.length >= title.length * MIN_SHARE && line.length <= parts.length;
    if (mayFit && parts.includes(partsOf(line))) found.push({ start, end });
    start = end;
  }
  return found;
}
