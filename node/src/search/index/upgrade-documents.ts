/**
 * Upgrades the documents (indexed texts of pages) of earlier versions, which indexed only word stems, so that words are also
 * found as they are written. The steps here use the stored texts; `renew-documents.ts` calls them, and reads the archive
 * files if needed.
 */
import { CommitSchedule, commit, commitIfDue } from "./commits.ts";
import type { IndexDocument } from "./document.ts";
import { afterBlob, type FollowDeps, givingWay } from "./follow-blobs.ts";
import type { StoredRow } from "./stored-texts.ts";

/**
 * After this many documents, the upgrade applies new withdrawals and yields to the event loop, so that the thread still
 * handles commands, and signals to its watchdog that it is alive.
 */
const DOCUMENTS_PER_YIELD = 16;

/** Loaded on demand, because that module needs the stemmers, which an idle thread does not load. */
const loadStoredTexts = () => import("./stored-texts.ts");

/**
 * Indexes the pages of a file again from their stored texts, to add the words as they are written. This covers only the
 * pages for which a checksum proves that reading the archive file would give the same result.
 */
export async function upgradeFromStoredTexts(
  deps: FollowDeps,
  blob: number,
  giveWay: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { stemOnly } = deps.writer;
  // Nothing is done if the archive searches with OpenSearch (`exportedWords` is set). The local database then has no texts,
  // and its checksums are computed differently.
  const docs = deps.exportedWords === undefined ? stemOnly.ofFile(blob) : [];
  if (docs.length === 0) return;
  const { mayBeProven, provenDocument } = await loadStoredTexts();
  const documentOf = (row: StoredRow) =>
    mayBeProven(row) ? provenDocument(row, stemOnly.passages(row.doc)) : undefined;
  await replaceEach(deps, docs, { documentOf, giveWay }, signal);
}

/**
 * Upgrades the next group of documents that still have only word stems after all files were read again, because their file
 * or their content was unreadable. They are rebuilt as well as possible from what the index has stored.
 *
 * @param after - the result of the last call, or 0
 * @returns the id of the last document that was handled; `undefined` if none is left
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
