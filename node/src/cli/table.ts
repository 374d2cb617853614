/** Formats rows as a text table with aligned columns. Pure. */
import { harmless } from "./printable.ts";

/** The text of a cell, by the title of its column. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => string>>;

/** @returns the header line and the rows, each ending in a newline */
export function tableOf<T>(rows: readonly T[], columns: Columns<T>): string {
  const titles = Object.keys(columns);
  const lines = [
    titles,
    ...rows.map((row) => Object.values(columns).map((cell) => harmless(cell(row)).replaceAll(/\r?\n|\t/g, " "))),
  ];
  const widths = titles.map((_title, at) => lines.reduce((most, cells) => Math.max(most, cells[at]?.length ?? 0), 0));
  return lines
    .map(
      (cells) =>
        `${cells
          .map((cell, at) => cell.padEnd(widths[at] ?? 0))
          .join("  ")
          .trimEnd()}\n`,
    )
    .join("");
}
