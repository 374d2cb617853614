/**
 * The reference to a capture in APA and Chicago style, and as BibTeX and RIS. Titles and URLs come from archived pages,
 * so each format escapes them in its own way. The link comes last in each, where `citationIn` looks for it. Pure.
 */
import { clockOf, FORMATS } from "../../web/ui/formats.ts";
import { type Html, html, plainText } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import type { Citation } from "./link.ts";
import { CITATION_TEXTS, type References } from "./pages.ts";

export interface Cited extends Citation {
  readonly title: string;
  /** The permanent link, with the address of this archive. */
  readonly link: string;
  /** The name of this archive, if it has one. */
  readonly archive?: string | undefined;
}

interface Parts extends Cited {
  readonly site: string;
  readonly year: string;
  readonly month: string;
  readonly day: string;
  readonly note: string;
}

const MAX_TITLE_CHARS = 300;
/** BibTeX counts braces even after a backslash, so they are replaced by commands. */
const TEX_COMMANDS: Readonly<Record<string, string>> = {
  "\\": "textbackslash",
  "{": "textbraceleft",
  "}": "textbraceright",
  "~": "textasciitilde",
  "^": "textasciicircum",
  "`": "textasciigrave",
  '"': "textquotedbl",
  "<": "textless",
  ">": "textgreater",
  "|": "textbar",
};

export function referencesOf(cited: Cited, language: Language): References {
  const parts = partsOf(cited, language);
  return {
    link: cited.link,
    title: parts.title,
    fileName: keyOf(parts),
    apa: apa(parts, language),
    chicago: chicago(parts, language),
    bibtex: bibtex(parts),
    ris: ris(parts),
  };
}

/** For the command line. */
export function plainReferences({ link, title, apa, chicago, bibtex, ris }: References) {
  return { title, link, apa: plainText(apa), chicago: plainText(chicago), bibtex, ris };
}

function partsOf(cited: Cited, language: Language): Parts {
  const { timestamp, digest } = cited;
  const url = oneLine(cited.url);
  const characters = Array.from(oneLine(cited.title) || url);
  const title = characters.slice(0, MAX_TITLE_CHARS).join("") + (characters.length > MAX_TITLE_CHARS ? "…" : "");
  const [year, month, day] = [timestamp.slice(0, 4), timestamp.slice(4, 6), timestamp.slice(6, 8)];
  const note = CITATION_TEXTS[language].note(url, `${year}-${month}-${day} ${clockOf(timestamp)} UTC`, digest);
  const archive = cited.archive && oneLine(cited.archive);
  return { ...cited, title, archive, site: URL.parse(url)?.hostname || url, year, month, day, note };
}

/** Without line breaks, which would begin a new field, and without marks that would reverse the text after it. */
function oneLine(text: string): string {
  return text
    .toWellFormed()
    .replace(/[\u202a-\u202e\u2066-\u2069]/g, "")
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim();
}

function monthAndDay({ month, day }: Parts, language: Language): string {
  return CITATION_TEXTS[language].monthAndDay(FORMATS[language].month(Number(month)), Number(day));
}

function archiveOf({ archive }: Parts): Html | undefined {
  return archive === undefined ? undefined : html`<bdi>${archive}</bdi>${archive.endsWith(".") ? "" : "."} `;
}

/** APA 7, for a web page without an author. The date is that of the archived version. */
function apa(parts: Parts, language: Language): Html {
  const { title, year, site, link } = parts;
  return html`<i><bdi>${title}</bdi></i> [${CITATION_TEXTS[language].medium}]. (${year}, ${monthAndDay(parts, language)}). ${site}. ${archiveOf(parts)}${link}`;
}

/** Chicago, for a bibliography. */
function chicago(parts: Parts, language: Language): Html {
  const t = CITATION_TEXTS[language];
  const { title, site, year, timestamp, link } = parts;
  return html`${site}. ${t.quoted(title)} ${archiveOf(parts)}${t.archivedAt(monthAndDay(parts, language), year, clockOf(timestamp))} ${link}.`;
}

function keyOf({ site, timestamp }: Parts): string {
  return `${site.replace(/[^a-z0-9]+/gi, "-").slice(0, 60)}-${timestamp}`.replace(/^-+/, "");
}

function bibtex(parts: Parts): string {
  const { title, site, archive, year, month, day, note, link } = parts;
  const fields = {
    // The second pair of braces keeps the case.
    title: `{${tex(title)}}`,
    howpublished: tex(site),
    // Without the braces, biblatex would split the name at "and".
    ...(archive !== undefined && { organization: `{${tex(archive)}}` }),
    year,
    date: `${year}-${month}-${day}`,
    note: tex(note),
    // Read verbatim. Braces and backslashes are percent-encoded in it.
    url: link,
  };
  const lines = Object.entries(fields).map(([name, value]) => `  ${name} = {${value}}`);
  return `@misc{${keyOf(parts)},\n${lines.join(",\n")}\n}\n`;
}

function tex(text: string): string {
  return text
    .replace(/[\\{}~^`"<>|#$%&_]/g, (sign) => (sign in TEX_COMMANDS ? `\\${TEX_COMMANDS[sign]}{}` : `\\${sign}`))
    .replace(/-(?=-)/g, "-{}");
}

/** RIS has no escapes: a value is the rest of its line. */
function ris({ title, site, archive, year, month, day, note, link }: Parts): string {
  const fields = {
    TY: "ELEC",
    TI: title,
    T2: site,
    ...(archive !== undefined && { DB: archive }),
    PY: year,
    DA: `${year}/${month}/${day}/`,
    N1: note,
    UR: link,
    ER: "",
  };
  return Object.entries(fields)
    .map(([tag, value]) => `${tag}  - ${value}\r\n`)
    .join("");
}
