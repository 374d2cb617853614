/**
 * Reads the texts and word stems that earlier versions indexed back from OpenSearch. An upgrade of the index needs them for
 * the pages whose archive file cannot be read again.
 */
import type { StoredWords } from "../index/stored-texts.ts";
import type { OpenSearchRequest } from "./client.ts";
import type { StoredDocument } from "./documents.ts";
import { OpenSearchError } from "./errors.ts";

/** Few documents are read at a time, because one can have several megabytes. */
const DOCUMENTS_PER_REQUEST = 20;
/**
 * Matches a character that `tokenOf` has escaped in a word for OpenSearch, as its code point between underscores: `_46_` for
 * a dot.
 */
const ESCAPED = /_(\d+)_/g;

interface Found {
  readonly timed_out: boolean;
  readonly _shards: { readonly failed: number };
  readonly hits: {
    readonly hits: readonly { readonly _id: string; readonly _source: Pick<StoredDocument, "passages" | "text"> }[];
  };
}

/**
 * @returns the stored text and word stems of each document, by its id. `undefined` if OpenSearch fails, times out or answers
 *   for only some of its shards; the caller then tries again later
 */
export async function exportedWords(
  request: <T>(request: OpenSearchRequest) => Promise<T>,
  index: string,
  docs: readonly number[],
): Promise<ReadonlyMap<number, StoredWords> | undefined> {
  const words = new Map<number, StoredWords>();
  try {
    await request({ method: "POST", path: `/${index}/_refresh` });
    for (let at = 0; at < docs.length; at += DOCUMENTS_PER_REQUEST) {
      const values = docs.slice(at, at + DOCUMENTS_PER_REQUEST).map(String);
      const body = { size: values.length, query: { ids: { values } }, _source: ["passages", "text"] };
      const found = await request<Found>({ method: "POST", path: `/${index}/_search`, body });
      if (found.timed_out || found._shards.failed > 0) return undefined;
      for (const { _id, _source } of found.hits.hits) words.set(Number(_id), storedWordsOf(_source));
    }
  } catch (error) {
    if (error instanceof OpenSearchError) return undefined;
    throw error;
  }
  return words;
}

function storedWordsOf({ passages = [], text }: Partial<Pick<StoredDocument, "passages" | "text">>): StoredWords {
  const unplaced = (text?.[3] ?? "").split(" - ").filter((token) => token !== "");
  return {
    body: passages.map((passage) => passage.text).join(""),
    stems: unplaced.map((token) => token.replace(ESCAPED, (_all, code: string) => String.fromCodePoint(Number(code)))),
  };
}
