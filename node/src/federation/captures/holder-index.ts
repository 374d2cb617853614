/** Reads ranges of the capture index of a divided collection at its other holders. */
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureRange, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { DividedCollection, Holder } from "../../archive/services/divided-collections.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { type IndexPage, type IndexRequest, type IndexRow, READ } from "../../protocol/read-messages.ts";
import { MementoError } from "./errors.ts";
import type { PeerReads } from "./peer-reads.ts";
import { HOLDER_TIMEOUT_MS, type PeerCaptureQueries } from "./query-peers.ts";

/** Most queries need only a few rows. */
const FIRST_ROWS = 200;

export interface HolderIndexDeps {
  readonly reads: Pick<PeerReads, "index">;
  readonly peers: Pick<PeerCaptureQueries, "readableHolders" | "failed">;
}

type Batches = AsyncGenerator<readonly StoredCapture[], void>;

/**
 * The captures of each reachable holder that the collection shows, in the order of the range. A holder that fails at
 * the start is left out, and reported by `PeerCaptureQueries.outcomes`.
 *
 * @throws {MementoError} `HOLDER_FAILED` if one fails later: the reader was already told that the list is complete
 */
export function scanHolders(
  deps: HolderIndexDeps,
  divided: DividedCollection,
  range: CaptureRange,
  signal: AbortSignal,
): readonly Batches[] {
  // No holder lists such keys.
  if (Math.max(range.keyFrom.length, range.keyTo?.length ?? 0) > READ.textChars) return [];
  return deps.peers.readableHolders(divided).map((holder) => scanHolder(deps, { divided, holder, range }, signal));
}

interface Scan {
  readonly divided: DividedCollection;
  readonly holder: Holder;
  readonly range: CaptureRange;
}

async function* scanHolder(deps: HolderIndexDeps, scan: Scan, signal: AbortSignal): Batches {
  let after: IndexRequest["after"];
  for (;;) {
    const page = await readPage(deps, scan, after, signal);
    if (page === undefined && after === undefined) return;
    if (page === undefined) throw new MementoError("HOLDER_FAILED", {});
    const shown = await shownRows(scan.divided, page.rows, signal);
    if (shown.length > 0) yield shown.map(storedCapture);
    const last = page.rows.at(-1);
    if (!page.more || last === undefined) return;
    after = { urlkey: last.urlkey, timestamp: last.timestamp };
  }
}

async function readPage(
  { reads, peers }: HolderIndexDeps,
  { divided, holder, range }: Scan,
  after: IndexRequest["after"],
  signal: AbortSignal,
): Promise<IndexPage | undefined> {
  const request: IndexRequest = {
    collection: holder.collection,
    audience: divided.audience,
    key_from: range.keyFrom,
    ...(range.keyTo !== undefined && { key_to: range.keyTo }),
    ...(range.timeFrom !== undefined && { from: range.timeFrom }),
    ...(range.timeTo !== undefined && { to: range.timeTo }),
    descending: range.descending,
    ...(after && { after }),
    limit: after === undefined ? FIRST_ROWS : READ.indexRows,
  };
  const deadline = anySignal([signal, AbortSignal.timeout(HOLDER_TIMEOUT_MS)]);
  const page = await reads.index(holder.nodeId, request, deadline).catch(() => undefined);
  if (page !== undefined && followsRange(page.rows, range, after)) return page;
  signal.throwIfAborted();
  peers.failed(holder, deadline);
  return undefined;
}

/** Rows in any other order would break the merge, or repeat for ever. */
function followsRange(rows: readonly IndexRow[], range: CaptureRange, after: IndexRequest["after"]): boolean {
  const direction = range.descending ? -1 : 1;
  return rows.every((row, at) => {
    const previous = rows[at - 1] ?? after;
    if (!isInRange(row, range)) return false;
    if (previous === undefined) return true;
    const step = direction * (order(row.urlkey, previous.urlkey) || order(row.timestamp, previous.timestamp));
    return at === 0 ? step > 0 : step >= 0;
  });
}

function isInRange({ urlkey, timestamp }: IndexRow, { keyFrom, keyTo, timeFrom = "", timeTo }: CaptureRange): boolean {
  const hasKey = keyTo === undefined ? urlkey === keyFrom : order(urlkey, keyFrom) >= 0 && order(urlkey, keyTo) < 0;
  return hasKey && timestamp >= timeFrom && timestamp <= (timeTo ?? timestamp);
}

/** Bytewise, as in the index. */
function order(a: string, b: string): number {
  return a === b ? 0 : Buffer.compare(Buffer.from(a), Buffer.from(b));
}

/** The key of a row differs from that of its URL if the request had a body. Both must be allowed. */
async function shownRows(
  { shown }: DividedCollection,
  rows: readonly IndexRow[],
  signal: AbortSignal,
): Promise<readonly IndexRow[]> {
  const byKey = await shown(rows, signal);
  const byUrl = byKey.map((row) => ({ row, urlkey: surt(row.url), timestamp: row.timestamp, file: row.file }));
  const differing = byUrl.filter(({ row, urlkey }) => urlkey !== row.urlkey);
  const allowed = new Set(await shown(differing, signal));
  return byUrl.filter((one) => one.urlkey === one.row.urlkey || allowed.has(one)).map(({ row }) => row);
}

function storedCapture(row: IndexRow): StoredCapture {
  const { urlkey, timestamp, url, mime, status, digest, type, method, redirect, filename, offset, length, skip } = row;
  const recorded = { urlkey, timestamp, url, mime, status, digest, type, method, redirect, filename };
  return { ...recorded, hash: row.file, place: { offset, length, skip }, requestBody: row.request_body };
}
