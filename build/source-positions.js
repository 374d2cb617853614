/**
 * Maps the stack traces of a bundle to source lines. Node's built-in support makes startup 50% slower, because it reads
 * all source maps when it loads the code. Here a map is read only when a stack trace is accessed.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const FOLDER = new URL(".", import.meta.url).href;
const PLACE = /(file:\/\/[^\s()]+\.js):(\d+):(\d+)/g;
/** Bounded by the number of places in the code that errors come from. */
const known = new Map();

const write = Error.prepareStackTrace;
Error.prepareStackTrace = (error, calls) => {
  const maps = new Map();
  const mapOf = (file) => {
    if (!maps.has(file)) maps.set(file, JSON.parse(readFileSync(fileURLToPath(`${file}.map`), "utf8")));
    return maps.get(file);
  };
  return String(write(error, calls)).replaceAll(PLACE, (place, file, line, column) => {
    if (!file.startsWith(FOLDER)) return place;
    if (!known.has(place)) known.set(place, sourceOf(() => mapOf(file), file, [line - 1, column - 1]) ?? place);
    return known.get(place);
  });
};

function sourceOf(readMap, file, place) {
  try {
    const { mappings, sources } = readMap();
    const [source, line, column] = new Mappings(mappings).before(...place) ?? [];
    return source === undefined ? undefined : `${new URL(sources[source], file).href}:${line + 1}:${column + 1}`;
  } catch {
    return undefined; // without a source map, the position in the bundle is reported
  }
}

const [COMMA, SEMICOLON] = [",", ";"].map((sign) => sign.charCodeAt(0));
const DIGITS = new Uint8Array(128);
for (const [digit, sign] of [..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"].entries())
  DIGITS[sign.charCodeAt(0)] = digit;

/** The mappings of a source map. They are read from the start, because each number is a delta from the previous one. */
class Mappings {
  #text;
  #at = 0;

  constructor(text) {
    this.#text = text;
  }

  /** The source, line and column of the last mapping at or before a column in a line of the bundle; all zero-based. */
  before(wantedLine, wantedColumn) {
    const entry = { line: 0, start: 0, source: 0, sourceLine: 0, sourceColumn: 0 };
    let found;
    while (this.#next(entry)) {
      if (entry.line > wantedLine || (entry.line === wantedLine && entry.start > wantedColumn)) break;
      if (entry.line === wantedLine) found = [entry.source, entry.sourceLine, entry.sourceColumn];
    }
    return found;
  }

  /** Advances an entry to the next mapping. */
  #next(entry) {
    for (; this.#isEnd(); this.#at += 1) {
      if (this.#at >= this.#text.length) return false;
      if (this.#text.charCodeAt(this.#at) !== SEMICOLON) continue;
      entry.line += 1;
      entry.start = 0;
    }
    entry.start += this.#number();
    if (this.#isEnd()) return true;
    entry.source += this.#number();
    entry.sourceLine += this.#number();
    entry.sourceColumn += this.#number();
    if (!this.#isEnd()) this.#number(); // a name
    return true;
  }

  #isEnd() {
    const sign = this.#text.charCodeAt(this.#at);
    return sign === COMMA || sign === SEMICOLON || Number.isNaN(sign);
  }

  /**
   * Base64 VLQ: each character has five bits, least significant first, and a continuation bit. The first bit is the
   * sign.
   */
  #number() {
    let [value, shift, digit] = [0, 0, 32];
    while (digit >= 32) {
      digit = DIGITS[this.#text.charCodeAt(this.#at)];
      this.#at += 1;
      value |= (digit & 31) << shift;
      shift += 5;
    }
    return value & 1 ? -(value >> 1) : value >> 1;
  }
}
