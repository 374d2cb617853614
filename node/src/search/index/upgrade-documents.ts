/** The steps of a renewal that give the documents of earlier versions their written forms from stored texts. */
import { CommitSchedule, commit, commitIfDue } from "./commits.ts";
import type { IndexDocument } from "./document.ts";
import { afterBlob, type FollowDeps, givingWay } from "./follow-blobs.ts";
import type { StoredRow } from "./stored-texts.ts";

/** After this many documents, yield to commands and the heartbeat, and check for withdrawals. */
const DOCUMENTS_PER_YIELD = 16;

/** Loaded on demand, because that module needs the stemmers, which an idle thread does not load. */
const loadStoredTexts = () => import("./stored-texts.ts");

/** Replaces the documents of a file for which the stored text gives the same result as the payload. */
export async function upgradeFromStoredTexts(
  deps: FollowDeps,
  blob: number,
  giveWay: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { stemOnly } = deps.writer;
  // A ledger is skipped, because its checksums have another encoding, and its texts are in OpenSearch.
  const docs = deps.exportedWords === undefined ? stemOnly.ofFile(blob) : [];
  if (docs.length === 0) return;
  const { mayBeProven, provenDocument } = await loadStoredTexts();
  const documentOf = (row: StoredRow) =>
    mayBeProven(row) ? provenDocument(row, stemOnly.passages(row.doc)) : undefined;
  await replaceEach(deps, docs, { documentOf, giveWay }, signal);
}

/**
 * Replaces a group of the documents that no new reading has replaced, because their file or their payload cannot be read.
 *
 * @param after - the result of the last call, or 0
 * @returns the last document that was handled; `undefined` if none is left
 */
export async function salvageDocuments(
  deps: FollowDeps,
  after: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { stemOnly } = deps.writer;
  const group = stemOnly.groupAfter(after);
  if (group.length === 0) return undefined;
  const { salvagedDocument } = await loadStoredTexts();
  const words = deps.exportedWords === undefined ? stemOnly.wordsOf(group) : await deps.exportedWords(group);
  if (words === undefined) {
    await deps.pause();
    return after;
  }
  const documentOf = (row: StoredRow) => {
    const stored = words.get(row.doc);
    if (stored === undefined) return undefined;
    stemOnly.markOutdated(row.doc);
    return salvagedDocument(row, stored);
  };
  await replaceEach(deps, group, { documentOf, giveWay: givingWay(deps, signal) }, signal);
  return group.at(-1);
}

interface Replacing {
  readonly documentOf: (row: StoredRow) => IndexDocument | undefined;
  readonly giveWay: () => Promise<void>;
}

async function replaceEach(
  deps: FollowDeps,
  docs: readonly number[],
  { documentOf, giveWay }: Replacing,
  signal: AbortSignal,
): Promise<void> {
  const { writer } = deps;
  const pace = new CommitSchedule(deps.nowMs);
  for (const [at, doc] of docs.entries()) {
    if (at % DOCUMENTS_PER_YIELD === DOCUMENTS_PER_YIELD - 1) {
      await afterBlob(deps, signal);
      await giveWay();
    }
    if (signal.aborted) break;
    const row = writer.stemOnly.row(doc);
    const document = row && documentOf(row);
    if (document !== undefined) writer.replace(doc, document);
    commitIfDue(deps, pace);
  }
  commit(deps);
}
