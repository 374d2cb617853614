/**
 * Reads whole documents. OpenSearch returns an unfiltered source as it is stored. To select fields, it would parse the
 * hundreds of keys of `impacts`, which takes five times as long.
 */
import { type StoredDocument, WORD_FIELDS } from "./documents.ts";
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
  { needsImpacts = false } = {},
): AsyncGenerator<StoredDocument, void> {
  for (const doc of batchesOf(documents)) {
    const { hits } = await session.search<Hit<StoredDocument>>(
      { query: all([{ terms: { doc } }, visible]), size: doc.length },
      { shorten: needsImpacts ? undefined : withoutImpacts },
    );
    for (const { _source } of hits.hits) yield _source;
  }
}

/** JSON escapes the quotes in a text, so no page can imitate this. */
const IMPACTS_START = Buffer.from(`${WORD_FIELDS.stems.impacts}":{`);

/** Empties the impacts of stems and of forms. Their hundreds of keys take longer to parse than all the rest. No key has a brace. */
export function withoutImpacts(json: Buffer): Buffer {
  let [from, length] = [0, 0];
  for (;;) {
    const found = json.indexOf(IMPACTS_START, from);
    const end = found < 0 ? -1 : json.indexOf("}", found);
    length += json.copy(json, length, from, end < 0 ? json.length : found + IMPACTS_START.length);
    if (end < 0) return json.subarray(0, length);
    from = end;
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
