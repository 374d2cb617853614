/** Formats rows as a text table with aligned columns. Pure. */
import { harmless } from "./printable.ts";

type Printable = string | number | null | undefined;
type FieldOf<Row> = { [Name in keyof Row]-?: Row[Name] extends Printable ? Name : never }[keyof Row];

/** By their titles: the field that a column shows, or a function for its cells. A cell without a value shows `-`. */
export type Columns<Row> = Readonly<Record<string, FieldOf<Row> | ((row: Row) => Printable)>>;

/** Columns whose titles are the names of their fields. */
export function columnsOf<const Name extends string>(...names: readonly Name[]) {
  return Object.fromEntries(names.map((name) => [name.toUpperCase(), name])) as { [N in Name as Uppercase<N>]: N };
}

/** @returns the header line and the rows, each ending in a newline */
export function tableOf<T>(rows: readonly T[], columns: NoInfer<Columns<T>>): string {
  const titles = Object.keys(columns);
  const cellOf = (row: T, column: Columns<T>[string]): string =>
    harmless(String((typeof column === "function" ? column(row) : row[column]) ?? "-")).replaceAll(/\r?\n|\t/g, " ");
  const lines = [titles, ...rows.map((row) => Object.values(columns).map((column) => cellOf(row, column)))];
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
