/** Finds the files of an HLS playlist (RFC 8216): all variants and renditions, or segments with their keys. Pure. */
import { LIVE_SECONDS, StreamLinks } from "./stream-links.ts";

/** Tags whose `URI` is needed wherever they stand. Preload hints are missing: they name files that do not exist yet. */
const WITH_URI = /^#EXT-X-(?:MEDIA|I-FRAME-STREAM-INF|IMAGE-STREAM-INF|SESSION-DATA|SESSION-KEY):/;
const VARIABLE = /\{\$([\w-]{1,100})\}/g;
const MAX_LINE_CHARS = 4_096;

/** Values of the variables that a master playlist defines. */
export type PlaylistVariables = Readonly<Record<string, string>>;

/** Segments with byte ranges yield their whole file. @param imported - of the master playlist */
export function readPlaylist(text: string, url: string, imported: PlaylistVariables = {}) {
  const isLive = !/^#EXT-X-(?:ENDLIST|PLAYLIST-TYPE:\s?(?:VOD|EVENT)|STREAM-INF)/m.test(text);
  let seconds = 0;
  if (isLive) for (const line of linesOf(text)) seconds += durationOf(line);
  return new PlaylistReader(url, imported).read(text, isLive ? seconds - LIVE_SECONDS : 0);
}

function* linesOf(text: string): Generator<string, void> {
  for (const [line] of text.matchAll(/\S[^\r\n]*/g)) yield line.slice(0, MAX_LINE_CHARS).trimEnd();
}

function durationOf(line: string): number {
  const seconds = line.startsWith("#EXTINF:") ? Number.parseFloat(line.slice("#EXTINF:".length)) : 0;
  return Number.isFinite(seconds) ? seconds : 0;
}

const ATTRIBUTE = /[:,]\s?([A-Z-]{1,40})=(?:"([^"]*)"?|([^,]*))/g;

const attributesOf = (line: string): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(Array.from(line.matchAll(ATTRIBUTE), ([, name = "", quoted, plain]) => [name, quoted ?? plain]));

class PlaylistReader {
  readonly #url: string;
  readonly #imported: ReadonlyMap<string, string>;
  readonly #variables = new Map<string, string>();
  readonly #links = new StreamLinks();
  /** The key and the initialization section of the next segment, by tag, unless they are taken already. */
  readonly #needed = new Map<string, string | undefined>();

  constructor(url: string, imported: PlaylistVariables) {
    this.#url = url;
    this.#imported = new Map(Object.entries(imported));
  }

  /** @param skippedSeconds - segments that end earlier are left out */
  read(text: string, skippedSeconds: number) {
    let seconds = 0;
    for (const line of linesOf(text)) {
      if (!this.#links.step()) break;
      seconds += durationOf(line);
      const isTaken = skippedSeconds <= 0 || seconds > skippedSeconds;
      if (line.startsWith("#EXT-X-")) this.#readTag(line, isTaken);
      else if (!line.startsWith("#")) this.#addSegment(line, isTaken);
    }
    const variables = this.#variables.size === 0 ? undefined : Object.fromEntries(this.#variables);
    return { ...this.#links.result, variables };
  }

  #readTag(line: string, isTaken: boolean): void {
    const [tag = ""] = line.split(":", 1);
    const attributes = attributesOf(line);
    const { URI: uri, KEYFORMAT: keyFormat = "identity" } = attributes;
    // Other formats name the licence servers of DRM systems.
    if (keyFormat !== "identity") return;
    if (tag === "#EXT-X-DEFINE") this.#define(attributes);
    else if (tag === "#EXT-X-KEY" || tag === "#EXT-X-MAP") this.#needed.set(tag, uri);
    else if (tag === "#EXT-X-PART") this.#addSegment(uri, isTaken);
    else if (WITH_URI.test(line)) this.#add(uri);
  }

  #define({ NAME, VALUE, IMPORT, QUERYPARAM }: ReturnType<typeof attributesOf>): void {
    const name = NAME ?? IMPORT ?? QUERYPARAM ?? "";
    const given = IMPORT === undefined ? new URL(this.#url).searchParams.get(name) : this.#imported.get(name);
    const value = VALUE ?? given ?? undefined;
    if (value !== undefined && this.#variables.size < 50) this.#variables.set(name, value);
  }

  #addSegment(uri: string | undefined, isTaken: boolean): void {
    if (!isTaken) {
      this.#links.leaveOut();
      return;
    }
    for (const needed of this.#needed.values()) this.#add(needed);
    this.#needed.clear();
    this.#add(uri);
  }

  #add(uri = ""): void {
    let room = MAX_LINE_CHARS;
    const link = uri.replace(VARIABLE, (written, name: string) => {
      const value = this.#variables.get(name) ?? written;
      room -= value.length;
      return room < 0 ? written : value;
    });
    if (link.includes("{$")) this.#links.leaveOut();
    else this.#links.add(link, this.#url);
  }
}
