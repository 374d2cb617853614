/** Decides which field of a site each column of a spreadsheet has. Pure. */
import type { UrlTable } from "../../platform/url-lists/spreadsheets.ts";
import { isWrittenAsUrl } from "../../platform/url-lists/tables.ts";
import { COLUMNS, type Column, plainWord } from "./cells.ts";

/**
 * Other headings that are accepted for each field, the best first. Columns of remarks become the private note, because
 * their purpose is unknown.
 */
const OTHER_NAMES: Readonly<Partial<Record<Column, string>>> = {
  title: "titel titre sitetitle websitetitle sitename websitename name bezeichnung site website",
  description: "beschreibung sitedescription shortdescription kurzbeschreibung summary abstract",
  creator: "urheber author autor publisher herausgeber organisation organization",
  subjects: "subject keywords keyword topics topic tags category themen thema schlagworte schlagworter kategorie",
  language: "languages lang sprache langue",
  rights: "rightsstatement rechte licence license lizenz copyright",
  privateNote:
    "privatenotes internalnote internalnotes staffnote staffnotes internenotiz note notes comment comments remarks notiz notizen bemerkung bemerkungen",
  frequency: "crawlfrequency howoften schedule interval haufigkeit frequenz intervall turnus",
};

export interface ReadColumn {
  readonly at: number;
  /** Its heading, or else its number. */
  readonly name: string;
  /** Absent if the column is ignored. */
  readonly field?: Column | "url";
}

/**
 * Assigns a field to each column. Columns with neither a heading nor a value are left out. Only subjects may come from
 * several columns.
 */
export function columnsOf({ headings, urlColumn, rows }: UrlTable): readonly ReadColumn[] {
  const hasUrls = (at: number) => rows.some(({ cells }) => isWrittenAsUrl(cells[at] ?? ""));
  const words = headings.map((heading, at) => {
    const word = plainWord(heading.replace(/^dc(?:terms)?[.:_ ]/i, "")).replace(/\d{1,2}$/, "");
    return at === urlColumn || (word.endsWith("site") && hasUrls(at)) ? undefined : word;
  });
  const fields = new Map<number | undefined, Column | "url">([[urlColumn, "url"]]);
  for (const column of COLUMNS) {
    const names = [column.toLowerCase(), ...(OTHER_NAMES[column]?.split(" ") ?? [])];
    const places = names.flatMap((name) => words.flatMap((word, at) => (word === name ? at : [])));
    for (const at of column === "subjects" ? places : places.slice(0, 1)) fields.set(at, column);
  }
  return filledColumns([headings, ...rows.map(({ cells }) => cells)]).map((at) => {
    const field = fields.get(at);
    return { at, name: headings[at]?.slice(0, 100) || `#${at + 1}`, ...(field && { field }) };
  });
}

function filledColumns(rows: readonly (readonly string[])[]): readonly number[] {
  const filled = new Set<number>();
  for (const cells of rows) for (const [at, cell] of cells.entries()) if (cell !== "") filled.add(at);
  return [...filled].sort((one, other) => one - other);
}
