/** Finds where a member's journal diverged from that of a promoted primary, and sends the primary what came after that point. */

import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { type MemberCredentials, ORIGIN_HEADER } from "../../contract/member-api.ts";
import {
  RETURNED_EDITS_PATH,
  RETURNED_TRASH_PATH,
  RETURNED_WITHDRAWALS_PATH,
} from "../../contract/primary-assignment.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection, MemberRequest } from "../../platform/outgoing/member-connection.ts";
import type { StoredFiles } from "../archive.ts";
import type { Edit, JournalEntry, Withdrawal } from "../catalog/journal.ts";
import { journalPosition } from "../catalog/journal-page.ts";
import { finalState, journalPart, parsedLines } from "../catalog/journal-state.ts";
import { ONLY_FILES } from "../catalog/selected-lines.ts";
import { keyOf } from "../catalog/superseded-lines.ts";
import { quarantineOf } from "../collections/mirror-states.ts";
import { changeEdit } from "../edits/audit-log.ts";
import { identitiesFirst } from "../edits/identity-edits.ts";
import type { Primary } from "../replica/primary.ts";
import { isTrash } from "../trash/trashed-files.ts";
import { withoutFreeing } from "../withdrawals/freed-copies.ts";
import { type FileName, grownFromTakedowns } from "../withdrawals/known-versions.ts";
import { applicable, takedownsAmong } from "../withdrawals/replacements.ts";

export interface HandOverParts {
  /** Path of this member's journal. */
  readonly journal: string;
  readonly stored: Pick<StoredFiles, "read" | "sizeOf">;
  readonly connection: Pick<MemberConnection, "request">;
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
  for (let differs = end; differs - shared > 1; ) {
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
  const tail = await finalState(createReadStream(parts.journal, { start }));
  // The primary keeps its copy of a file that this member only freed.
  const { files, withdrawals, edits } = withoutFreeing(tail);
  // First: they create collections for the files, and hide pages in them.
  await sendEdits(parts, identitiesFirst([...edits.values()]), signal);
  // Sending these would delete what a mirror keeps until its holder consents. The primary applies the record itself.
  const held = new Set(Array.from(files.values(), ({ collection, hash }) => `${collection}/${hash}`));
  const isKept = ({ collection, hash }: Withdrawal) => held.has(`${quarantineOf(collection)}/${hash}`);
  const offered = [...withdrawals.values()].filter((one) => !isKept(one));
  const takedowns = takedownsAmong(offered, files);
  for (const [withdrawal, trashedAt] of takedowns) await sendWithdrawal(parts, withdrawal, trashedAt, signal);
  const grown = await grownFromTakedowns({ files, withdrawals, edits }, (file) => isTakenDown(parts, file, signal));
  const keptOut = [...files.values()].filter((entry) => grown.has(keyOf(entry)));
  for (const entry of keptOut) await sendToTrash(parts, entry, signal);
  const refused: JournalEntry[] = [];
  for (const entry of [...files.values()].filter((one) => isInCollection(one) && !grown.has(keyOf(one))))
    if (!(await sendFile(parts, entry, signal))) refused.push(entry);
  const skipped = [...keptOut.map(({ hash }) => hash), ...(await sendAgain(parts, refused, start, signal))];
  // A replaced file goes last, and stays if the primary has not got the longer one.
  const lacking = new Set([...withdrawals.keys(), ...grown]);
  for (const entry of refused)
    if ((await parts.stored.sizeOf(entry.hash, signal)) === undefined) lacking.add(keyOf(entry));
  for (const withdrawal of applicable(offered, { holds: (key) => !lacking.has(key) })) {
    if (takedowns.has(withdrawal)) continue;
    const path = `${withdrawalPath(withdrawal)}?replacedBy=${withdrawal.replacedBy}`;
    await send(parts, { method: "PUT", path, headers: {} }, [204, 400, 404], signal);
  }
  return { files: files.size - skipped.length, skipped, withdrawals: withdrawals.size, edits: edits.size };
}

async function sendEdits(parts: HandOverParts, edits: Iterable<Edit>, signal: AbortSignal): Promise<void> {
  for (const batch of editBatches(edits)) {
    const headers = { "content-type": "application/json" };
    const body = Readable.from([Buffer.from(JSON.stringify(batch))], { objectMode: false });
    await send(parts, { method: "POST", path: RETURNED_EDITS_PATH, headers, body }, [204], signal);
  }
}

/** Nobody has asked to remove the further captures of a longer file, and this member may have the last copy. */
async function sendToTrash(parts: HandOverParts, entry: JournalEntry, signal: AbortSignal): Promise<void> {
  const { collection, hash, filename = hash } = entry;
  const path = `${RETURNED_TRASH_PATH}/${encodeURIComponent(collection)}/${hash}`;
  const isEarlierRelease = (await withdrawalAtPrimary(parts, entry, signal)).isTakenDown === undefined;
  // 409: a user has erased it since an earlier attempt.
  if (!isEarlierRelease && (await postFile(parts, entry, { path, accepted: [204, 409] }, signal)) !== undefined) return;
  const at = new Date().toISOString();
  const subject = `${filename} of the former primary: it begins with a withdrawn file. To keep its later captures, withdraw the pages that must stay hidden, and upload it from its source`;
  await sendEdits(
    parts,
    [{ ...changeEdit({ at, author: "", action: "withdraw", collection, subject }), editedAt: at }],
    signal,
  );
}

/** @param trashedAt - set if the file went into the trash */
async function sendWithdrawal(
  parts: HandOverParts,
  withdrawal: Withdrawal,
  trashedAt: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const put = (query: string, accepted: readonly number[]) =>
    send(parts, { method: "PUT", path: `${withdrawalPath(withdrawal)}${query}`, headers: {} }, accepted, signal);
  // A primary of an earlier release has no trash, and refuses or ignores what concerns it.
  if (isTrash(withdrawal.collection)) await put("", [204, 400, 404]);
  if (!isInCollection(withdrawal)) return;
  if (trashedAt !== undefined && (await put(`?trashedAt=${trashedAt}`, [204, 404])) === 204) return;
  const request = { method: "DELETE", path: `${filesPath(withdrawal)}/${withdrawal.hash}`, headers: {} };
  // 403: the collection is a mirror. 404: the primary never had the file, or a longer one has replaced it there.
  if ((await send(parts, request, [202, 204, 403, 404], signal)) >= 400) await put("", [204]);
}

/**
 * A file that came after a withdrawal in the common lines was uploaded again on purpose. A withdrawal that only the primary
 * has still applies.
 *
 * @returns hashes of the files that the primary still lacks
 */
async function sendAgain(
  parts: HandOverParts,
  refused: readonly JournalEntry[],
  start: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const common = await withdrawalTimes(parts.journal, start, new Set(refused.map(keyOf)));
  const skipped: string[] = [];
  for (const entry of refused) {
    const undone = common.get(keyOf(entry));
    const isUndone = undone !== undefined && undone === (await withdrawalAtPrimary(parts, entry, signal)).withdrawnAt;
    if (!(isUndone && (await sendFile(parts, entry, signal, { again: "true" })))) skipped.push(entry.hash);
  }
  return skipped;
}

/** @returns by `keyOf`, when each of these files was last withdrawn before the position `end` */
async function withdrawalTimes(
  journal: string,
  end: number,
  keys: ReadonlySet<string>,
): Promise<ReadonlyMap<string, string>> {
  const times = new Map<string, string>();
  if (keys.size === 0) return times;
  for await (const { withdrawal } of parsedLines(journalPart(journal, 0, end), ONLY_FILES)) {
    if (withdrawal !== undefined && keys.has(keyOf(withdrawal))) times.set(keyOf(withdrawal), withdrawal.withdrawnAt);
  }
  return times;
}

async function isTakenDown(parts: HandOverParts, file: FileName, signal: AbortSignal): Promise<boolean> {
  if (!isInCollection(file)) return false;
  const atPrimary = await withdrawalAtPrimary(parts, file, signal);
  return atPrimary.isTakenDown ?? atPrimary.withdrawnAt !== undefined;
}

interface WithdrawalAtPrimary {
  readonly withdrawnAt?: string;
  /** Earlier releases do not say it. */
  readonly isTakenDown?: boolean;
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

/** @returns whether the primary holds the file now */
async function sendFile(
  parts: HandOverParts,
  entry: JournalEntry,
  signal: AbortSignal,
  options: { readonly again?: "true" } = {},
): Promise<boolean> {
  // 403: the collection is a mirror, which copies the file from its other holders.
  const status = await postFile(
    parts,
    entry,
    { path: filesPath(entry), accepted: [200, 201, 403, 409], ...options },
    signal,
  );
  return status !== undefined && status < 400;
}

/** @returns the status; `undefined` if this member has lost the file */
async function postFile(
  parts: HandOverParts,
  entry: JournalEntry,
  {
    path,
    accepted,
    ...options
  }: { readonly path: string; readonly accepted: readonly number[]; readonly again?: "true" },
  signal: AbortSignal,
): Promise<number | undefined> {
  const { hash, size, filename, origin = { kind: "unknown" } } = entry;
  if ((await parts.stored.sizeOf(hash, signal)) === undefined) return undefined;
  const parameters = new URLSearchParams({ ...(filename === undefined ? {} : { filename }), ...options });
  const query = parameters.size === 0 ? "" : `?${parameters.toString()}`;
  const headers = {
    "content-type": "application/warc",
    "content-length": String(size),
    [ORIGIN_HEADER]: encodeURIComponent(JSON.stringify(origin)),
    "content-digest": `sha-256=:${Buffer.from(hash, "hex").toString("base64")}:`,
  };
  const body = Readable.from(await parts.stored.read(hash), { objectMode: false });
  try {
    return await send(parts, { method: "POST", path: `${path}${query}`, headers, body }, accepted, signal);
  } finally {
    body.destroy();
  }
}

/** The trash, and mirrors, keep withdrawn files under a name with a dot, which no route of collections accepts. */
function isInCollection({ collection }: FileName): boolean {
  return !collection.includes(".");
}

function filesPath({ collection }: FileName): string {
  return `/api/v1/collections/${encodeURIComponent(collection)}/warcs`;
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
