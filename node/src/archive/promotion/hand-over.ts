/** Finds where a member's journal diverged from that of a promoted primary, merges the two, and sends the primary the difference. */

import { open } from "node:fs/promises";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import {
  RETURNED_EDITS_PATH,
  RETURNED_TRASH_PATH,
  RETURNED_TRIALS_PATH,
  RETURNED_WITHDRAWALS_PATH,
} from "../../contract/admin/primary-assignment.ts";
import { isCompanionName } from "../../contract/collections/companion-name.ts";
import {
  type CrawlFolder,
  MEMBER_PATHS,
  type MemberCredentials,
  ORIGIN_HEADER,
} from "../../model/replicas/member-api.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection, MemberRequest } from "../../platform/outgoing/member-connection.ts";
import type { StoredFiles } from "../archive.ts";
import type { Edit } from "../catalog/journal.ts";
import { JournalCursor, journalPosition } from "../catalog/journal-page.ts";
import { finalState, journalPart } from "../catalog/journal-state.ts";
import { changeEdit } from "../edits/audit-log.ts";
import { identitiesFirst } from "../edits/identity-edits.ts";
import type { Added, FileName } from "../history/file-state.ts";
import { isFileEvent, mergeHistory, subjectKey } from "../history/merge.ts";
import { decisionFor, marksFor, type Removal, removalsFor, withoutOtherVersions } from "../history/merge-difference.ts";
import { type JournalHistory, readJournal } from "../history/merge-journal.ts";
import { isOtherVersion, type Outcomes, outcomesOf } from "../history/merge-outcome.ts";
import { decisionIn, standingValues } from "../history/merge-values.ts";
import { returnedQuery } from "../history/returned-withdrawal.ts";
import { reviewEdit } from "../history/review-mark.ts";
import type { Primary } from "../replica/primary.ts";
import { bytesBetween, crawlFileName, crawlPieces, hashOf, missingFrom, pieceName } from "./crawl-pieces.ts";

export interface HandOverParts {
  /** Path of this member's journal. */
  readonly journal: string;
  readonly stored: Pick<StoredFiles, "read" | "sizeOf" | "check">;
  readonly connection: Pick<MemberConnection, "request">;
  readonly primary: Pick<Primary, "page">;
  readonly credentials: MemberCredentials;
}

interface HandedOver {
  readonly files: number;
  /** Hashes of files that are withdrawn at the primary or begin with such a file, that belong to mirrors, or that are lost. */
  readonly skipped: readonly string[];
  readonly withdrawals: number;
  readonly edits: number;
}

/** A line has at most 256 KiB, and a request body 2 MiB. */
const EDIT_BATCH_CHARS = 256 * 1024;
const SEARCH_BYTES = 64 * 1024;

/** @param end - length of the journal @returns length of the whole lines that both journals begin with */
export async function commonLength(
  journal: string,
  end: number,
  primary: Pick<Primary, "page">,
  signal: AbortSignal,
): Promise<number> {
  const isShared = async (bytes: number) =>
    (await primary.page({ ...journalPosition(journal, bytes), isProbe: true }, false, signal)) !== undefined;
  if (await isShared(end)) return end;
  let shared = 0;
  for (let differs = end; differs - shared > 1;) {
    const middle = Math.floor((shared + differs) / 2);
    if (await isShared(middle)) shared = middle;
    else differs = middle;
  }
  return lineStart(journal, shared);
}

async function lineStart(journal: string, position: number): Promise<number> {
  await using file = await open(journal);
  for (let end = position; end > 0; end -= SEARCH_BYTES) {
    const start = Math.max(0, end - SEARCH_BYTES);
    const { buffer } = await file.read(Buffer.alloc(end - start), 0, end - start, start);
    const newline = buffer.lastIndexOf("\n");
    if (newline !== -1) return start + newline + 1;
  }
  return 0;
}

/**
 * Everything is durable at the primary when this resolves. Safe to repeat.
 *
 * @param start - position in the journal
 * @throws {PeerError} the primary cannot be reached, or refuses something
 */
export async function handOver(parts: HandOverParts, start: number, signal: AbortSignal): Promise<HandedOver> {
  const tail = await readJournal(journalPart(parts.journal, start));
  const read = (journal: Readable, branch: string) =>
    readJournal(journal, { hashes: tail.hashes(), fork: { bytes: start, branch } });
  const ours = await read(journalPart(parts.journal), "former");
  const theirs = await read(Readable.from(primaryJournal(parts, start, signal)), "promoted");
  const files = tail.copies().filter((copy) => copy.type === "added");
  const erased = await erasedAmong(parts, files, theirs, signal);
  const readable = without(parts, erased);
  const stored = new Set<string>();
  for (const file of files)
    if ((await readable.stored.sizeOf(file.hash, signal)) !== undefined) stored.add(subjectKey(file));
  const merged = mergeHistory(theirs.history(), { ...ours.history(), stored });
  const outcomes = outcomesOf(merged);
  // The primary applies an owner's withdrawal itself. Sending it would erase what a mirror keeps until its holder consents.
  const removals = withoutOtherVersions(removalsFor(theirs, outcomes)).filter(
    (file) => !ours.stateOf(file).kept.quarantine && decisionFor(file).keepIn !== "quarantine",
  );
  const edits = standingValues(merged, [...(await finalState(journalPart(parts.journal, start))).edits.values()]);
  const editedAt = new Date().toISOString();
  const disputed = files.filter(
    (file) => theirs.stateOf(file).kept.trash && outcomes.get(subjectKey(file))?.state === "hidden",
  );
  const marks = [
    ...removals.flatMap((removal) => marksFor(removal, editedAt)),
    ...disputed.map((file) => ({ ...reviewEdit(file), editedAt })),
  ];
  // First: they create collections for the files, and hide pages in them.
  await sendEdits(parts, identitiesFirst([...edits.filter((edit) => !isOfRecords(edit)), ...marks]), signal);
  for (const removal of removals.filter(({ state }) => state !== "replaced"))
    await sendWithdrawal(parts, removal, signal);
  // With these, the primary tells holders that it knows this member's withdrawals.
  await sendEdits(parts, edits.filter(isOfRecords), signal);
  const everAdded = tail.events.filter((event) => event.type === "added");
  const pieces = await piecesAtPrimary(parts, everAdded, start, signal);
  for (const removal of removalsFor(theirs, outcomesOfPieces(everAdded, { outcomes, pieces })))
    await sendWithdrawal(parts, removal, signal);
  const isDiscarded = discardedTrialFiles(outcomes);
  const skipped = await sendFiles(readable, files, { theirs, outcomes, edits, pieces, isDiscarded }, signal);
  // Last, when the primary has the longer files.
  for (const removal of removals.filter(({ state }) => state === "replaced"))
    await sendWithdrawal(parts, removal, signal);
  const lost = files.filter(
    (file) => erased.has(file.hash) && !outcomes.has(subjectKey(file)) && !theirs.stateOf(file).isHeld,
  );
  await sendEdits(
    parts,
    lost.map((file) => lossEdit(file, editedAt)),
    signal,
  );
  return { files: files.length - skipped.length, skipped, withdrawals: removals.length, edits: edits.length };
}

/** The withdrawals after which a primary may delete an object before the merge. A takedown also covers shorter versions. */
const ERASING: ReadonlySet<string> = new Set(["takedown", "quarantined", "replaced"]);

/**
 * A takedown at the primary deletes the file's object, also if this member has added the file to another collection and freed
 * its own copy. Such a file counts as lost. Any other that cannot be read holds the merge up, because it may come back.
 */
async function erasedAmong(
  { stored }: HandOverParts,
  files: readonly Added[],
  theirs: JournalHistory,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const takedowns = theirs.events.filter((event) => event.type === "withdrawn" && ERASING.has(event.cause));
  const takenDown = new Set(takedowns.filter(isFileEvent).map(({ hash }) => hash));
  const erased = new Set<string>();
  for (const { hash } of files) if (takenDown.has(hash) && !(await stored.check(hash, signal))) erased.add(hash);
  return erased;
}

function without({ stored, ...parts }: HandOverParts, erased: ReadonlySet<string>): HandOverParts {
  const sizeOf: typeof stored.sizeOf = async (hash, signal) =>
    erased.has(hash) ? undefined : stored.sizeOf(hash, signal);
  return { ...parts, stored: { ...stored, sizeOf } };
}

/** An entry for the changes of the file's collection. */
function lossEdit({ collection, hash, filename }: Added, at: string): Edit {
  const name = filename === undefined ? hash : `${filename} (${hash})`;
  const subject = `${name} of the former primary is lost: a takedown of the same file has erased its only copy. If this collection may have it, upload it from its source`;
  return { ...changeEdit({ at, author: "", action: "withdraw", collection, subject }), editedAt: at };
}

const isOfRecords = ({ kind }: Edit): boolean => kind.startsWith("collection-record") || kind === "collection-lineage";

async function* primaryJournal(
  { journal, primary }: HandOverParts,
  common: number,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void> {
  yield* journalPart(journal, 0, common) as AsyncIterable<Buffer>;
  for (const cursor = new JournalCursor(journal, common); ;) {
    const page = await primary.page({ ...cursor.position, isProbe: true }, false, signal);
    if (page === undefined) throw new PeerError("BAD_ANSWER", { reason: "its journal has changed" });
    yield Buffer.from(page.lines);
    cursor.advance(page.lines);
    if (page.lines.length === 0 || cursor.bytes >= page.end) return;
  }
}

/** @throws {Error} while the primary has yet to store the beginning of one of these files from its checkpoint */
async function piecesAtPrimary(
  parts: HandOverParts,
  files: readonly Added[],
  common: number,
  signal: AbortSignal,
): Promise<Merged["pieces"]> {
  const names = new Set(files.flatMap((file) => crawlFileName(file) ?? []));
  if (names.size === 0) return new Map();
  const request = { method: "GET", path: MEMBER_PATHS.crawls, headers: await parts.credentials() };
  const { status, body } = await parts.connection.request(request, signal);
  if (status !== 200) {
    await body.dump();
    throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for GET ${request.path}` });
  }
  const busy = ((await json(body)) as CrawlFolder[]).find(({ finished }) => finished.some((one) => names.has(one)));
  if (busy !== undefined) throw new Error(`the primary is still storing a file of the crawl ${busy.name}`);
  return crawlPieces(Readable.from(primaryJournal(parts, common, signal)));
}

/** The withdrawal of a crawl's file also covers its beginning, which the primary has stored from a checkpoint. */
function outcomesOfPieces(
  files: readonly Added[],
  { outcomes, pieces }: Pick<Merged, "outcomes" | "pieces">,
): Outcomes {
  return new Map(
    files.flatMap((file) => {
      const outcome = outcomes.get(subjectKey(file));
      if (outcome === undefined || outcome.state === "replaced" || outcome.decision.hash !== file.hash) return [];
      const [first] = pieces.get(crawlFileName(file) ?? "") ?? [];
      const isBeginning = first?.collection === file.collection && first.size < file.size;
      // A file that is itself a remainder has no beginning at the primary.
      if (!isBeginning || file.filename !== pieceName(crawlFileName(file) ?? "", 0)) return [];
      return [[subjectKey(first), { ...outcome, decision: { ...outcome.decision, hash: first.hash } }] as const];
    }),
  );
}

async function sendEdits(parts: HandOverParts, edits: Iterable<Edit>, signal: AbortSignal): Promise<void> {
  for (const batch of editBatches(edits)) {
    const headers = { "content-type": "application/json" };
    const body = Readable.from([Buffer.from(JSON.stringify(batch))], { objectMode: false });
    await send(parts, { method: "POST", path: RETURNED_EDITS_PATH, headers, body }, [204], signal);
  }
}

/** Nobody has asked to remove the further captures of a longer file, and this member may have the last copy. */
async function sendToTrash(parts: HandOverParts, entry: Added, signal: AbortSignal): Promise<void> {
  const { collection, hash, filename = hash } = entry;
  const path = `${RETURNED_TRASH_PATH}/${encodeURIComponent(collection)}/${hash}`;
  // 409: a user has erased it since an earlier attempt.
  if ((await postFile(parts, entry, { path, accepted: [204, 409] }, signal)) !== undefined) return;
  const at = new Date().toISOString();
  const subject = `${filename} of the former primary: it begins with a withdrawn file. To keep its later captures, withdraw the pages that must stay hidden, and upload it from its source`;
  await sendEdits(
    parts,
    [{ ...changeEdit({ at, author: "", action: "withdraw", collection, subject }), editedAt: at }],
    signal,
  );
}

async function sendWithdrawal(parts: HandOverParts, removal: Removal, signal: AbortSignal): Promise<void> {
  // The decision names this file itself, so it holds even if the primary knows no longer version.
  const decision = decisionFor({
    ...removal,
    decision: { ...removal.decision, hash: removal.hash },
    replacement: undefined,
  });
  const path = `${withdrawalPath(removal)}?${returnedQuery(decision)}`;
  const put = () => send(parts, { method: "PUT", path, headers: {} }, [204], signal);
  if (decision.cause !== "takedown" || decision.keepIn !== undefined) return void (await put());
  const request = { method: "DELETE", path: `${filesPath(removal)}/${removal.hash}`, headers: {} };
  // 403: the collection is a mirror. 404: the primary never had the file, or a longer one has replaced it there.
  if ((await send(parts, request, [202, 204, 403, 404], signal)) >= 400) await put();
}

interface WithdrawalAtPrimary {
  readonly withdrawnAt?: string;
}

async function withdrawalAtPrimary(
  { connection, credentials }: HandOverParts,
  file: FileName,
  signal: AbortSignal,
): Promise<WithdrawalAtPrimary> {
  const path = withdrawalPath(file);
  const headers = await credentials();
  const { status, body } = await connection.request({ method: "GET", path, headers }, signal);
  if (status === 200) return (await json(body)) as WithdrawalAtPrimary;
  await body.dump();
  throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for GET ${path}` });
}

interface Merged {
  readonly theirs: JournalHistory;
  readonly outcomes: Outcomes;
  readonly isDiscarded: (file: FileName) => boolean;
  /** Those that this member has sent. */
  readonly edits: readonly Edit[];
  /** Of the files of crawls, at the primary. */
  readonly pieces: Awaited<ReturnType<typeof crawlPieces>>;
}

/** A deleted collection takes no upload. @returns hashes of the files that the primary does not hold */
async function sendFiles(
  parts: HandOverParts,
  files: readonly Added[],
  merged: Merged,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const decisions = merged.edits.flatMap((edit) => decisionIn(edit) ?? []);
  const deletions = new Map(decisions.map((one) => [subjectKey(one), one.cause]));
  const skipped: string[] = [];
  let stranded: Added | undefined;
  for (const file of files) {
    const status = await sendFile(parts, file, merged, signal);
    if (status === undefined || status >= 400) skipped.push(file.hash);
    if (status !== 404) continue;
    const deletion = deletions.get(subjectKey({ collection: file.collection }));
    if (deletion === "trashed") await sendToTrash(parts, file, signal);
    if (deletion === undefined) stranded = file;
  }
  if (stranded === undefined) return skipped;
  // Whoever deleted it there did not know these files, and this member may have the last copy.
  throw new Error(
    `the primary has no collection "${stranded.collection}" for files such as ${stranded.hash}: restore the collection there, or save these files and empty this replica's volume`,
  );
}

/** If this member has kept a trial that the primary has discarded, its files stay in the primary's trash. */
function discardedTrialFiles(outcomes: Outcomes): (file: FileName) => boolean {
  const decisions = Array.from(outcomes.values(), ({ decision }) => decision);
  const hashes = new Set(decisions.filter(({ collection }) => isCompanionName(collection)).map(({ hash }) => hash));
  return ({ collection, hash }) => !isCompanionName(collection) && hashes.has(hash);
}

/** @returns the status; `undefined` if the file is withdrawn or lost */
async function sendFile(
  parts: HandOverParts,
  file: Added,
  { theirs, outcomes, pieces, isDiscarded }: Merged,
  signal: AbortSignal,
): Promise<number | undefined> {
  if (isDiscarded(file)) return undefined;
  const outcome = outcomes.get(subjectKey(file));
  if (outcome !== undefined) {
    const hasExpired =
      outcome.state === "hidden" && outcome.decision.cause === "trashed" && !theirs.stateOf(file).hasBytes;
    if (hasExpired || isOtherVersion(file, outcome)) await sendToTrash(parts, file, signal);
    return undefined;
  }
  const ended = theirs.eventsOf(file).filter(({ type }) => type === "withdrawn");
  // A withdrawal that the primary has made since the merge still applies.
  const { withdrawnAt } = ended.length === 0 ? {} : await withdrawalAtPrimary(parts, file, signal);
  const again = ended.some(({ at }) => at === withdrawnAt) && ({ again: "true" } as const);
  const start = again ? 0 : await missingStart(parts, file, pieces, signal);
  if (start > 0 && start === file.size) return 200;
  // 403: the collection is a mirror, which copies the file from its other holders.
  const accepted = [200, 201, 403, 404, 409];
  return postFile(parts, file, { path: uploadPath(file), accepted, start, ...again }, signal);
}

/** @returns the position from which the primary lacks the file. Only that of a crawl can be there in part. */
async function missingStart(
  parts: HandOverParts,
  file: Added,
  pieces: Merged["pieces"],
  signal: AbortSignal,
): Promise<number> {
  const { collection, hash, size } = file;
  const known = pieces.get(crawlFileName(file) ?? "")?.filter((piece) => piece.collection === collection) ?? [];
  if (known.length === 0 || known.some((piece) => piece.hash === hash)) return 0;
  if ((await parts.stored.sizeOf(hash, signal)) === undefined) return 0;
  return missingFrom(parts, { size, read: () => parts.stored.read(hash) }, known, signal);
}

/** @returns the status; `undefined` if this member has lost the file */
async function postFile(
  parts: HandOverParts,
  entry: Added,
  {
    path,
    accepted,
    start = 0,
    ...options
  }: { readonly path: string; readonly accepted: readonly number[]; readonly start?: number; readonly again?: "true" },
  signal: AbortSignal,
): Promise<number | undefined> {
  const { hash, size, origin = { kind: "unknown" } } = entry;
  if ((await parts.stored.sizeOf(hash, signal)) === undefined) return undefined;
  const read = async () => bytesBetween(await parts.stored.read(hash), start, size);
  const filename = start === 0 ? entry.filename : pieceName(crawlFileName(entry) ?? hash, start);
  const digest = start === 0 ? hash : await hashOf(await read());
  const parameters = new URLSearchParams({ ...(filename === undefined ? {} : { filename }), ...options });
  const query = parameters.size === 0 ? "" : `?${parameters.toString()}`;
  const headers = {
    "content-type": "application/warc",
    "content-length": String(size - start),
    [ORIGIN_HEADER]: encodeURIComponent(JSON.stringify(origin)),
    "content-digest": `sha-256=:${Buffer.from(digest, "hex").toString("base64")}:`,
  };
  const body = Readable.from(await read(), { objectMode: false });
  try {
    return await send(parts, { method: "POST", path: `${path}${query}`, headers, body }, accepted, signal);
  } finally {
    body.destroy();
  }
}

function filesPath({ collection }: FileName): string {
  return `/api/v1/collections/${encodeURIComponent(collection)}/warcs`;
}

function uploadPath(file: FileName): string {
  return isCompanionName(file.collection) ? `${RETURNED_TRIALS_PATH}/${file.collection}` : filesPath(file);
}

function withdrawalPath({ collection, hash }: FileName): string {
  return `${RETURNED_WITHDRAWALS_PATH}/${encodeURIComponent(collection)}/${hash}`;
}

async function send(
  { connection, credentials }: HandOverParts,
  request: MemberRequest,
  accepted: readonly number[],
  signal: AbortSignal,
): Promise<number> {
  const headers = { ...request.headers, ...(await credentials()) };
  const { status, body } = await connection.request({ ...request, headers }, signal);
  await body.dump();
  if (accepted.includes(status)) return status;
  throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for ${request.method} ${request.path}` });
}

function* editBatches(edits: Iterable<Edit>): Generator<readonly Edit[], void> {
  let batch: Edit[] = [];
  let chars = 0;
  for (const edit of edits) {
    batch.push(edit);
    chars += JSON.stringify(edit).length;
    if (chars < EDIT_BATCH_CHARS) continue;
    yield batch;
    batch = [];
    chars = 0;
  }
  if (batch.length > 0) yield batch;
}
