/**
 * Finds the captures that a collection's files have and its indexes lack. People hide a page in pywb by removing its line,
 * and this archive serves whole files, so each becomes a rule. That takes one pass over the indexes and the files.
 */
import { hash } from "node:crypto";
import { surt } from "../../../archive/captures/surt.ts";
import { openFileSource, readArchive } from "../../../archive/warc/index.ts";
import { RULE_LIMITS } from "../../../contract/collections/visibility-rule.ts";

interface Capture {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
}

export interface UnlistedCaptures {
  /** One beyond the limit of rules means that there are more. */
  readonly rules: readonly string[];
  /** The files that could not be read to their end. */
  readonly unread: readonly string[];
}

const CAPTURE_TYPES: ReadonlySet<string> = new Set(["response", "revisit", "resource"]);

/** @param lines - of all indexes, as CDX or CDXJ */
export async function unlistedCaptures(
  files: readonly string[],
  lines: AsyncIterable<readonly string[]>,
  signal: AbortSignal,
): Promise<UnlistedCaptures> {
  const listed = await listedIn(lines);
  const [rules, unread] = [new Set<string>(), [] as string[]];
  for (const file of files) {
    try {
      for await (const capture of capturesIn(file, signal)) {
        const rule = ruleFor(capture, listed);
        if (rule !== undefined && rules.add(rule).size > RULE_LIMITS.rules) return { rules: [...rules], unread };
      }
    } catch {
      signal.throwIfAborted();
      unread.push(file);
    }
  }
  return { rules: [...rules], unread };
}

type Listed = Pick<ReadonlySet<string>, "has">;

function ruleFor({ url, timestamp }: Capture, listed: Listed): string | undefined {
  const key = surt(url);
  if (listed.has(`${key} ${timestamp}`)) return undefined;
  return `exclude ${url} exact${listed.has(key) ? ` from=${timestamp} to=${timestamp}` : ""}`;
}

async function* capturesIn(file: string, signal: AbortSignal): AsyncGenerator<Capture, void> {
  await using source = await openFileSource(file);
  for await (const entry of readArchive(source, signal)) {
    const { type = "", targetUri = "", date = "" } = entry.kind === "record" ? entry.record : {};
    if (CAPTURE_TYPES.has(type) && /^https?:/i.test(targetUri)) yield captureOf(targetUri, date);
  }
}

const captureOf = (url: string, date: string): Capture => ({
  url: url.replace(/\s/g, encodeURIComponent),
  timestamp: date.replace(/\D/g, "").padEnd(14, "0").slice(0, 14),
});

/** Has the key of each address, alone and with the time of each capture. It keeps only 48 bits of each, sorted. */
async function listedIn(lines: AsyncIterable<readonly string[]>): Promise<Listed> {
  const numberOf = (text: string): number => Number.parseInt(hash("sha1", text).slice(0, 12), 16);
  let [numbers, size] = [new Float64Array(1_024), 0];
  for await (const some of lines)
    for (const { url, timestamp } of some.flatMap(captureInLine)) {
      if (size === numbers.length) numbers = new Float64Array(numbers.buffer.transfer(2 * numbers.byteLength));
      const key = surt(url);
      numbers.set([numberOf(key), numberOf(`${key} ${timestamp}`)], size);
      size += 2;
    }
  const sorted = numbers.subarray(0, size).sort();
  return {
    has: (text) => {
      const wanted = numberOf(text);
      let [from, to] = [0, size];
      while (from < to) {
        const middle = Math.floor((from + to) / 2);
        if ((sorted[middle] ?? 0) < wanted) from = middle + 1;
        else to = middle;
      }
      return sorted[from] === wanted;
    },
  };
}

const JSON_URL = /"url": ?("(?:[^"\\]|\\.)*")/;

/** A string of JSON in a line that somebody may have edited. */
export function unquoted(quoted: string): string {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    return "";
  }
}

function captureInLine(line: string): readonly Capture[] {
  const [, date = "", third = ""] = line.split(" ", 3);
  if (!/^\d{4}/.test(date)) return [];
  const quoted = third.startsWith("{") ? JSON_URL.exec(line)?.[1] : undefined;
  return [captureOf(quoted === undefined ? third : unquoted(quoted), date)];
}
