/**
 * Reads whole documents. OpenSearch returns an unfiltered source as it is stored. To select fields, it would parse the
 * hundreds of keys of `impacts`, which takes five times as long.
 */
import type { StoredDocument } from "./documents.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";

/** Limits the memory that one response takes. A single larger document is read alone. */
const BYTES_PER_REQUEST = 8 * 1024 * 1024;

export interface DocumentRef {
  readonly doc: number;
  /** The field `text_bytes`. */
  readonly sizeBytes: number;
}

/** In any order. Documents that were removed meanwhile, or are not visible, are left out. */
export async function* readDocuments(
  session: SearchSession,
  documents: readonly DocumentRef[],
  visible: Query,
): AsyncGenerator<StoredDocument, void> {
  for (const doc of batchesOf(documents)) {
    const { hits } = await session.search<Hit<StoredDocument>>({
      query: all([{ terms: { doc } }, visible]),
      size: doc.length,
    });
    for (const { _source } of hits.hits) yield _source;
  }
}

export function* batchesOf(documents: readonly DocumentRef[]): Generator<readonly number[], void> {
  let batch: number[] = [];
  let bytes = 0;
  for (const { doc, sizeBytes } of documents) {
    if (batch.length > 0 && bytes + sizeBytes > BYTES_PER_REQUEST) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(doc);
    bytes += sizeBytes;
  }
  if (batch.length > 0) yield batch;
}
