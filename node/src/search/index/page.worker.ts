/** An extra thread that prepares pages while the indexing thread has a backlog. It writes nothing. */
import { workerData } from "node:worker_threads";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { claim, type PageCalls, type SentDocument } from "./page-thread.ts";
import { loadPreparation, type PageInput, type StoreKind } from "./prepare-page.ts";
import type { TermNames } from "./term-numbers.ts";
import { threadCpuMs } from "./thread-time.ts";

const store = workerData as StoreKind;
const prepare = await loadPreparation(store, threadCpuMs);
/** The terms that the indexing thread has. */
let sent: { readonly vocabulary: TermNames; readonly terms: number } | undefined;

function prepareAll(pages: readonly PageInput[]): readonly SentDocument[] {
  // All are prepared first, so that no term counts as sent if one of them throws.
  return pages.map(prepare).map(({ vocabulary, ...document }) => {
    const known = sent?.vocabulary === vocabulary ? sent.terms : 0;
    sent = { vocabulary, terms: vocabulary.terms.length };
    // The content for OpenSearch has the terms themselves.
    const newTerms = store === "embedded" ? vocabulary.terms.slice(known) : [];
    return { document, startsVocabulary: known === 0, newTerms };
  });
}

const calls: PageCalls = { prepare: (batch) => (claim(batch) ? prepareAll(batch.pages) : undefined) };

handleCalls(() => calls, { name: "page reader" });
