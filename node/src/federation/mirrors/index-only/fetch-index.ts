/** Reads the index of one file from a peer, and writes it as an index file. Only validated fields are written. */
import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { firstIndexRecord, indexRecord } from "../../../archive/captures/index-records.ts";
import type { MirrorHolder } from "../../../contract/reports/mirror-status.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { FILE_INDEX, type FileIndexPage, FileIndexPageSchema } from "../../../protocol/file-index.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { FetchedIndex } from "./index-files.ts";

export interface FetchIndexParts {
  readonly calls: Pick<PeerCalls, "json">;
  readonly throttle: Pick<Throttle, "pass">;
  /** Throws unless the volume has this many bytes free. */
  readonly checkRoom: (bytes: number) => Promise<void>;
  /** Of one index, uncompressed. */
  readonly maxBytes: number;
}

interface WantedIndex {
  readonly source: MirrorHolder;
  readonly original: string;
  /** Another holder may hide more than the owner does, so only the owner's index may be partial. */
  readonly isOwner: boolean;
  /** Of a new file, which the caller removes. */
  readonly path: string;
}

const PAGE_MS = 180_000;
/** Each page counts as at least this much, so that empty pages cannot go on forever. */
const MIN_PAGE_BYTES = 64 * 1024;
const compress = promisify(gzip);
const isPage = lazyValidator(FileIndexPageSchema);

/**
 * @returns `undefined` if the peer does not have the file, or cannot read it; `unusable` if the index is too large, or
 * partial although it may not be
 * @throws {PeerError}
 * @throws {StorageError} or the system's error, of the volume
 */
export async function fetchIndex(
  parts: FetchIndexParts,
  wanted: WantedIndex,
  signal: AbortSignal,
): Promise<FetchedIndex | "unusable" | undefined> {
  const { source, original, isOwner, path } = wanted;
  const version = 2;
  await using file = await open(path, "w", 0o600);
  const digest = createHash("sha256");
  const total = { size: 0, received: 0, captures: 0, isPartial: false };
  let records = [firstIndexRecord(original, version)];
  for (let from: number | undefined = 0; from !== undefined; records = []) {
    const page = await readPage(parts, wanted, from, signal);
    if (page === undefined) return undefined;
    if (page.partial && !isOwner) return "unusable";
    records.push(...page.captures.map((capture, at) => indexRecord(original, total.captures + at, capture)));
    const bytes = records.reduce((sum, { length }) => sum + length, 0);
    total.received += Math.max(bytes, MIN_PAGE_BYTES);
    if (total.received > Math.max(parts.maxBytes, MIN_PAGE_BYTES)) return "unusable";
    await parts.checkRoom(bytes);
    const members: Buffer[] = [];
    for (const record of records) members.push(await compress(record));
    const packed = Buffer.concat(members);
    await file.appendFile(packed);
    digest.update(packed);
    total.size += packed.length;
    total.captures += page.captures.length;
    total.isPartial ||= page.partial;
    from = page.next;
    await parts.throttle.pass(bytes, signal);
  }
  await file.sync();
  const { size, isPartial } = total;
  return { original, path, size, isPartial, version, hash: digest.digest("hex"), peer: source.nodeID };
}

async function readPage(
  { calls }: FetchIndexParts,
  { source, original }: WantedIndex,
  from: number,
  signal: AbortSignal,
): Promise<FileIndexPage | undefined> {
  const query = new URLSearchParams({ collection: source.collection, hash: original, from: String(from) });
  const { status, body } = await calls.json(
    source.nodeID,
    { method: "GET", path: `${FILE_INDEX.path}?${query.toString()}`, isSlow: true },
    { maxBytes: FILE_INDEX.responseBytes, signal: anySignal([signal, AbortSignal.timeout(PAGE_MS)]) },
  );
  if (status === 404 || status >= 500) return undefined;
  if (status !== 200) throw new PeerError("BAD_ANSWER", { reason: `status ${status}` });
  if (isPage(body) && (body.next ?? Number.POSITIVE_INFINITY) > from) return body;
  throw new PeerError("BAD_ANSWER", { reason: "an invalid index of a file" });
}
