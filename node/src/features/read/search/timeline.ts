/** Draws when a page was captured, as one line with a tick for each capture. Pure. */
import { type Html, html } from "../../../web/ui/html.ts";

const WIDTH = 240;
const HEIGHT = 14;

export interface TimelineSpan {
  /** Years, both inclusive. */
  readonly from: number;
  readonly to: number;
}

/** The years of all these captures, so that timelines below each other can be compared. */
export function spanOf(timestamps: readonly string[]): TimelineSpan {
  const years = timestamps.map((timestamp) => Number(timestamp.slice(0, 4)));
  return { from: years.reduce((a, b) => Math.min(a, b), 9999), to: years.reduce((a, b) => Math.max(a, b), 0) };
}

/** Position in years; approximate months and days are precise enough at this width. */
function positionOf(timestamp: string): number {
  const year = Number(timestamp.slice(0, 4));
  const month = Number(timestamp.slice(4, 6));
  const day = Number(timestamp.slice(6, 8));
  return year + (month - 1) / 12 + (day - 1) / 366;
}

export function timeline(timestamps: readonly string[], { from, to }: TimelineSpan): Html {
  const scale = (WIDTH - 2) / (to + 1 - from);
  const places = new Set(timestamps.map((timestamp) => Math.round((positionOf(timestamp) - from) * scale) + 1));
  const ticks = [...places].map((x) => `M${x} 1V${HEIGHT - 1}`).join("");
  return html`<span class="timeline-years" data-from="${from}" data-to="${to}" aria-hidden="true"><svg class="timeline" viewBox="0 0 ${WIDTH} ${HEIGHT}" width="${WIDTH}" height="${HEIGHT}"><path class="axis" d="M0 ${HEIGHT / 2}H${WIDTH}"/><path class="ticks" d="${ticks}"/></svg></span>`;
}
