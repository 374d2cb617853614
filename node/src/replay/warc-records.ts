/**
 * Copies single records into a new WARC file that can be replayed alone: each revisit follows its original. The records
 * are chosen before the first one is sent, so that the response can say what is lacking.
 */

import { surt } from "../archive/captures/surt.ts";
import { withoutNotes } from "../archive/catalog/notes.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { CaptureRecords, NamedCapture } from "../archive/services/raw-capture-service.ts";
import { joinCaptures } from "./cdx-queries/joined-captures.ts";
import { type HeldCapture, lookUpOf, type OriginalParts, readableOriginal, recordKey } from "./originals.ts";
import { copiedRecord, infoRecord, isReadable } from "./record-copy.ts";

/** Captures that are looked up at once. Each read of a file in a bucket is a request. */
const LOOK_UPS = 8;

interface Choice {
  readonly records: readonly HeldCapture[];
  /** A line of the last record. */
  readonly lack?: string;
}

export function createCaptureRecords(parts: OriginalParts): CaptureRecords {
  return {
    copy: async (wanted, sources, signal) => {
      const { collections, confirm } = sources();
      const choices: Choice[] = [];
      for (let at = 0; at < wanted.length; at += LOOK_UPS) {
        const some = wanted.slice(at, at + LOOK_UPS);
        choices.push(...(await Promise.all(some.map((capture) => choose(parts, capture, collections, signal)))));
      }
      // An original may be a hit itself, or belong to several revisits.
      const records = new Map(choices.flatMap((choice) => choice.records).map((one) => [recordKey(one), one]));
      const lacks = choices.flatMap(({ lack }) => lack ?? []);
      return {
        withoutContent: lacks.length,
        async *bytes(fields) {
          for (const record of records.values())
            yield* copiedRecord(parts.integrity.open, record, () => confirm(record.collection), signal);
          if (fields.length + lacks.length > 0) yield infoRecord([...fields, ...lacks]);
        },
      };
    },
  };
}

async function choose(
  parts: OriginalParts,
  wanted: NamedCapture,
  readable: readonly string[],
  signal: AbortSignal,
): Promise<Choice> {
  const { collection, timestamp, url } = wanted;
  const found = await find(parts, wanted, signal);
  if (found === undefined) return { records: [], lack: `record-left-out: ${timestamp} ${url}` };
  if (found.type !== "revisit") return { records: [found] };
  const lookUp = await lookUpOf(parts, found, signal);
  const original = await readableOriginal(parts, lookUp, { collection, readable }, signal);
  if (original === undefined) return { records: [found], lack: `revisit-without-payload: ${timestamp} ${url}` };
  return { records: [original, found] };
}

async function find(
  { index, integrity, scopeOf }: OriginalParts,
  { collection, url, timestamp }: NamedCapture,
  signal: AbortSignal,
): Promise<HeldCapture | undefined> {
  const scope = scopeOf(collection);
  const range = { keyFrom: surt(url), keyTo: undefined, descending: false, timeFrom: timestamp, timeTo: timestamp };
  const found: StoredCapture[] = [];
  for await (const batch of joinCaptures(withoutNotes(index), scope ? [scope] : []).scan(collection, range, signal))
    found.push(...batch);
  // The same second often has a redirect from another spelling of the URL, or a failed attempt.
  const rankOf = (one: StoredCapture): number =>
    (one.type === "conversion" ? 4 : 0) + (one.url === url ? 0 : 2) + ((one.status ?? 200) < 300 ? 0 : 1);
  const bestRank = Math.min(...new Set(found.map(rankOf)));
  for (const capture of found.filter((one) => rankOf(one) === bestRank))
    if (await isReadable(integrity.open, capture, signal)) return { ...capture, collection };
  return undefined;
}
