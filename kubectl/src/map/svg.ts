/** The map as a picture without scripts, fonts or links. Pure. */
import { wrapped } from "../terminal.ts";
import { type FederationMap, isAtRisk } from "./federation-map.ts";
import { Phrases, safetyText, summaryOf } from "./phrases.ts";
import { graphOf } from "./svg-graph.ts";
import { box, columnsIn, type Drawing, escaped, LINE, MARGIN, STYLE, text, WIDTH } from "./svg-parts.ts";

const FULL = WIDTH - 2 * MARGIN;
const MAX_NAMES = 4;
const MAX_ROWS = 20;
const MAX_LINES = 4;

interface Cell {
  readonly value: string;
  readonly x: number;
  readonly width: number;
  readonly classes?: string;
  /** It is below the earlier cells of its row. */
  readonly isBelow?: boolean;
}

type Row = readonly Cell[];

export function svgOf(map: FederationMap): string {
  const phrases = new Phrases(map, MAX_NAMES);
  const breaks = phrases.breaks().map(
    ({ state, title, message }): Row => [
      { value: title, x: 0, width: FULL, classes: state === "Cut" ? "bad" : "doubt" },
      { value: message, x: 16, width: FULL - 16, classes: "dim", isBelow: true },
    ],
  );
  const collections = map.collections.map(
    (one): Row => [
      { value: phrases.collection(one), x: 0, width: 280 },
      { value: safetyText(one), x: 290, width: 190, classes: isAtRisk(one) ? "bad" : "dim" },
      { value: phrases.copies(one), x: 490, width: FULL - 490 },
    ],
  );
  const notes = map.notes.map((value): Row => [{ value, x: 0, width: FULL, classes: "dim" }]);
  const elements = [text(MARGIN, 32, FULL, summaryOf(map), "strong")];
  let bottom = 32;
  // The panels can be long, so the broken routes precede them.
  for (const draw of [
    () => sectionOf("Broken routes", breaks, bottom),
    () => graphOf(map, bottom + LINE),
    () => sectionOf("Collections and their copies", collections, bottom),
    () => sectionOf("Notes", notes, bottom),
  ]) {
    const part = draw();
    elements.push(...part.elements);
    bottom = part.bottom;
  }
  const height = bottom + MARGIN;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" role="img">`,
    `<title>${escaped(summaryOf(map))}</title>`,
    STYLE,
    box(0.5, 0.5, WIDTH - 1, height - 1),
    ...elements,
    "</svg>",
  ].join("\n");
}

function sectionOf(title: string, rows: readonly Row[], top: number): Drawing {
  if (rows.length === 0) return { elements: [], bottom: top };
  const more = `and ${rows.length - MAX_ROWS} more, which the text and the JSON list`;
  const last: Row[] = rows.length > MAX_ROWS ? [[{ value: more, x: 0, width: FULL, classes: "dim" }]] : [];
  let bottom = top + 2 * LINE;
  const elements = [text(MARGIN, bottom, FULL, title, "strong")];
  for (const row of [...rows.slice(0, MAX_ROWS), ...last]) {
    bottom += 4;
    const rowTop = bottom;
    for (const { value, x, width, classes, isBelow } of row) {
      const start = isBelow ? bottom : rowTop;
      const lines = linesOf(value, width);
      elements.push(...lines.map((line, at) => text(MARGIN + x, start + (at + 1) * LINE, width, line, classes)));
      bottom = Math.max(bottom, start + lines.length * LINE);
    }
  }
  return { elements, bottom };
}

/** The last line takes the rest, which is shortened when it is drawn. */
function linesOf(value: string, width: number): readonly string[] {
  const lines = wrapped(value, columnsIn(width));
  return [...lines.slice(0, MAX_LINES - 1), lines.slice(MAX_LINES - 1).join(" ")].filter(Boolean);
}
