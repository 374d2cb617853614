/** Connects the indexing thread to OpenSearch: it writes the ledger, and the exporter runs beside it. */

import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { IndexTarget, TargetParts } from "../index/index-target.ts";
import type { ExportOptions } from "../index/indexer.ts";
import { Ledger } from "../index/ledger.ts";
import type { IndexSource } from "../index/source.ts";
import { OpenSearchClient } from "./client.ts";
import { exportedContent } from "./documents.ts";
import { exportedWords } from "./exported-words.ts";
import { Exporter } from "./exporter.ts";
import { ledgerSource, RemoteIndex } from "./remote-index.ts";

const READ_BACK_MS = 60_000;

/** @param whenWritable - precedes each request, so that the export pauses while the primary is unconfirmed */
export function openExportTarget(
  { file, source, post }: TargetParts,
  options: ExportOptions,
  whenWritable: () => Promise<void>,
): IndexTarget {
  const { config, epoch, hasEmbeddedIndex } = options;
  const ledger = new Ledger(file, ledgerSource(config, epoch), {
    encode: exportedContent,
    // The flush comes just before the commit, in the same turn of the event loop.
    onFlush: () => queueMicrotask(() => exporter.committed()),
  });
  const client = new OpenSearchClient(config, whenWritable);
  const stop = new AbortController();
  const request = async <T>(...sent: Parameters<OpenSearchClient["request"]>): Promise<T> => {
    await unlessAborted(whenWritable(), stop.signal);
    return client.request<T>(...sent);
  };
  const remote = new RemoteIndex({ request }, { ...options, ...ledger.identity }, stop.signal);
  const isServing = options.servingGeneration === ledger.identity.generation;
  const exporter = new Exporter({ ledger, remote, source, post, hasEmbeddedIndex, isServing });
  // A rejection ends the thread, as a failure of the indexer does. The next thread continues from the ledger.
  const running = exporter.run(stop.signal);
  const paced: IndexSource = {
    ...source,
    captures: async function* (blob, signal, wanted) {
      for await (const capture of source.captures(blob, signal, wanted)) {
        await exporter.room(signal);
        yield capture;
      }
    },
  };
  // The texts of an earlier version may still be in the outbox.
  const openedRev = ledger.committedRev;
  return {
    exportedWords: async (docs) =>
      ledger.exportedRev < openedRev
        ? undefined
        : exportedWords((sent) => request(sent, READ_BACK_MS, stop.signal), remote.name, docs),
    writer: ledger.writer,
    source: paced,
    post: (event) => exporter.observe(event),
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await running;
      await client[Symbol.asyncDispose]();
      ledger[Symbol.dispose]();
    },
  };
}
