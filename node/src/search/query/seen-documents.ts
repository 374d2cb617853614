/** The documents that a caller may see, for choices among the words of the index. Words of the others must not affect these. */
import { hash } from "node:crypto";
import type { DocColumns } from "./doc-columns.ts";
import type { CollectionScope } from "./index-query.ts";
import type { ExcludedPages } from "./visibility.ts";

export interface SeenDocuments {
  /** The same for the same access rules. */
  readonly key: () => string;
  /** How many of these documents the caller may see. */
  readonly countIn: (docs: Uint32Array) => number;
}

/** Most queries never ask, so nothing is computed in advance. */
export function seenDocuments(
  scopes: readonly CollectionScope[],
  columns: DocColumns,
  excluded: Pick<ExcludedPages, "visibility">,
): SeenDocuments {
  let countIn: SeenDocuments["countIn"] | undefined;
  return {
    key: () => hash("sha256", JSON.stringify(scopes), "base64url"),
    countIn: (docs) => {
      countIn ??= counter(scopes, columns, excluded);
      return countIn(docs);
    },
  };
}

function counter(...[scopes, columns, excluded]: Parameters<typeof seenDocuments>): SeenDocuments["countIn"] {
  const visibility = excluded.visibility(scopes, columns);
  const collections = new Set(scopes.map(({ name }) => columns.collections.find(name)));
  // 0: not tested yet.
  const results = new Int8Array(columns.maxDoc + 1);
  return (docs) => {
    let count = 0;
    for (let at = 0; at < docs.length; at += 1) {
      const doc = docs[at] ?? 0;
      results[doc] ||= collections.has(columns.collection[doc]) && visibility.newest(doc) !== 0 ? 1 : -1;
      if (results[doc] === 1) count += 1;
    }
    return count;
  };
}
