/**
 * The seeds of a campaign, in blocks that are named by their SHA-256. A block has one line `SITE SINCE URL` for each seed.
 * Sites are divided among blocks by their hash, so a change of a few sites changes only a few blocks. Pure.
 */

import { hash } from "node:crypto";
import { withScheme } from "../model/input/with-scheme.ts";

export const SEED_BLOCK_BYTES = 96 * 1024;

export interface SeedLine {
  readonly site: string;
  /** The version of the definition in which it was added. Never 0, which would need no approval. */
  readonly since: number;
  /** Without a scheme, HTTPS is tried and then HTTP. */
  readonly url: string;
}

const LINE = /^(?:[-a-z0-9._]{1,255}|\[[0-9a-f:]{2,45}\]) [1-9]\d{0,15} [!-~]{1,2048}$/;
/** Readers of lists take this for two URLs. */
const SECOND_URL = /^[^?]*[,;]https?:\/\//i;

export const seedBlockHash = (block: string): string => hash("sha256", block);
export const lineText = ({ site, since, url }: SeedLine): string => `${site} ${since} ${url}`;
export const lineTexts = (block: string): readonly string[] => block.split("\n").slice(0, -1);

export function parseLine(text: string): SeedLine {
  const first = text.indexOf(" ");
  const second = text.indexOf(" ", first + 1);
  return { site: text.slice(0, first), since: Number(text.slice(first + 1, second)), url: text.slice(second + 1) };
}

export const seedLines = (block: string): readonly SeedLine[] => lineTexts(block).map(parseLine);

/** The URL must be normalised and on its site, so that whoever approves sites knows what is fetched. */
export function isValidLine(text: string): boolean {
  if (!LINE.test(text)) return false;
  const { site, url } = parseLine(text);
  const parsed = URL.parse(withScheme(url));
  if (parsed?.href !== withScheme(url) || parsed.username + parsed.password !== "" || SECOND_URL.test(url))
    return false;
  const { hostname } = parsed;
  return [hostname, hostname.replace(/\.+$/, "")].some((host) => host === site || host.endsWith(`.${site}`));
}

export function isValidBlock(block: string): boolean {
  return block.length <= SEED_BLOCK_BYTES && block.endsWith("\n") && lineTexts(block).every(isValidLine);
}

/** A line's position in the list fits below the hash of its site in one number. */
const POSITIONS = 2 ** 21;

/**
 * Divides lines into blocks. A line is asked for twice, so that the caller can keep them in any form.
 *
 * @param lineAt - in any order
 * @returns the size of all blocks, and the blocks, which are made as they are read
 */
export function seedBlocksOf(
  count: number,
  lineAt: (position: number) => string,
): { readonly bytes: number; readonly blocks: Generator<string, void> } {
  const order = new Float64Array(count);
  const lengths = new Uint16Array(count);
  for (let position = 0; position < count; position += 1) {
    const line = lineAt(position);
    const key = Number.parseInt(hash("sha256", line.slice(0, line.indexOf(" "))).slice(0, 8), 16);
    order[position] = key * POSITIONS + position;
    lengths[position] = line.length + 1;
  }
  const bytesOf = (some: Float64Array) => some.reduce((sum, one) => sum + (lengths[one % POSITIONS] ?? 0), 0);
  const fits = (some: Float64Array) => some.length <= SEED_BLOCK_BYTES && bytesOf(some) <= SEED_BLOCK_BYTES;
  function* blocks(): Generator<string, void> {
    for (const some of divided(order.sort(), 31, fits)) yield* filled(sortedLines(some, lineAt));
  }
  return { bytes: bytesOf(order), blocks: blocks() };
}

const keyOf = (entry: number): number => Math.floor(entry / POSITIONS);

/** Halves the range of hashes until its sites fit into a block. */
function* divided(
  order: Float64Array,
  bit: number,
  fits: (some: Float64Array) => boolean,
): Generator<Float64Array, void> {
  if (keyOf(order[0] ?? 0) === keyOf(order.at(-1) ?? 0) || fits(order)) {
    yield order;
    return;
  }
  const middle = order.findLastIndex((entry) => ((keyOf(entry) >>> bit) & 1) === 0) + 1;
  yield* divided(order.subarray(0, middle), bit - 1, fits);
  yield* divided(order.subarray(middle), bit - 1, fits);
}

/** By the hash of their site, and then by their text, which begins with the site. */
function* sortedLines(order: Float64Array, lineAt: (position: number) => string): Generator<string, void> {
  let lines: string[] = [];
  for (const [at, entry] of order.entries()) {
    lines.push(lineAt(entry % POSITIONS));
    if (keyOf(order[at + 1] ?? -1) === keyOf(entry)) continue;
    yield* lines.sort();
    lines = [];
  }
}

function* filled(lines: Iterable<string>): Generator<string, void> {
  let block: string[] = [];
  let room = SEED_BLOCK_BYTES;
  for (const line of lines) {
    if (line.length >= room) {
      yield `${block.join("\n")}\n`;
      [block, room] = [[], SEED_BLOCK_BYTES];
    }
    block.push(line);
    room -= line.length + 1;
  }
  if (block.length > 0) yield `${block.join("\n")}\n`;
}
