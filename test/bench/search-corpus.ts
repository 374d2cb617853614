/** What the search benches index and ask: real pages, or generated ones, of which a million can be indexed in minutes. */
import { openOriginals } from "./corpus/originals.ts";
import { realCaptures } from "./corpus/pages.ts";
import { queryPartsOf } from "./corpus/queries.ts";
import { type PlainText, textsOf } from "./corpus/texts.ts";
import { generatedQueryParts, type QueryKind, queryKinds } from "./search-queries.ts";
import { makePage } from "./synthetic-pages.ts";

export interface SearchCorpus {
  readonly name: "real" | "generated";
  readonly pages: number;
  /** Pages and images. */
  readonly documents: number;
  readonly source: { readonly sourceModule: string; readonly sourceOptions: unknown };
  readonly texts: () => Iterable<PlainText>;
  readonly queryKinds: readonly QueryKind[];
}

export async function realCorpus(pages: number): Promise<SearchCorpus> {
  const originals = await openOriginals();
  const texts = await textsOf(realCaptures(originals, 0, pages));
  return {
    name: "real",
    pages,
    documents: texts.length,
    source: {
      sourceModule: new URL("./corpus/index-source.ts", import.meta.url).href,
      sourceOptions: { originals, pages },
    },
    texts: () => texts,
    queryKinds: queryKinds(queryPartsOf(texts)),
  };
}

export function generatedCorpus(pages: number): SearchCorpus {
  return {
    name: "generated",
    pages,
    documents: pages,
    source: { sourceModule: new URL("./synthetic-pages.ts", import.meta.url).href, sourceOptions: { pages } },
    texts: function* () {
      for (let n = 0; n < pages; n += 1) yield makePage(n);
    },
    queryKinds: queryKinds(generatedQueryParts(pages)),
  };
}

export const describeCorpus = ({ name, pages, documents }: SearchCorpus): string =>
  `${pages} ${name} pages, ${documents} documents`;
