/** Formats rows as a text table with aligned columns. Pure. */

/** @returns the header line and the rows, each ending in a newline */
export function tableOf<T>(rows: readonly T[], columns: Readonly<Record<string, (row: T) => string>>): string {
  const titles = Object.keys(columns);
  const lines = [titles, ...rows.map((row) => Object.values(columns).map((cell) => cell(row)))];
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
