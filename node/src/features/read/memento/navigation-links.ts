/** The links of a TimeGate to the first, last, previous and next capture of a URL (RFC 7089, 2.2.4). */
import type { ViewReader } from "../../../archive/reader.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { CodedError } from "../../../contract/coded-error.ts";
import { replayPath } from "../../../contract/collections/replay-path.ts";
import { allCaptures } from "../../../model/captures/listed-captures.ts";
import { isDated, mementoDate } from "../../../web/responses/capture-headers.ts";

type Capture = Pick<ListedCapture, "url" | "timestamp" | "otherArchive">;
type Relations = Readonly<Record<"first" | "prev" | "next" | "last", Capture | undefined>>;

/** Several files can hold a capture of the same second. */
const CANDIDATES = "10";
/** Other archives list captures only from the oldest on. */
const LISTED_OF_ALL = 1_000;

/** @param origin - the links are absolute, because clients return them as they are */
export async function navigationLinks(
  view: ViewReader,
  chosen: Capture,
  origin: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const relations = await (view.audience === undefined ? inIndex : inAllArchives)(view, chosen, signal).catch(
    noneIfUnlisted,
  );
  // Clients keep one link for each address, so a capture has all its relations in one.
  const links = new Map<string, { readonly names: readonly string[]; readonly date: string }>();
  for (const [name, capture] of Object.entries<Capture | undefined>(relations)) {
    if (capture === undefined || !isDated(capture.timestamp)) continue;
    const uri = origin + replayPath(capture.otherArchive?.view ?? view.name, capture.timestamp, capture.url);
    links.set(uri, { names: [...(links.get(uri)?.names ?? []), name], date: mementoDate(capture.timestamp) });
  }
  return [...links].map(([uri, { names, date }]) => `<${uri}>; rel="${names.join(" ")} memento"; datetime="${date}"`);
}

/** The links are optional, and another archive may serve a capture but refuse a list. */
function noneIfUnlisted(error: unknown): Partial<Relations> {
  if (!(error instanceof CodedError)) throw error;
  return {};
}

async function inIndex(view: ViewReader, { url, timestamp }: Capture, signal: AbortSignal): Promise<Relations> {
  const query = { url, matchType: "exact", fields: "url,timestamp", limit: CANDIDATES } as const;
  const [oldest, before, after, newest] = await Promise.all([
    allCaptures(view, query, signal),
    allCaptures(view, { ...query, to: timestamp, sort: "reverse" }, signal),
    allCaptures(view, { ...query, from: timestamp }, signal),
    allCaptures(view, { ...query, sort: "reverse" }, signal),
  ]);
  return {
    first: oldest[0],
    prev: before.find((other) => other.timestamp < timestamp),
    next: after.find((other) => other.timestamp > timestamp),
    last: newest[0],
  };
}

/** A relation that lies beyond the listed captures is left out. */
async function inAllArchives(view: ViewReader, { url, timestamp }: Capture, signal: AbortSignal): Promise<Relations> {
  const list = (from?: string) => view.listAll(url, { from, limit: LISTED_OF_ALL }, signal);
  const oldest = await list();
  const later = oldest.next === undefined ? oldest : await list(timestamp);
  const reachesChosen = oldest.next === undefined || oldest.next >= timestamp;
  return {
    first: oldest.captures[0],
    prev: reachesChosen ? oldest.captures.findLast((other) => other.timestamp < timestamp) : undefined,
    next: later.captures.find((other) => other.timestamp > timestamp),
    last: later.next === undefined ? later.captures.at(-1) : undefined,
  };
}
