/**
 * Draws the contexts as panels in two columns, and the routes in the space between them, where no line crosses a name.
 * In a large federation, lines connect panels instead of archives. Pure.
 */
import { wrapped } from "../terminal.ts";
import { type FederationMap, isInDoubt, type MapArchive, type MapRoute } from "./federation-map.ts";
import { counted, countsOf, stateText } from "./phrases.ts";
import { box, columnsIn, type Drawing, LINE, MARGIN, text, WIDTH } from "./svg-parts.ts";

const MAX_CARDS = 12;
const PANEL = 380;
const PAD = 12;
const INNER = PANEL - 2 * PAD;
const CARD = { height: 46, step: 58 } as const;
const LINE_GAP = 10;
const NAME_COLUMNS = 3;
const MAX_REASON_LINES = 4;
const TONES = { Ready: "good", Problem: "bad", Unknown: "doubt", Hibernated: "dim", Outside: "dim" } as const;
const MARKS = { Ready: "", Problem: "! ", Unknown: "? ", Hibernated: "- ", Outside: "" } as const;
/** The worst state comes first. */
const LINES = [
  ["Cut", "bad"],
  ["Unknown", "doubt"],
  ["Connected", "good"],
  ["Suspended", "dim"],
] as const;

interface Panel {
  readonly title: string;
  readonly unknown?: string | undefined;
  readonly archives: readonly MapArchive[];
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Where the lines of each archive end. */
type Anchors = Map<string, Point>;

export function graphOf(map: FederationMap, top: number): Drawing {
  const isLarge = map.archives.length > MAX_CARDS;
  const anchors: Anchors = new Map();
  const bottoms = { left: top, right: top };
  const elements = panelsOf(map).flatMap((panel) => {
    const side = bottoms.left <= bottoms.right ? "left" : "right";
    const corner = { x: side === "left" ? MARGIN : WIDTH - MARGIN - PANEL, y: bottoms[side] };
    const body = isLarge ? namesOf(panel, corner, map.routes, anchors) : cardsOf(panel, corner, anchors);
    const drawn = framed(panel, corner, body);
    bottoms[side] = drawn.bottom + MARGIN;
    return drawn.elements;
  });
  const y = Math.max(bottoms.left, bottoms.right) + 6;
  const legend = LINES.flatMap(([state, tone], at) => [
    `<path d="M${MARGIN + at * 130} ${y - 4}h30" class="${tone}"/>`,
    text(MARGIN + at * 130 + 38, y, 90, state.toLowerCase(), "dim"),
  ]);
  if (isLarge) legend.push(text(MARGIN + 540, y, 420, "! problem, ? unknown, - hibernated, × lacks a peer", "dim"));
  return { elements: [...elements, ...linesOf(map.routes, anchors, isLarge), ...legend], bottom: y };
}

function panelsOf({ contexts, archives }: FederationMap): readonly Panel[] {
  const groups = Map.groupBy(archives, ({ context }) => context);
  const outside = groups.get(undefined);
  return [
    ...contexts.map(({ name, unknown }) => ({ title: `Context ${name}`, unknown, archives: groups.get(name) ?? [] })),
    ...(outside === undefined ? [] : [{ title: "Outside archives", archives: outside }]),
  ];
}

function framed({ title, unknown, archives }: Panel, { x, y }: Point, body: Drawing): Drawing {
  const tone = unknown === undefined ? "" : "doubt";
  const reason = unknown === undefined ? "No archives found." : `Unknown: ${unknown}`;
  const lines = wrapped(reason, columnsIn(INNER)).slice(0, MAX_REASON_LINES);
  const empty = lines.map((line, at) => text(x + PAD, y + 46 + at * LINE, INNER, line, tone));
  const { elements, bottom } = archives.length > 0 ? body : { elements: empty, bottom: y + 42 + lines.length * LINE };
  const frame = [box(x, y, PANEL, bottom - y, `panel ${tone}`), text(x + PAD, y + 24, INNER, title, "strong")];
  return { elements: [...frame, ...elements], bottom };
}

function cardsOf({ archives }: Panel, { x, y }: Point, anchors: Anchors): Drawing {
  const elements = archives.flatMap((archive, at) => {
    const top = y + 38 + at * CARD.step;
    anchors.set(archive.id, { x: x + PAD + (x === MARGIN ? INNER : 0), y: top + CARD.height / 2 });
    const tone = toneOf(archive);
    return [
      box(x + PAD, top, INNER, CARD.height, isInDoubt(archive) ? tone : ""),
      text(x + 2 * PAD, top + 19, INNER - 2 * PAD, archive.label, "strong"),
      text(x + 2 * PAD, top + 37, INNER - 2 * PAD, stateText(archive), tone),
    ];
  });
  return { elements, bottom: y + 38 + archives.length * CARD.step };
}

const lacksPeer = ({ peers }: MapArchive): boolean => peers?.isCutFromSome === true;

function toneOf(archive: MapArchive): string {
  return archive.state === "Ready" && lacksPeer(archive) ? "bad" : TONES[archive.state];
}

/** Archives that need attention come first. */
function namesOf({ archives }: Panel, { x, y }: Point, routes: readonly MapRoute[], anchors: Anchors): Drawing {
  const anchor = { x: x + (x === MARGIN ? PANEL : 0), y: y + 40 };
  for (const { id } of archives) anchors.set(id, anchor);
  const own = routes.filter(({ from }) => anchors.get(from) === anchor);
  const within = Object.groupBy(own, ({ to = "" }) => (anchors.get(to) === anchor ? "inside" : "others"));
  const facts = [
    counted(archives.length, "archive"),
    ...(within.inside ? [`within: ${countsOf(within.inside)}`] : []),
    ...(within.others ? [`to others: ${countsOf(within.others)}`] : []),
  ].flatMap((fact) => wrapped(fact, columnsIn(INNER)));
  const top = y + 54 + facts.length * LINE;
  const rank = (one: MapArchive) => 2 * Number(isInDoubt(one)) + Number(lacksPeer(one));
  const columns = archives.every(({ label }) => label.length + 2 <= columnsIn(INNER / NAME_COLUMNS - 6))
    ? NAME_COLUMNS
    : 2;
  const width = Math.floor(INNER / columns);
  const names = archives
    .toSorted((a, b) => rank(b) - rank(a))
    .map((one, at) => {
      const mark = MARKS[one.state] || (lacksPeer(one) ? "× " : "");
      const row = top + Math.floor(at / columns) * LINE;
      return text(x + PAD + (at % columns) * width, row, width - 6, mark + one.label, mark && toneOf(one));
    });
  const elements = [...facts.map((fact, at) => text(x + PAD, y + 44 + at * LINE, INNER, fact, "dim")), ...names];
  return { elements, bottom: top + Math.ceil(archives.length / columns) * LINE - 4 };
}

/** One line for each pair of archives, in the worst state of its routes. Panels have one for each state. */
function linesOf(routes: readonly MapRoute[], anchors: Anchors, isLarge: boolean): readonly string[] {
  const ends = routes.flatMap(({ from, to = "", state }) => {
    const [a, b] = [anchors.get(from), anchors.get(to)];
    return a === undefined || b === undefined || a === b ? [] : { a, b, state };
  });
  const pairs = Map.groupBy(ends, ({ a, b }) => [`${a.x} ${a.y}`, `${b.x} ${b.y}`].toSorted().join());
  const lines = [...pairs.values()].flatMap((pair) => {
    const { a, b } = pair[0] as (typeof ends)[number];
    const present = LINES.filter(([state]) => pair.some((one) => one.state === state));
    return present.slice(0, isLarge ? undefined : 1).map((line, at) => {
      const path = curve({ ...a, y: a.y + at * LINE_GAP }, { ...b, y: b.y + at * LINE_GAP });
      return { rank: LINES.indexOf(line), element: `<path d="${path}" class="${line[1]}"/>` };
    });
  });
  return lines.toSorted((a, b) => b.rank - a.rank).map(({ element }) => element);
}

function curve(a: Point, b: Point): string {
  const bulge = Math.min(90, 24 + Math.abs(a.y - b.y) / 4);
  const x = a.x === b.x ? Math.round(a.x + Math.sign(WIDTH / 2 - a.x) * bulge) : WIDTH / 2;
  return `M${a.x} ${a.y}C${x} ${a.y} ${x} ${b.y} ${b.x} ${b.y}`;
}
