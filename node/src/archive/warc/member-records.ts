/**
 * Records of a compressed file, one member at a time. A failure affects only its member; reading resumes at the next
 * member that holds a record. A member may hold one record (as it should), several, or the whole file.
 */
import type { SourceWindow } from "./byte-source.ts";
import { InvalidHeads, MemberSearch, SearchCosts } from "./damage-search.ts";
import { DecodedStream, fillFor, type Steps, withoutWaiting } from "./decoded-stream.ts";
import { lostRecord, type RecordHead } from "./headers.ts";
import { MemberChain } from "./member-chain.ts";
import { type MemberCodec, MemberDamage, type MemberRun, RUN_BYTES, WHOLE_FILE, type WholeMember } from "./members.ts";
import { BLOCK_TRUNCATED, type OpenRecord, openRecord, type PendingPlace } from "./open-record.ts";
import type { ArchiveEntry } from "./record.ts";
import { readHead, START_BYTES, skipEndMark, startsRecord, startsWithWarc } from "./record-head.ts";

const CR = 0x0d;
const LF = 0x0a;
/** Decoded bytes searched for a next record inside one member, before the rest of it is skipped. */
const MAX_SEARCH_BYTES = 64 << 20;

/** Positions in the stored file: of the next record that a caller needs, and behind those that it needs along with it. */
export interface WantedRange {
  readonly from: number;
  readonly to: number;
}

const EVERYTHING: WantedRange = { from: 0, to: Number.POSITIVE_INFINITY };

interface MemberReading {
  readonly costs?: SearchCosts;
  /** See `readArchive`. */
  readonly wanted?: (() => WantedRange) | undefined;
}

/**
 * Yields entries in the order of the file, in groups that can be iterated synchronously: a promise for each of many
 * small records costs more than reading it.
 *
 * @returns where a plain record follows a member; the file's size if none does
 */
export async function* readMemberRecords(
  window: SourceWindow,
  codec: MemberCodec,
  from: number,
  { costs = new SearchCosts(), wanted = () => EVERYTHING }: MemberReading = {},
): AsyncGenerator<Iterable<ArchiveEntry>, number> {
  const file: MemberFile = { window, codec, search: new MemberSearch(window, codec, costs) };
  const runs = new Runs(window, codec);
  for (let offset = from; offset < window.size; offset = Math.max(offset, wanted().from)) {
    const run = await runs.at(offset, wanted().to);
    if (run.members.length > 0) offset = yield* readWhole(file, run.members, offset);
    else {
      const plainAt = await plainRecordAt(file, offset);
      if (plainAt !== undefined) return plainAt;
      offset = yield* readSingle(file, offset);
    }
  }
  return window.size;
}

interface MemberFile {
  readonly window: SourceWindow;
  readonly codec: MemberCodec;
  readonly search: MemberSearch;
}

/** Position of an uncompressed record at `offset`, as in a file that was joined from compressed and plain ones. */
async function plainRecordAt({ window, codec }: MemberFile, offset: number): Promise<number | undefined> {
  const start = await window.view(offset, START_BYTES);
  if (codec.startsAt(start)) return undefined;
  const blank = start.findIndex((byte) => byte !== CR && byte !== LF);
  return blank !== -1 && startsRecord(start.subarray(blank)) ? offset + blank : undefined;
}

const NO_RUN: MemberRun = { members: [], length: 0 };
const MAGIC_BYTES = 4;

/**
 * Tries to decode several members at once. Where that fails, the members are read one by one up to the end of the bytes
 * that were tried, so that no byte is tried twice.
 */
class Runs {
  readonly #window: SourceWindow;
  readonly #codec: MemberCodec;
  #triedUpTo = 0;

  constructor(window: SourceWindow, codec: MemberCodec) {
    this.#window = window;
    this.#codec = codec;
  }

  async at(offset: number, wantedTo: number): Promise<MemberRun> {
    if (this.#codec.openRun === undefined || offset < this.#triedUpTo) return NO_RUN;
    // The start of the next member shows where the last one ends.
    const length = Math.min(RUN_BYTES, wantedTo - offset + MAGIC_BYTES);
    const run = this.#codec.openRun(await this.#window.view(offset, length));
    this.#triedUpTo = offset + run.length;
    return run;
  }
}

/**
 * Reads the member at `offset`.
 *
 * @returns the position where reading continues
 */
async function* readSingle(file: MemberFile, offset: number): AsyncGenerator<Iterable<ArchiveEntry>, number> {
  const outcome = await file.codec.open(file.window, offset, WHOLE_FILE);
  if (outcome.kind === "skipped") return offset + outcome.length;
  if (outcome.kind === "whole") return yield* readWhole(file, [outcome], offset);
  if (outcome.kind === "streamed") return yield* readChain(file, offset, 0);
  const next = await file.search.after(offset, 1);
  if (!(await isBlank(file.window, offset, next))) yield [damaged(offset, next - offset, outcome.reason)];
  return next;
}

/** Line ends between members, or after the last one, are not damage. */
async function isBlank(window: SourceWindow, from: number, to: number): Promise<boolean> {
  return to - from <= START_BYTES && (await window.view(from, to - from)).every((byte) => byte === CR || byte === LF);
}

/**
 * A record that is not complete in its member: the member's `offset`, and the decoded bytes in it before the record.
 */
interface CutRecord {
  readonly offset: number;
  readonly skip: number;
}

/**
 * Reads adjacent members that are decoded in memory.
 *
 * @returns the position where reading continues
 */
async function* readWhole(
  file: MemberFile,
  members: readonly WholeMember[],
  offset: number,
): AsyncGenerator<Iterable<ArchiveEntry>, number> {
  const cut: CutRecord[] = [];
  yield entriesOf(members, offset, cut);
  const [first] = cut;
  if (first !== undefined) return yield* readChain(file, first.offset, first.skip);
  return offset + members.reduce((sum, { length }) => sum + length, 0);
}

/** Stops at the first record that is not complete in its member, and adds it to `cut`. */
function* entriesOf(members: readonly WholeMember[], from: number, cut: CutRecord[]): Generator<ArchiveEntry, void> {
  let offset = from;
  for (const { bytes, length } of members) {
    const at = offset;
    const pass = new MemberPass(DecodedStream.ofBytes(bytes), (skip) => ({ offset: at, length, skip }), false);
    for (let opened = withoutWaiting(pass.next()); opened !== undefined; opened = withoutWaiting(pass.next())) {
      yield { kind: "record", record: opened.record };
    }
    if (pass.cutAt !== undefined) {
      cut.push({ offset, skip: pass.cutAt });
      return;
    }
    if (pass.problem !== undefined) yield damaged(offset, length, pass.problem);
    offset += length;
  }
}

function damaged(offset: number, length: number, reason: string, lost: { readonly uri?: string } = {}): ArchiveEntry {
  return { kind: "damage", damage: { offset, length, reason, ...lost } };
}

/**
 * Reads the records of a member together with the following members in which its last record continues.
 *
 * @param skip - decoded bytes at the start of the first member that were already read
 * @returns the position where reading continues
 */
async function* readChain(
  { window, codec, search }: MemberFile,
  offset: number,
  skip: number,
): AsyncGenerator<Iterable<ArchiveEntry>, number> {
  const chain = new MemberChain(window, codec, offset, WHOLE_FILE);
  const placeOf = (position: number): PendingPlace => ({ ...chain.placeOf(position), length: 0 });
  const pass = new MemberPass(DecodedStream.ofChunks(chain.chunks(), 0), placeOf, true);
  let failed: string | undefined;
  try {
    await pass.stream.pass(skip);
    yield* streamedRecords(pass);
    while ((await pass.stream.take(1 << 20)) !== undefined);
  } catch (error) {
    if (!(error instanceof MemberDamage)) throw error;
    failed = error.message;
  } finally {
    await pass.stream.close();
  }
  const [place] = pass.places;
  if (place !== undefined && pass.places.length === 1) place.length = chain.lengthUpTo(pass.lastEnd);
  const next = failed === undefined ? chain.offset : await search.after(chain.offset, chain.readBytes);
  const from = failed === undefined || pass.problem !== undefined ? offset : chain.offset;
  const reason = pass.problem ?? failed;
  if (reason !== undefined) yield [damaged(from, next - from, reason, pass.lost)];
  return next;
}

async function* streamedRecords(pass: MemberPass): AsyncGenerator<Iterable<ArchiveEntry>, void> {
  for (;;) {
    const opened = await fillFor(pass.stream, pass.next());
    if (opened === undefined) return;
    yield [{ kind: "record", record: opened.record }];
    const isWhole = (await opened.finish?.()) !== false;
    pass.lastEnd = pass.stream.position;
    if (isWhole) continue;
    pass.problem ??= BLOCK_TRUNCATED;
    return;
  }
}

/** Reads the decoded bytes of one or more members once, record by record. */
class MemberPass {
  readonly stream: DecodedStream;
  readonly #placeOf: (position: number) => PendingPlace;
  /** True when no other member can complete these bytes. A record that is cut off is then read as far as it goes. */
  readonly #isBlockComplete: boolean;
  readonly #invalidHeads = new InvalidHeads();
  /** Places of the first two records, which is enough to know whether there is only one. */
  readonly places: PendingPlace[] = [];
  /** The first problem found, if any. */
  problem: string | undefined;
  /** Identifies the record that is incomplete although no other member can complete it. */
  lost: { readonly uri?: string } = {};
  /** Where an incomplete record starts that the next member may complete. */
  cutAt: number | undefined;
  /** Where the last complete record ends. */
  lastEnd = 0;

  constructor(stream: DecodedStream, placeOf: (position: number) => PendingPlace, isBlockComplete: boolean) {
    this.stream = stream;
    this.#placeOf = placeOf;
    this.#isBlockComplete = isBlockComplete;
  }

  /** @returns `undefined` at the end, or when nothing more can be read */
  *next(): Steps<OpenRecord | undefined> {
    do {
      yield* skipEndMark(this.stream);
      if (this.stream.aheadBytes === 0) return undefined;
      const start = this.stream.position;
      const outcome = yield* readHead(this.stream);
      if ("head" in outcome) return yield* this.#open(outcome.head, start);
      if (!this.#isBlockComplete && (outcome.isCutOff || isHeadStart(this.stream.ahead))) {
        this.cutAt = start;
        return undefined;
      }
      this.problem ??= this.places.length === 0 ? outcome.reason : "stray bytes after record";
      this.stream.skip(this.#invalidHeads.skipAt(start, outcome));
    } while (yield* seekRecord(this.stream));
    return undefined;
  }

  *#open(head: RecordHead, start: number): Steps<OpenRecord | undefined> {
    // The missing bytes may be in the next member.
    if (!this.#isBlockComplete && (head.lengthProblem !== undefined || head.contentLength > this.stream.aheadBytes)) {
      this.cutAt = start;
      return undefined;
    }
    const place = this.#placeOf(start);
    const opened = yield* openRecord(this.stream, head, place, false);
    this.problem ??= opened === undefined ? BLOCK_TRUNCATED : opened.record.lengthProblem;
    if (opened === undefined) this.lost = lostRecord(head);
    if (opened !== undefined && this.places.length < 2) this.places.push(place);
    return opened;
  }
}

/** True for bytes that may begin a header whose rest is in the next member. */
function isHeadStart(bytes: Uint8Array): boolean {
  return bytes.length < WARC_MAGIC.length && WARC_MAGIC.startsWith(Buffer.from(bytes).toString("latin1").toLowerCase());
}
const WARC_MAGIC = "warc/1";

/** Moves to the next WARC header that starts a line. */
function* seekRecord(stream: DecodedStream): Steps<boolean> {
  for (let searched = 0; searched < MAX_SEARCH_BYTES;) {
    if (stream.lacks(START_BYTES)) yield START_BYTES;
    const line = stream.ahead.indexOf(LF);
    const step = line === -1 ? stream.aheadBytes : line + 1;
    if (step === 0) return false;
    stream.skip(step);
    searched += step;
    if (line !== -1 && (yield* isAtWarcHead(stream))) return true;
  }
  return false;
}

function* isAtWarcHead(stream: DecodedStream): Steps<boolean> {
  if (stream.lacks(START_BYTES)) yield START_BYTES;
  return startsWithWarc(stream.ahead);
}
