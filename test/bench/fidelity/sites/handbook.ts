/** The text that the sites publish. It is short, so that a crawl of a few pages covers a whole site. */
import type { Files } from "./packages.ts";

export interface Chapter {
  readonly slug: string;
  readonly title: string;
  /** A sentence that occurs nowhere else. */
  readonly lead: string;
  readonly details: string;
}

export const TITLE = "Lighthouse Handbook";
export const INTRODUCTION = "This handbook explains how coastal lights guide ships at night.";

export const TOWERS: Chapter = {
  slug: "towers",
  title: "Towers",
  lead: "A tower lifts the lamp above the curve of the sea.",
  details: "Granite blocks were dovetailed so that waves could not move them. Later builders used iron and concrete.",
};
export const OPTICS: Chapter = {
  slug: "optics",
  title: "Optics",
  lead: "Rings of glass gather the light into one narrow beam.",
  details: "The Fresnel lens replaced polished mirrors after 1823. Large ones float on a bath of mercury as they turn.",
};
export const SIGNALS: Chapter = {
  slug: "signals",
  title: "Signals",
  lead: "Each station has its own rhythm of flashes and pauses.",
  details: "Charts give the colour, the period and the range. In fog, horns and bells take over from the lamp.",
};
export const KEEPERS: Chapter = {
  slug: "keepers",
  title: "Keepers",
  lead: "Three people shared the watches on a rock station.",
  details: "They trimmed wicks, wound the clockwork and kept a log of the weather until automation ended the trade.",
};
export const CHAPTERS = [TOWERS, OPTICS, SIGNALS, KEEPERS] as const;

/** Occurs only in the details of `OPTICS`. */
export const SEARCH_TERM = "mercury";

export const chapterMarkdown = ({ title, lead, details }: Chapter): string =>
  `# ${title}\n\n${lead}\n\n## Details\n\n${details}\n\n| Light | Height |\n| --- | --- |\n| Eddystone | 49 m |\n`;

export const CHAPTER_LINKS = CHAPTERS.map(({ slug, title }) => `- [${title}](${slug}.md)\n`).join("");

/** `index.md` and a file for each chapter. */
export function markdownFiles(folder: string, endOfIndex = CHAPTER_LINKS): Files {
  return {
    [`${folder}/index.md`]: `# ${TITLE}\n\n${INTRODUCTION}\n\n${endOfIndex}`,
    ...Object.fromEntries(CHAPTERS.map((chapter) => [`${folder}/${chapter.slug}.md`, chapterMarkdown(chapter)])),
  };
}

export const htmlPage = (head: string, body: string): string =>
  `<!doctype html>\n<html lang="en"><head><meta charset="utf-8"><title>${TITLE}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">\n${head}</head>\n<body>${body}</body></html>\n`;
