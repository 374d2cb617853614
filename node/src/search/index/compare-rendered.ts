/**
 * A rendered text is what a browser showed during a crawl. It is indexed only if it adds words to the page's own text, which
 * is extracted from the server's response. This file repeats that comparison after the own text has changed. See
 * `rendered-texts.ts`.
 */
import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { TextKey } from "./borrowed-texts.ts";
import { commitIfDue } from "./commits.ts";
import type { WritableEntry } from "./index-writer.ts";
import { loadExtraction } from "./load-extraction.ts";
import type { ReadCapture } from "./read-capture.ts";
import { removeWithdrawn } from "./remove-withdrawn.ts";
import type { ComparedCapture, RenderedCapture } from "./rendered-texts.ts";
import type { RevisitDeps } from "./resolve-revisits.ts";
import { isDatabaseError } from "./schema.ts";
import { blobAt, type SourceBlob } from "./source.ts";

/** Retry interval for a text that could not be read. Its bucket may recover, or the file may be repaired. */
const RETRY_MS = 15 * 60_000;
/**
 * While a new file has interrupted other indexing, at most this many browser-rendered texts are compared with the texts of
 * their pages, so that the interruption stays short. The rest is compared later.
 */
const MAX_URGENT_TEXTS = 256;

/**
 * Takes each browser-rendered text that is marked for a new comparison with the text of its page's response, and indexes it
 * or removes it from the index, depending on whether it adds words. The caller must commit afterwards.
 */
export async function compareRendered(deps: RevisitDeps, signal: AbortSignal): Promise<void> {
  const { writer, source } = deps;
  const most = deps.urgentBlob === undefined ? Number.POSITIVE_INFINITY : MAX_URGENT_TEXTS;
  await using _files = { [Symbol.asyncDispose]: async () => source.release?.() };
  for (let count = 0; count < most && !signal.aborted; count += 1) {
    const text = writer.rendered.nextDue(Date.now());
    if (text === undefined) return;
    await compare(deps, text, signal).catch((error: unknown) => {
      if (isDatabaseError(error)) throw error;
      if (!signal.aborted) writer.postponeRendered(text, Date.now() + RETRY_MS);
    });
    commitIfDue(deps, deps.pace);
    await setImmediate();
    await removeWithdrawn(deps, signal);
    await deps.giveWay();
  }
}

async function compare(deps: RevisitDeps, text: TextKey, signal: AbortSignal): Promise<void> {
  const captures: ComparedCapture[] = [];
  let isAdded = false;
  let record: ReadRecord | undefined;
  let document: WritableEntry["document"];
  for (const capture of deps.writer.rendered.capturesOf(text)) {
    let adds: boolean | undefined = isAdded ? undefined : capture.adds;
    if (!isAdded && adds === undefined) {
      record ??= await readRecord(deps, text, capture, signal);
      document = await documentAt(deps, record, capture, signal);
      adds = document !== undefined;
    }
    isAdded ||= adds === true;
    captures.push({ ...capture, adds });
  }
  deps.writer.settleRendered(text, captures, document);
}

interface ReadRecord {
  readonly blob: SourceBlob;
  readonly read: ReadCapture;
}

async function readRecord(
  { source, pages, post }: RevisitDeps,
  { urlkey, digest }: TextKey,
  { timestamp, url, blob: sequence }: RenderedCapture,
  signal: AbortSignal,
): Promise<ReadRecord> {
  const { readCapture } = await loadExtraction();
  const blob = await blobAt(source, sequence);
  if (blob === undefined) throw new Error("its file was withdrawn");
  try {
    for await (const capture of source.captures(blob, signal, {
      urlkey,
      timestamp: timestampText(timestamp),
      shownUrl: url,
    })) {
      if (capture.isShownText !== true || capture.revisit || capture.digest !== digest) continue;
      // The capture is read here, because leaving the loop closes the record.
      const read = await readCapture({ ...capture, urlkey }, pages);
      return { blob, read };
    }
    throw new Error("the record of its rendered text is missing");
  } catch (error) {
    if (!signal.aborted) post({ kind: "unread", hash: blob.hash, url, reason: messageOf(error) });
    throw error;
  }
}

/**
 * Builds the index entry for a browser-rendered text. `undefined` if that text adds nothing to the text that the page's
 * response had at the time of this capture.
 */
async function documentAt(
  { extractionOf }: RevisitDeps,
  { blob, read }: ReadRecord,
  { timestamp, url }: RenderedCapture,
  signal: AbortSignal,
): Promise<WritableEntry["document"]> {
  const { beginReadEntry } = await loadExtraction();
  const capture = { ...read.capture, url, timestamp: timestampText(timestamp) };
  const asIfNew = { ...extractionOf(blob), holds: () => false, hasDocument: () => false };
  return (await beginReadEntry({ ...read, capture }, blob, asIfNew, signal)).entry?.document;
}
