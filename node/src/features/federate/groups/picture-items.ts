/** The picture of a group: its members on a circle, and an arrow from each owner to the holders of its collections. Pure. */

import type { GroupMember, GroupView } from "../../../contract/reports/group-view.ts";
import { hasCopy, isSilent, shareOf } from "../../../model/peers/group-figures.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { visibleShare } from "../copies/map-items.ts";
import { groupPath } from "./paths.ts";
import { GROUP_TEXTS, named } from "./task-items.ts";

/** With more members, the picture has only their numbers. */
const MOST_NAMED = 14;
/** With more, a phone has no room for their names. */
const MOST_NAMED_ON_PHONES = 5;
/** With more, only those of the chosen member are drawn. */
const MOST_ARROWS = 150;
const NAME_CHARS = 18;
const SIGNS = { away: "!", lost: "×", blocked: "×", unknown: "?" };
/** The picture spans this far from its centre. */
const EXTENT = 300;

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Arrow {
  readonly owner: string;
  readonly holder: string;
  readonly collections: number;
  readonly bytes: number;
  readonly isComplete: boolean;
}

export function arrowsOf({ members, collections }: GroupView): readonly Arrow[] {
  const silent = new Set(members.filter(isSilent).map(({ nodeId }) => nodeId));
  const arrows = new Map<string, Arrow>();
  for (const collection of collections) {
    const { owner } = collection;
    for (const { nodeId: holder, state } of collection.holders) {
      const before = arrows.get(owner + holder) ?? { collections: 0, bytes: 0, isComplete: true };
      arrows.set(owner + holder, {
        ...{ owner, holder, collections: before.collections + 1, bytes: before.bytes + shareOf(collection) },
        isComplete: before.isComplete && hasCopy(collection, state) && !silent.has(holder),
      });
    }
  }
  return [...arrows.values()];
}

/** @param chosen - node id of the member whose arrows stand out */
export function picture(group: GroupView, arrows: readonly Arrow[], chosen: GroupMember, language: Language): Html {
  const t = GROUP_TEXTS[language].picture;
  const { members } = group;
  const hasNames = members.length <= MOST_NAMED;
  const circle = hasNames ? 205 : 270;
  const radius = Math.min(members.length <= MOST_NAMED_ON_PHONES ? 44 : 32, (0.86 * Math.PI * circle) / members.length);
  const placed = new Map(
    members.map((member, at) => {
      const angle = (2 * Math.PI * at) / members.length;
      return [member.nodeId, { member, x: circle * Math.sin(angle), y: -circle * Math.cos(angle) }];
    }),
  );
  const kindOf = ({ owner, holder }: Arrow) =>
    owner === chosen.nodeId ? "gives" : holder === chosen.nodeId ? "takes" : "other";
  const most = arrows.reduce((largest, { bytes }) => Math.max(largest, bytes), 1);
  const drawn = arrows
    .filter((arrow) => arrows.length <= MOST_ARROWS || kindOf(arrow) !== "other")
    .toSorted((a, b) => Number(kindOf(a) !== "other") - Number(kindOf(b) !== "other"))
    .map((arrow) => {
      const [from, to, kind] = [placed.get(arrow.owner), placed.get(arrow.holder), kindOf(arrow)];
      if (from === undefined || to === undefined) return undefined;
      const width = 1.5 + (hasNames ? 4 : 2) * Math.sqrt(arrow.bytes / most);
      const title = t.arrow(from.member.name, to.member.name, arrow.collections, arrow.bytes);
      return html`<g class="arrow ${kind}${arrow.isComplete ? "" : " incomplete"}"><title>${title}</title>${curve(from, to, radius, kind === "other" ? 1.5 : width)}</g>`;
    });
  const nodes = [...placed.values()].map((point, at) =>
    node(
      { ...point, group: group.name, number: at + 1, radius, hasNames, isChosen: point.member === chosen },
      language,
    ),
  );
  const ys = [...placed.values()].map(({ y }) => y);
  const margin = EXTENT - circle;
  const [top, bottom] = [Math.min(...ys) - margin, Math.max(...ys) + margin];
  const wide = hasNames ? EXTENT + 30 : EXTENT;
  const key = (kind: string, text: Html | string) =>
    html`<li><svg viewBox="0 0 40 16" width="40" height="16" aria-hidden="true"><g class="arrow ${kind}">${curveTo({ x: 0, y: 8 }, { x: 20, y: 8 }, { x: 40, y: 8 }, 3)}</g></svg><span>${text}</span></li>`;
  return html`<figure class="ring${hasNames && members.length > MOST_NAMED_ON_PHONES ? " crowded" : ""}"><svg viewBox="${-wide} ${round(top)} ${2 * wide} ${round(bottom - top)}" role="group" aria-label="${t.label(members.length)}"><g aria-hidden="true">${drawn}</g>${nodes}</svg>
<figcaption><ul class="plain">${key("gives", t.gives(named(chosen.name)))}${key("takes", t.takes)}${key("other incomplete", t.incomplete)}
<li><svg viewBox="-20 -8 40 16" width="40" height="16" aria-hidden="true">${gauge(6, 3, 0.4)}</svg><span>${t.space}</span></li></ul></figcaption></figure>`;
}

const round = (value: number): number => Math.round(value * 10) / 10;
const pair = ({ x, y }: Point): string => `${round(x)} ${round(y)}`;

/** The point that lies this far from `start` in the direction of `end`. */
function towards(start: Point, end: Point, distance: number): Point {
  const share = distance / (Math.hypot(end.x - start.x, end.y - start.y) || 1);
  return { x: start.x + (end.x - start.x) * share, y: start.y + (end.y - start.y) * share };
}

/** Bends to the centre, and to its right, so that the arrow in the other direction has its own path. */
function curve(from: Point, to: Point, radius: number, width: number): Html {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const aside = (1.1 * radius) / Math.hypot(dx, dy);
  const pull = radius > 40 ? 0.45 : 0.25;
  const bend = { x: pull * (from.x + to.x) - dy * aside, y: pull * (from.y + to.y) + dx * aside };
  return curveTo(towards(from, bend, radius + 3), bend, towards(to, bend, radius + 3), width);
}

function curveTo(start: Point, bend: Point, tip: Point, width: number): Html {
  const length = 6 + 2 * width;
  const base = towards(tip, bend, length);
  const side = { x: (tip.y - base.y) * 0.45, y: (base.x - tip.x) * 0.45 };
  const corners = [1, -1].map((sign) => pair({ x: base.x + sign * side.x, y: base.y + sign * side.y }));
  return html`<path d="M${pair(start)}Q${pair(bend)} ${pair(base)}" stroke-width="${round(width)}"/><polygon points="${pair(tip)} ${corners.join(" ")}"/>`;
}

function gauge(radius: number, width: number, share: number): Html {
  const circle = html`r="${round(radius)}" stroke-width="${round(width)}"`;
  return html`<circle class="offered" ${circle}/><circle class="used" ${circle} pathLength="100" stroke-dasharray="${Math.round(100 * share)} 100" transform="rotate(-90)"/>`;
}

interface Node extends Point {
  readonly member: GroupMember;
  readonly group: string;
  readonly number: number;
  readonly radius: number;
  readonly hasNames: boolean;
  readonly isChosen: boolean;
}

/** The table of members has the same links for the keyboard. */
function node({ member, group, number, radius, hasNames, isChosen, ...point }: Node, language: Language): Html {
  const { members: t, usedOf } = GROUP_TEXTS[language];
  const { nodeId, name, health, used = 0, space = 0 } = member;
  const label = `${number} ${name}: ${t.health[health]}, ${usedOf(used, space)}`;
  const width = radius / 5;
  const letters = [...new Intl.Segmenter(language).segment(name)].map(({ segment }) => segment);
  const short =
    letters.length > NAME_CHARS
      ? `${letters
          .slice(0, NAME_CHARS - 1)
          .join("")
          .trimEnd()}…`
      : name;
  // Names at the sides lean outwards, away from their neighbours.
  const isAtSide = Math.abs(point.y) < (radius > 40 ? 100 : 190);
  const place = html`x="${round(isAtSide ? Math.sign(point.x) * 30 : 0)}" y="${round(point.y < -1 ? -radius - 14 : radius + 16)}"`;
  const sign =
    health === "connected"
      ? undefined
      : html`<g class="sign" transform="translate(${pair({ x: 0.72 * radius, y: -0.72 * radius })})"><circle r="${round(Math.max(7, radius / 3))}"/><text font-size="${round(Math.max(11, radius / 2))}">${SIGNS[health]}</text></g>`;
  return html`<a href="${groupPath(group, nodeId)}" tabindex="-1" aria-label="${label}"><g class="member ${health}${isChosen ? " chosen" : ""}" transform="translate(${pair(point)})"><title>${label}</title>
<circle class="face" r="${round(isChosen ? radius * 0.7 : radius)}"/>${gauge(radius - width / 2, width, visibleShare(used, space))}<text class="number" font-size="${round(Math.min(26, radius * 0.95))}">${number}</text>${sign}${hasNames ? html`<text class="name" ${place}>${short}</text>` : undefined}</g></a>`;
}
