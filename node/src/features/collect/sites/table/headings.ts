/** Decides, by their headings, which columns of an imported spreadsheet fill which fields of a site, such as its title. Pure. */

import { markingsOf, plainWord } from "../../../../platform/url-lists/marks.ts";
import type { UrlTable } from "../../../../platform/url-lists/spreadsheets.ts";
import { isWrittenAsUrl } from "../../../../platform/url-lists/tables.ts";
import { COLUMNS, type Column } from "./cells.ts";

/**
 * The headings that an import accepts for a field besides the field's own name, separated by spaces. If several columns match,
 * the heading that comes first here wins. Columns such as "Notes" or "Comments" fill the private note and not the public
 * description, because they may not be meant for readers.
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

const HEADING_CHARS = 100;

export interface ReadColumn {
  readonly at: number;
  /** The column's heading. A column without one is named by its position, such as `#3`. */
  readonly name: string;
  /** The field of a site that this column fills. Absent if the import ignores the column. */
  readonly field?: Column | "url";
  /** How its cells mark a new site. */
  readonly markings: ReturnType<typeof markingsOf>;
}

/**
 * Lists the columns of a spreadsheet, each with the field of a site that its heading names, if any. Completely empty columns
 * are left out. Each field is filled from one column, except `subjects`, which collects all matching ones ("Topic 1", "Topic
 * 2").
 */
export function columnsOf({ headings, urlColumn, rows }: UrlTable): readonly ReadColumn[] {
  const hasUrls = (at: number) => rows.some(({ cells }) => isWrittenAsUrl(cells[at] ?? ""));
  const words = headings.map((heading, at) => {
    const word = plainWord(heading.slice(0, HEADING_CHARS).replace(/^dc(?:terms)?[.:_ ]/i, "")).replace(/\d{1,2}$/, "");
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
    return {
      at,
      name: headings[at]?.slice(0, HEADING_CHARS) || `#${at + 1}`,
      ...(field && { field }),
      markings: markingsOf(words[at] ?? ""),
    };
  });
}

function filledColumns(rows: readonly (readonly string[])[]): readonly number[] {
  const filled = new Set<number>();
  for (const cells of rows) for (const [at, cell] of cells.entries()) if (cell !== "") filled.add(at);
  return [...filled].sort((one, other) => one - other);
}
