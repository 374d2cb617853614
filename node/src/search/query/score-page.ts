/**
 * Scores a single page that this archive does not have, as its index would. The page is untrusted, so this runs in a
 * separate, single-use thread.
 */
import { WorkerCalls } from "../../platform/threads/worker-calls.ts";
import type { IndexDocument } from "../index/document.ts";
import type { SourceCapture } from "../index/source.ts";
import type { Candidate, IndexQuery } from "./index-query.ts";

/** A page as it was recorded. */
export interface RecordedPage extends Pick<SourceCapture, "url" | "urlkey" | "timestamp" | "mime" | "isShownText"> {
  /** The title to use for browser-rendered text, which has none. */
  readonly title: string;
  /** See `PageText`. */
  readonly shownTitle?: string | undefined;
  /** With parameters. */
  readonly contentType: string | undefined;
  /** Without transfer and content encoding. */
  readonly body: Uint8Array;
}

export interface ScoredPage extends Partial<Pick<IndexDocument, "mime" | "omission" | "shownTitle" | "variants">> {
  readonly title: string;
  readonly text: string;
  /** Absent when the page does not match the query. */
  readonly hit: Candidate | undefined;
}

export type ScorePageCalls = {
  /** @returns `undefined` for a page that would not be indexed */
  readonly score: (input: {
    readonly page: RecordedPage;
    readonly query: Omit<IndexQuery, "scopes">;
  }) => Promise<ScoredPage | undefined>;
};

/** Pages are untrusted; one that needs more memory must not exhaust the node's. */
const HEAP_MB = 256;

/** @throws {ThreadError} when the page exceeded the thread's limits; or the signal's reason */
export async function scorePage(
  page: RecordedPage,
  query: Omit<IndexQuery, "scopes">,
  signal: AbortSignal,
): Promise<ScoredPage | undefined> {
  const thread = new WorkerCalls<ScorePageCalls>({
    url: new URL("./score-page.worker.ts", import.meta.url),
    name: "page scorer",
    workerData: undefined,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  try {
    return await thread.call("score", { page, query }, signal);
  } finally {
    await thread.abandon();
  }
}
