/**
 * Writes the index of a package, as ReplayWeb.page reads it. The player loads only the part in which it expects its own
 * key of an address. Unlike ours, that key keeps escapes, closing slashes and session ids, so the lines are sorted anew.
 * pywb copies the index and searches it with our key, so a capture whose keys differ has a line under each.
 */
import { createHash } from "node:crypto";
import { unescape as decoded } from "node:querystring";
import { gzipSync } from "node:zlib";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { cdxjLine } from "../cdx-queries/cdxj.ts";
import { LineSorter } from "../cdx-queries/sorted-lines.ts";
import type { RecordFacts } from "./record-facts.ts";
import type { Description } from "./wacz-description.ts";

export interface IndexEntry {
  /** With its place in the file of the package. */
  readonly capture: StoredCapture;
  readonly filename: string;
  /** `undefined` if its length is unknown, or its file was lost meanwhile. */
  readonly facts: RecordFacts | undefined;
  /** Set if the package also has it under the address that browsers ask for. */
  readonly isRespelled?: boolean;
}

/** Captures in one compressed part of the index, of which a player reads one at a time. */
const PART_LINES = 3_000;

/** Whether players can read a file of this name record by record. They read neither ARC nor Zstandard. */
export const isPlayableFile = (name: string): boolean => /\.warc(?:\.gz)?$/.test(name);

/** The player compares addresses exactly, and browsers escape what some tools record unescaped. */
export function playerUrl(recorded: string): string {
  const [url = ""] = recorded.split("#", 1);
  const requested = URL.parse(url)?.href ?? url;
  return decoded(requested) === decoded(url) ? requested : url;
}

function playerKey({ url, method, requestBody = "" }: StoredCapture): string {
  const whole =
    method === undefined ? url : `${url}${url.includes("?") ? "&" : "?"}__wb_method=${method}&${requestBody}`;
  const parsed = /^https?:/.test(url) ? URL.parse(whole.replace(/(?<=^https?:\/\/)www\d*\./, "").toLowerCase()) : null;
  if (parsed === null) return whole.toWellFormed().replace(/[^!-~]+/g, encodeURIComponent);
  const { hostname, port, pathname, search } = parsed;
  const query = search && `?${search.slice(1).split("&").sort().join("&")}`;
  return `${hostname.split(".").reverse().join(",")}${port && `:${port}`})${pathname}${query}`;
}

/**
 * The compressed parts. It counts the captures that the player cannot open.
 *
 * @param into.parts - gets a line for each part: its first key, and its position
 * @param into.folder - for lines that do not fit into memory
 */
export async function* indexParts(
  batches: AsyncIterable<readonly IndexEntry[]> | Iterable<readonly IndexEntry[]>,
  into: { readonly parts: string[]; readonly described: Description; readonly folder: string },
): AsyncGenerator<Uint8Array, void> {
  await using sorter = new LineSorter({ folder: into.folder });
  for await (const batch of batches) {
    into.described.unplayableCaptures += batch.filter((entry) => !opens(entry)).length;
    for (const line of batch.filter((one) => !isPartial(one)).flatMap(linesOf)) await sorter.add(line);
  }
  let lines: string[] = [];
  let offset = 0;
  const compressed = (): Uint8Array => {
    const part = gzipSync(lines.map((line) => `${line}\n`).join(""));
    const first = lines[0]?.split(" ", 2).join(" ");
    const digest = `sha256:${createHash("sha256").update(part).digest("hex")}`;
    into.parts.push(`${first} {"offset": ${offset}, "length": ${part.length}, "digest": "${digest}"}\n`);
    offset += part.length;
    lines = [];
    return part;
  };
  for await (const line of sorter.sorted()) if (lines.push(line) === PART_LINES) yield compressed();
  if (lines.length > 0) yield compressed();
}

/** As far as its own record tells. */
export function opens({ capture, filename, facts, isRespelled = false }: IndexEntry): boolean {
  const url = playerUrl(capture.url);
  if (/^https?:/i.test(url) && URL.parse(url)?.href !== url && !isRespelled) return false;
  // In the player, the original of a request with a body has an address that no revisit names.
  const isRepeatedPost = capture.type === "revisit" && capture.method !== undefined;
  return isPlayableFile(filename) && facts?.opens !== false && !isRepeatedPost;
}

/** The player would show such a response in place of a capture with the whole content, which our replay does not. */
function isPartial({ capture: { type, status }, facts }: IndexEntry): boolean {
  return type === "response" && (status === 304 || (status === 206 && facts?.opens === false));
}

/** With milliseconds: the player takes the first capture that is not older than the date that a revisit names. */
function linesOf({ capture, filename, facts }: IndexEntry): readonly string[] {
  const fraction = facts?.milliseconds ? String(facts.milliseconds).padStart(3, "0") : "";
  const row = { ...capture, url: playerUrl(capture.url), timestamp: capture.timestamp + fraction };
  const keys = new Set([playerKey(capture), capture.urlkey]);
  return [...keys].map((urlkey) => cdxjLine({ ...row, urlkey }, filename, facts && `sha256:${facts.digest}`));
}
