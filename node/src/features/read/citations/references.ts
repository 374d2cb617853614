/**
 * The reference to a capture in APA and Chicago style, and as BibTeX and RIS. Titles, authors and URLs come from archived
 * pages, so each format escapes them in its own way. The link comes last in each, where `citationIn` looks for it.
 * Pure.
 */
import type { Byline } from "../../../archive/services/page-service.ts";
import { dashedDay } from "../../../model/captures/timestamp.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, plainText } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { inOrder, inverted, type Name, nameOf, withInitials } from "./author-names.ts";
import type { Citation } from "./link.ts";
import { CITATION_TEXTS, type References } from "./pages.ts";

export interface Cited extends Citation, Partial<Byline> {
  readonly title: string;
  /** The permanent link, with the address of this archive. */
  readonly link: string;
  /** The name of this archive, if it has one. */
  readonly archive?: string | undefined;
}

interface Parts extends Cited {
  readonly site: string;
  readonly names: readonly Name[];
  readonly hasMoreAuthors: boolean;
  /** As `2014-05-06`. */
  readonly captured: string;
  readonly note: string;
}

const MAX_TITLE_CHARS = 300;
const MAX_NAME_CHARS = 100;
/** APA lists this many. */
const MAX_AUTHORS = 20;
const ET_AL = "et al.";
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
    authors: [...parts.names.map(inOrder), ...(parts.hasMoreAuthors ? [ET_AL] : [])],
    published: parts.published && dateText(parts.published, language),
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
  const { timestamp, digest, authors = [] } = cited;
  const url = oneLine(cited.url);
  const captured = dashedDay(timestamp);
  const names = authors
    .slice(0, MAX_AUTHORS)
    .map(({ name, kind }) => nameOf({ name: shortened(oneLine(name), MAX_NAME_CHARS), kind }));
  // Journals date their articles ahead, but not by years.
  const isPlausible = Number(cited.published?.slice(0, 4)) <= Number(captured.slice(0, 4)) + 1;
  return {
    ...cited,
    title: shortened(oneLine(cited.title) || url, MAX_TITLE_CHARS),
    archive: cited.archive && oneLine(cited.archive),
    site: URL.parse(url)?.hostname || url,
    names,
    hasMoreAuthors: authors.length > names.length,
    published: isPlausible ? cited.published : undefined,
    captured,
    note: CITATION_TEXTS[language].note(url, `${captured} ${clockOf(timestamp)} UTC`, digest),
  };
}

function shortened(text: string, maxChars: number): string {
  const characters = Array.from(text);
  return characters.slice(0, maxChars).join("") + (characters.length > maxChars ? "…" : "");
}

/** Without line breaks, which would begin a new field, and without marks that would reverse the text after it. */
function oneLine(text: string): string {
  return text
    .toWellFormed()
    .replace(/[\u202a-\u202e\u2066-\u2069]/g, "")
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim();
}

/** The year, and the month and day as far as the date has them. */
function piecesOf(date: string, language: Language): { readonly year: string; readonly rest: string | undefined } {
  const [year = "", month, day] = date.split("-");
  const name = month && FORMATS[language].month(Number(month));
  return { year, rest: name && day ? CITATION_TEXTS[language].monthAndDay(name, Number(day)) : name };
}

function dateText(date: string, language: Language): string {
  const { year, rest } = piecesOf(date, language);
  if (rest === undefined) return year;
  return date.length > "2014-05".length ? CITATION_TEXTS[language].dayAndYear(rest, year) : `${rest} ${year}`;
}

/** With a full stop and a space after it. */
function sentence(text: string | undefined): Html | undefined {
  return text ? html`<bdi>${text}</bdi>${text.endsWith(".") ? "" : "."} ` : undefined;
}

/** @param and - comes before the last name */
function authorList(
  { names, hasMoreAuthors }: Parts,
  written: (name: Name, at: number) => string,
  and: string,
): string {
  const texts = names.map(written);
  if (hasMoreAuthors) return [...texts, ET_AL].join(", ");
  return [texts.slice(0, -1).join(", "), texts.at(-1)].filter(Boolean).join(and);
}

function archivedAt({ captured, timestamp }: Parts, language: Language): string {
  return CITATION_TEXTS[language].archivedAt(dateText(captured, language), clockOf(timestamp));
}

/** APA 7. Without an author the title comes first, and without a declared date that of the capture counts. */
function apa(parts: Parts, language: Language): Html {
  const { title, site, archive, published, captured, link } = parts;
  const { year, rest } = piecesOf(published ?? captured, language);
  const authors = sentence(authorList(parts, withInitials, ", & "));
  const work = html`<i><bdi>${title}</bdi></i> [${CITATION_TEXTS[language].medium}]. `;
  const archived = published && `${archivedAt(parts, language)} `;
  return html`${authors ?? work}(${rest === undefined ? year : `${year}, ${rest}`}). ${authors && work}${site}. ${sentence(archive)}${archived}${link}`;
}

/** Chicago, for a bibliography. Without an author the site comes first. */
function chicago(parts: Parts, language: Language): Html {
  const t = CITATION_TEXTS[language];
  const { title, site, archive, published, link } = parts;
  const authors = sentence(authorList(parts, (name, at) => (at === 0 ? inverted(name) : inOrder(name)), t.and));
  const date = published && `${dateText(published, language)}. `;
  return html`${authors ?? `${site}. `}${quoted(title, language)} ${authors && `${site}. `}${date}${sentence(archive)}${archivedAt(parts, language)} ${link}.`;
}

function keyOf({ site, timestamp }: Parts): string {
  return `${site.replace(/[^a-z0-9]+/gi, "-").slice(0, 60)}-${timestamp}`.replace(/^-+/, "");
}

function bibtex(parts: Parts): string {
  const { title, site, archive, names, hasMoreAuthors, published, captured, note, link } = parts;
  const date = published ?? captured;
  const fields = {
    ...(names.length > 0 && { author: [...names.map(texName), ...(hasMoreAuthors ? ["others"] : [])].join(" and ") }),
    // The second pair of braces keeps the case.
    title: `{${tex(title)}}`,
    howpublished: tex(site),
    // Without the braces, biblatex would split the name at "and".
    ...(archive !== undefined && { organization: `{${tex(archive)}}` }),
    year: date.slice(0, 4),
    date,
    ...(published !== undefined && { urldate: captured }),
    note: tex(note),
    // Read verbatim. Braces and backslashes are percent-encoded in it.
    url: link,
  };
  const lines = Object.entries(fields).map(([name, value]) => `  ${name} = {${value}}`);
  return `@misc{${keyOf(parts)},\n${lines.join(",\n")}\n}\n`;
}

/** BibTeX splits a name at spaces, commas and "and", except within braces. Only undivided names can have the last two. */
function texName(name: Name): string {
  return name.given === undefined ? `{${tex(name.family)}}` : tex(inverted(name));
}

function tex(text: string): string {
  return text
    .replace(/[\\{}~^`"<>|#$%&_]/g, (sign) => (sign in TEX_COMMANDS ? `\\${TEX_COMMANDS[sign]}{}` : `\\${sign}`))
    .replace(/-(?=-)/g, "-{}");
}

/** RIS has no escapes: a value is the rest of its line. */
function ris({ title, site, archive, names, published, captured, note, link }: Parts): string {
  const dateOf = (date: string): string => `${[...date.split("-"), "", ""].slice(0, 3).join("/")}/`;
  const fields = {
    TY: "ELEC",
    AU: names.map(inverted),
    TI: title,
    T2: site,
    ...(archive !== undefined && { DB: archive }),
    PY: (published ?? captured).slice(0, 4),
    DA: dateOf(published ?? captured),
    ...(published !== undefined && { Y2: dateOf(captured) }),
    N1: note,
    UR: link,
    ER: "",
  };
  return Object.entries(fields)
    .flatMap(([tag, values]) => [values].flat().map((value) => `${tag}  - ${value}\r\n`))
    .join("");
}

function quoted(title: string, language: Language): Html {
  const t = CITATION_TEXTS[language];
  const [open = "“", close = "”", innerOpen = open, innerClose = close] = t.quotationMarks;
  const inner = title.replaceAll(open, innerOpen).replaceAll(close, innerClose).replaceAll('"', "'");
  return t.quoted(inner, /[.?!]$/.test(title));
}
