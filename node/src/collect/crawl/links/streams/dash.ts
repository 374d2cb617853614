/** Finds the files of all representations of a DASH manifest (ISO/IEC 23009-1). Pure. */
import { type PeriodTimes, segmentsOf } from "./dash-segments.ts";
import { LIVE_SECONDS, StreamLinks } from "./stream-links.ts";
import { childrenOf, readXmlTree, type XmlElement } from "./xml-tree.ts";

const MAX_REPRESENTATIONS = 5_000;
const MAX_URL_CHARS = 2_048;
const DURATION = /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/;
const UNIT_SECONDS = [365 * 86_400, 30 * 86_400, 86_400, 3_600, 60, 1];
const IDENTIFIER = /\$(RepresentationID|Number|Bandwidth|Time|)(?:%0?(\d{1,2})?[diu])?\$/g;
const TEMPLATE_ATTRIBUTES = [
  "media",
  "index",
  "initialization",
  "timescale",
  "duration",
  "startNumber",
  "endNumber",
  "presentationTimeOffset",
];

interface Representation {
  /** The period, the adaptation set and the representation. Each inherits from those before it. */
  readonly levels: readonly XmlElement[];
  readonly times: PeriodTimes;
  /** 0 for the lowest bandwidth in its adaptation set. */
  readonly rank: number;
}

/**
 * The lowest quality of each track comes first, so that a limit leaves something that plays to its end.
 *
 * @param fetchedMs - when the manifest was fetched, epoch milliseconds
 */
export function readDashManifest(xml: string, url: string, fetchedMs: number): StreamLinks["result"] {
  const links = new StreamLinks();
  const { document, isWhole } = readXmlTree(xml);
  const [mpd] = childrenOf(document, "MPD");
  if (mpd === undefined) return links.result;
  const all = periodsOf(mpd, fetchedMs).flatMap(({ period, times }) => representationsOf(period, times));
  const isRemote = childrenOf(mpd, "Period").some(({ attributes }) => attributes["xlink:href"] !== undefined);
  if (!isWhole || isRemote || all.length > MAX_REPRESENTATIONS) links.leaveOut();
  for (const one of all.sort((a, b) => a.rank - b.rank).slice(0, MAX_REPRESENTATIONS)) {
    addFiles(one, [mpd, ...one.levels].reduce(withBaseUrl, url), url, links);
  }
  return links.result;
}

function secondsOf(duration = ""): number | undefined {
  const parts = duration.length > 100 ? undefined : DURATION.exec(duration.trim())?.slice(1);
  return parts?.reduce((sum, part, at) => sum + Number(part ?? 0) * (UNIT_SECONDS[at] ?? 0), 0);
}

function periodsOf(mpd: XmlElement, fetchedMs: number) {
  const periods = childrenOf(mpd, "Period");
  const total = secondsOf(mpd.attributes["mediaPresentationDuration"]) ?? Number.POSITIVE_INFINITY;
  const live = liveWindowOf(mpd, fetchedMs);
  let previousEnd = 0;
  return periods.map((period, at) => {
    const start = secondsOf(period.attributes["start"]) ?? previousEnd;
    const end = secondsOf(periods[at + 1]?.attributes["start"]) ?? total;
    const seconds = secondsOf(period.attributes["duration"]) ?? end - start;
    previousEnd = start + seconds;
    return { period, times: { seconds, live: live && { from: live.from - start, to: live.to - start } } };
  });
}

function liveWindowOf({ attributes }: XmlElement, fetchedMs: number): PeriodTimes["live"] {
  const { type, availabilityStartTime: begun = "", timeShiftBufferDepth } = attributes;
  if (type !== "dynamic") return undefined;
  const to = (fetchedMs - Date.parse(/(?:Z|[+-]\d\d:\d\d)$/.test(begun) ? begun : `${begun}Z`)) / 1_000;
  return { from: to - Math.min(LIVE_SECONDS, secondsOf(timeShiftBufferDepth) ?? LIVE_SECONDS), to };
}

function representationsOf(period: XmlElement, times: PeriodTimes): readonly Representation[] {
  const bandwidthOf = ({ attributes }: XmlElement) => Number(attributes["bandwidth"]) || 0;
  return childrenOf(period, "AdaptationSet").flatMap((set) =>
    childrenOf(set, "Representation")
      .toSorted((a, b) => bandwidthOf(a) - bandwidthOf(b))
      .map((one, rank) => ({ levels: [period, set, one], times, rank })),
  );
}

/** Further `BaseURL` elements are mirrors, which players use only when the first one fails. */
function withBaseUrl(base: string, element: XmlElement): string {
  const link = childrenOf(element, "BaseURL")[0]?.text.slice(0, 2 * MAX_URL_CHARS);
  return link === undefined ? base : (URL.parse(link.trim(), base)?.href ?? base);
}

/** Byte ranges yield their whole file. */
function addFiles(representation: Representation, base: string, manifestUrl: string, links: StreamLinks): void {
  const inherited = (name: string) => representation.levels.flatMap((level) => childrenOf(level, name).slice(0, 1));
  const templates = inherited("SegmentTemplate");
  const lists = inherited("SegmentList");
  const parts = [...inherited("SegmentBase"), ...lists, ...templates];
  for (const name of ["Initialization", "RepresentationIndex"]) {
    links.add(innermost(parts, name)[0]?.attributes["sourceURL"], base);
  }
  const listed = innermost(lists, "SegmentURL");
  const wholeFile = base === manifestUrl || base.endsWith("/") ? undefined : base;
  if (templates.length > 0) addTemplated(representation, templates, base, links);
  else if (listed.length === 0) links.add(wholeFile, base);
  for (const { attributes } of listed) {
    if (!links.step()) return;
    links.add(attributes["media"] ?? wholeFile, base);
    links.add(attributes["index"], base);
  }
}

const innermost = (parents: readonly XmlElement[], name: string): readonly XmlElement[] =>
  childrenOf(
    parents.findLast(({ children }) => children.has(name)),
    name,
  );

function addTemplated(
  { levels, times }: Representation,
  templates: readonly XmlElement[],
  base: string,
  links: StreamLinks,
): void {
  const inherited = (name: string) => templates.findLast(({ attributes }) => name in attributes)?.attributes[name];
  const template = Object.fromEntries(TEMPLATE_ATTRIBUTES.map((name) => [name, inherited(name)]));
  const { id, bandwidth } = levels.at(-1)?.attributes ?? {};
  const add = (pattern: string | undefined, ofSegment: Values = {}) => {
    const link = filled(pattern ?? "", { RepresentationID: id, Bandwidth: bandwidth, ...ofSegment });
    if (link === undefined) links.leaveOut();
    else links.add(link, base);
    return link !== undefined;
  };
  add(template["initialization"]);
  const timeline = childrenOf(innermost(templates, "SegmentTimeline")[0], "S");
  for (const { number, time } of segmentsOf(template, timeline, times, links)) {
    const values = { Number: String(number), Time: String(time) };
    if (!add(template["media"], values) || !add(template["index"], values)) return;
  }
}

type Values = Readonly<Record<string, string | undefined>>;

/** @returns `undefined` if a value is missing, or the result would be too long */
function filled(pattern: string, values: Values): string | undefined {
  let room = MAX_URL_CHARS - pattern.length;
  if (room < 0) return undefined;
  const link = pattern.replace(IDENTIFIER, (_written, name: string, width: string | undefined) => {
    const value = name === "" ? "$" : values[name]?.padStart(Number(width ?? 0), "0");
    // The minimum limits the work for patterns with hundreds of identifiers.
    room -= value === undefined ? Number.POSITIVE_INFINITY : Math.max(value.length, 100);
    return room < 0 ? "" : (value ?? "");
  });
  return room < 0 ? undefined : link;
}
