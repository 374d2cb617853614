/**
 * Turns the captures of a blob into batches for the index. It reads only texts that the index does not hold yet, and
 * keeps batches small, so that commits are frequent.
 */

import { addedByScripts, type OwnText } from "../text/rendered-text.ts";
import { isSearchable } from "./capture-body.ts";
import { beginText, type TextDeps } from "./capture-text.ts";
import { makeDocument } from "./document.ts";
import type { BatchEntry, WritableEntry } from "./index-writer.ts";
import type { ReadCapture } from "./read-capture.ts";
import type { CaptureKey, SourceBlob, SourceCapture, TypedText } from "./source.ts";

export interface BatchDeps extends TextDeps {
  /** Whether this text of this page is already indexed. */
  readonly holds: (collection: string, urlkey: string, digest: string) => boolean;
  /** Whether it has a document, even one that is being renewed. Default: it has none. */
  readonly hasDocument?: BatchDeps["holds"];
  /** The text that a page had in its own bytes at that time, if the index has one. */
  readonly ownText: (collection: string, page: CaptureKey) => Promise<OwnText | undefined>;
}

/** An entry, or a pending one for a document that is read in the background. `undefined` if not indexed. */
export type BegunEntry<Entry = BatchEntry> =
  | { readonly entry: Entry | undefined; readonly later?: never }
  | { readonly later: Promise<BatchEntry>; readonly bytes: number; readonly entry?: never };

/** Starts to turn a capture that was read before its turn into an entry. */
export async function beginReadEntry(
  { capture, job, long }: ReadCapture,
  blob: SourceBlob,
  deps: BatchDeps,
  signal: AbortSignal,
): Promise<BegunEntry<WritableEntry>> {
  const { urlkey, timestamp, digest, status } = capture;
  if (job !== undefined && !deps.holds(blob.collection, urlkey, digest)) {
    return { entry: { urlkey, timestamp, digest, status, bringsText: true, document: await job(signal) } };
  }
  const begun = await beginEntry(capture, blob, deps);
  if (begun.later === undefined) await long?.[Symbol.asyncDispose]();
  return begun;
}

/** Starts to turn a capture into an entry. Its bytes have been read when this resolves. */
async function beginEntry(capture: SourceCapture, blob: SourceBlob, deps: BatchDeps): Promise<BegunEntry> {
  if (!isSearchable(capture)) return { entry: undefined };
  const { url, urlkey, timestamp, digest, status } = capture;
  if (capture.revisit || deps.holds(blob.collection, urlkey, digest)) {
    const { revisit, refersTo } = capture;
    const other = revisit && refersTo !== undefined && refersTo !== urlkey && { url, target: refersTo };
    const known = {
      urlkey,
      timestamp,
      digest,
      status,
      bringsText: !revisit,
      isShownText: !revisit && capture.isShownText === true,
    };
    return { entry: { ...known, document: undefined, ...(other && { other }) } };
  }
  const entryOf = ({ mime, text }: TypedText): BatchEntry => {
    const document = makeDocument({ ...capture, mime }, text);
    return { urlkey, timestamp, digest, status, bringsText: true, document };
  };
  const begun = await beginText(capture, deps);
  if (begun.later !== undefined) return { later: begun.later.then(entryOf), bytes: begun.bytes };
  const { found } = begun;
  if (found === undefined) return { entry: undefined };
  return { entry: capture.isShownText === true ? await renderedEntry(capture, found, blob, deps) : entryOf(found) };
}

/**
 * The browser-rendered text of a page is indexed as another version of that page. It is skipped if it adds nothing to
 * the page's own text.
 */
async function renderedEntry(
  capture: SourceCapture,
  { mime, text }: TypedText,
  blob: SourceBlob,
  deps: BatchDeps,
): Promise<BatchEntry | undefined> {
  const { urlkey, timestamp, digest } = capture;
  const own = await deps.ownText(blob.collection, capture);
  const isTitled = mime === "text/html";
  const titled = isTitled || own === undefined ? text : { ...text, title: own.title, shownTitle: own.shownTitle };
  // A text that was indexed before its page is renewed like then, because its old document would stay otherwise.
  const added =
    addedByScripts(titled, own) ??
    (deps.hasDocument?.(blob.collection, urlkey, digest) === true ? addedByScripts(text, undefined) : undefined);
  return (
    added && { urlkey, timestamp, digest, bringsText: true, isShownText: true, document: makeDocument(capture, added) }
  );
}

/** Turns a capture into an entry, however long that takes; `undefined` for what is not indexed. */
export async function toEntry(
  capture: SourceCapture,
  blob: SourceBlob,
  deps: BatchDeps,
): Promise<BatchEntry | undefined> {
  const begun = await beginEntry(capture, blob, deps);
  return begun.later === undefined ? begun.entry : begun.later;
}
