/**
 * Writes CSV (RFC 4180), escaping cells that a spreadsheet such as Excel would run as formulas. Pure.
 *
 * @see https://owasp.org/www-community/attacks/CSV_Injection
 */
import type { IncomingHttpHeaders } from "node:http";

const FORMULA = /^[=+\-@\t\r]/;

export function csvLine(cells: readonly string[]): string {
  const written = cells.map((cell) => `"${(FORMULA.test(cell) ? `'${cell}` : cell).replaceAll('"', '""')}"`);
  return `${written.join(",")}\r\n`;
}

/** Removes the apostrophe with which `csvLine` escapes a formula. */
export const unescapedCell = (cell: string): string =>
  cell[0] === "'" && FORMULA.test(cell.slice(1)) ? cell.slice(1) : cell;

/**
 * What precedes the first line. Excel needs a byte order mark to read UTF-8, but many programs take it for a part of the
 * first column's name, so only browser navigations get one.
 */
export function csvStart(headers: IncomingHttpHeaders): string {
  return isNavigation(headers) ? "\ufeff" : "";
}

/** Whether a person downloads the file with a browser. `Accept` does not tell: Java asks for HTML too. */
export function isNavigation(headers: IncomingHttpHeaders): boolean {
  // Browsers send `Sec-Fetch-Mode` only over HTTPS and to localhost.
  return headers["sec-fetch-mode"] === "navigate" || headers["upgrade-insecure-requests"] === "1";
}
