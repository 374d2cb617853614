/** The elements of the picture. All text passes through {@link text}. Pure. */
import { columnsOf, printable } from "../terminal.ts";

export const WIDTH = 1000;
export const MARGIN = 20;
export const LINE = 18;
/** The font is monospaced, so that the width of a text is known without the font. */
const COLUMN = 7.9;

/** Elements, and the lower edge of the space that they take. */
export interface Drawing {
  readonly elements: readonly string[];
  readonly bottom: number;
}

/** The picture has its own background, so it is readable even if the page has the other theme. */
export const STYLE = `<style>
svg{--page:#fff;--panel:#f3f5f8;--edge:#c4ccd6;--ink:#1f2328;--dim:#57606a;--good:#1a7f37;--bad:#c4162a;--doubt:#8a5c00}
@media(prefers-color-scheme:dark){svg{--page:#0d1117;--panel:#1a202a;--edge:#3d4654;--ink:#e6edf3;--dim:#a3adb9;--good:#4ac262;--bad:#ff8078;--doubt:#e3b341}}
text{font:13px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;fill:var(--tone,var(--ink))}
rect{fill:var(--page);stroke:var(--tone,var(--edge))}.panel{fill:var(--panel)}.strong{font-weight:700}
path{fill:none;stroke:var(--tone);stroke-width:1.3}path.bad{stroke-width:2;stroke-dasharray:7 4}
path.doubt{stroke-width:2;stroke-dasharray:2 4}path.dim{stroke-dasharray:12 3 2 3}
.good{--tone:var(--good)}.bad{--tone:var(--bad)}.doubt{--tone:var(--doubt)}.dim{--tone:var(--dim)}
</style>`;

export const columnsIn = (width: number): number => Math.floor(width / COLUMN);

/** Also replaces the characters that XML forbids. */
export function escaped(value: string): string {
  return printable(value.toWellFormed())
    .replaceAll(/[\ufffe\uffff]/g, "\ufffd")
    .replaceAll(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
}

/** Omits the middle, because the names of contexts and archives often differ only at the end. */
function fitted(value: string, columns: number): string {
  if (columnsOf(value) <= columns) return value;
  const signs = Array.from(value);
  const keeping = (count: number) => `${signs.slice(0, count).join("")}…${signs.slice(signs.length - count).join("")}`;
  let count = Math.floor(columns / 2);
  while (count > 0 && columnsOf(keeping(count)) > columns) count -= 1;
  return keeping(count);
}

/** @param y - the baseline @param width - a longer text is shortened, and has its full form as a tooltip */
export function text(x: number, y: number, width: number, value: string, classes = ""): string {
  const shown = fitted(value, columnsIn(width));
  const tooltip = shown === value ? "" : `<title>${escaped(value)}</title>`;
  return `<text x="${x}" y="${y}" class="${classes}">${escaped(shown)}${tooltip}</text>`;
}

export function box(x: number, y: number, width: number, height: number, classes = ""): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="6" class="${classes}"/>`;
}
