/** Reads the best hits from OpenSearch: the positions of their words for ranking, and titles, snippets and capture times for display. */
import { parseOmission } from "../../model/search/text-omissions.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { bodyMarks, type Occurrence, positionFeatures } from "../query/features.ts";
import type { Candidate, IndexQuery, PresentedDocument } from "../query/index-query.ts";
import type { PositionFeatures } from "../query/ranking.ts";
import { captureFor } from "../query/shown-captures.ts";
import { firstShownWord, makeSnippet } from "../query/snippet.ts";
import { shownSightings } from "./captures.ts";
import { parseTitleTerms, type StoredDocument } from "./documents.ts";
import { visibleDocuments, visibleTimes } from "./filters.ts";
import type { Match } from "./matches.ts";
import { type DocumentWords, occurrencesIn } from "./occurrences.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";
import { type DocumentRef, readDocuments } from "./stored-documents.ts";
import type { Unit } from "./terms.ts";

/** Texts of pages that are read in one request for their capture times. */
const TEXTS_PER_REQUEST = 5_000;

/** Documents that are held with their whole texts while they are presented. A download has ten times as many hits. */
const PRESENTED_AT_ONCE = 100;

type Presentable = Pick<Candidate, "doc" | "page" | "host">;

interface Positions {
  readonly placed: readonly Occurrence[];
  readonly titleWords: number;
}

/** Without the terms, which take most of the memory. */
type ReadDocument = Omit<StoredDocument, "text" | "impacts" | "urlkey"> & Positions;

interface PageTimes {
  readonly times: readonly number[];
  readonly captured?: readonly number[];
}

interface Matches {
  readonly units: readonly Unit[];
  readonly matches: readonly DocumentRef[];
  /** Whether any page has several texts. */
  readonly hasRepeats: boolean;
}

export class HitReader {
  readonly #session: SearchSession;
  readonly #query: IndexQuery;
  /** Each request applies the access rules again, because the alias may have moved to another index. */
  readonly #visible: Query;
  readonly #units: readonly Unit[];
  readonly #matches: readonly DocumentRef[];
  readonly #hasRepeats: boolean;
  readonly #documents = new Map<number, ReadDocument>();
  readonly #features = new Map<number, PositionFeatures>();

  constructor(session: SearchSession, query: IndexQuery, { units, matches, hasRepeats }: Matches) {
    this.#matches = matches;
    this.#hasRepeats = hasRepeats;
    this.#session = session;
    this.#query = query;
    this.#visible = visibleDocuments({ scopes: query.scopes, from: undefined, to: undefined });
    this.#units = units;
  }

  /** Finds the position features of these matches. A single word has no proximity, so its features need only the title. */
  async findPositions(matches: readonly Match[]): Promise<void> {
    await this.#read(matches.flatMap(({ doc, titleTerms }) => (titleTerms === undefined ? doc : [])));
    for (const { doc, titleTerms, facets } of matches) {
      const found =
        titleTerms === undefined
          ? this.#documents.get(doc)
          : this.#positionsIn({ ...parseTitleTerms(titleTerms), language: facets?.language });
      if (found !== undefined)
        this.#features.set(doc, positionFeatures(found.placed, this.#units.length, found.titleWords));
    }
  }

  /** Reads these documents, and finds the words of the query in them. */
  async #read(docs: readonly number[]): Promise<void> {
    const wanted = new Set(docs);
    const unread = this.#matches.filter(({ doc }) => wanted.has(doc) && !this.#documents.has(doc));
    for await (const stored of readDocuments(this.#session, unread, this.#visible)) {
      const { doc, collection, keys, times, captured, url, title, mime, language, passages, sightings } = stored;
      const { main_words, omission, indexed_title, digest } = stored;
      const shown = { url, title, mime, language, passages, sightings, main_words, omission, indexed_title, digest };
      this.#documents.set(doc, { doc, collection, keys, times, captured, ...shown, ...this.#positionsIn(stored) });
    }
  }

  /** `undefined` unless {@link findPositions} has found them. */
  positionFeatures(doc: number): PositionFeatures | undefined {
    return this.#features.get(doc);
  }

  /** In the given order. Documents that were removed meanwhile are left out. */
  async present(candidates: readonly Presentable[]): Promise<PresentedDocument[]> {
    const presented: PresentedDocument[] = [];
    for (let at = 0; at < candidates.length; at += PRESENTED_AT_ONCE) {
      const batch = candidates.slice(at, at + PRESENTED_AT_ONCE);
      presented.push(...(await this.#presentBatch(batch)));
      if (at > 0) for (const { doc } of batch) this.#documents.delete(doc);
    }
    return presented;
  }

  async #presentBatch(candidates: readonly Presentable[]): Promise<PresentedDocument[]> {
    await this.#read(candidates.map(({ doc }) => doc));
    const timelines = this.#hasRepeats ? await this.#readTimes(candidates.map(({ page }) => page)) : undefined;
    return candidates.flatMap(({ doc, page, host }) => {
      const document = this.#documents.get(doc);
      return (document && this.#presented(document, host, timelines?.get(page) ?? [document])) ?? [];
    });
  }

  #presented(document: ReadDocument, host: string, texts: readonly PageTimes[]): PresentedDocument | undefined {
    const { doc, url, title, mime, language, collection, keys, placed } = document;
    const page = { collection, keys };
    const opened = captureFor(shownSightings(document, this.#query), this.#query.order);
    if (opened === undefined) return undefined;
    const { timestamp, file } = opened;
    const isVisible = visibleTimes({ scopes: this.#query.scopes, from: undefined, to: undefined }, page);
    return {
      doc,
      url,
      title,
      ...(document.indexed_title !== undefined && { indexedTitle: document.indexed_title }),
      host,
      mime,
      language,
      collection,
      timestamp,
      file,
      captures: capturesOf(texts, timestamp, isVisible),
      snippet: snippetOf(document, bodyMarks(placed)),
      omission: parseOmission(document.omission),
    };
  }

  /** The times of all texts of these pages, also of those that do not match. */
  async #readTimes(pages: readonly number[]): Promise<ReadonlyMap<number, readonly PageTimes[]>> {
    type Text = PageTimes & { readonly page: readonly [number] };
    const texts: Text[] = [];
    for (let after: readonly number[] | undefined = [0]; after !== undefined;) {
      const { hits }: { hits: { hits: readonly Hit<never, Text>[] } } = await this.#session.search({
        query: all([{ terms: { page: pages } }, this.#visible]),
        size: TEXTS_PER_REQUEST,
        sort: ["doc"],
        search_after: after,
        stored_fields: "_none_",
        docvalue_fields: ["page", "times", "captured"],
      });
      texts.push(...hits.hits.map(({ fields }) => fields));
      after = hits.hits[TEXTS_PER_REQUEST - 1]?.sort;
    }
    return Map.groupBy(texts, ({ page }) => page[0]);
  }

  #positionsIn(document: DocumentWords): Positions {
    const [title] = document.text;
    return { placed: occurrencesIn(document, this.#units), titleWords: title === "" ? 0 : title.split(" ").length };
  }
}

/** Browser-rendered text does not count as a capture, unless the page has no other. */
function capturesOf(
  texts: readonly PageTimes[],
  own: number,
  isVisible: (time: number) => boolean,
): PresentedDocument["captures"] {
  const sorted = (times: readonly number[]) => [...new Set(times)].filter(isVisible).sort((a, b) => a - b);
  const times = sorted([own, ...texts.flatMap((text) => text.times)]);
  const captured = sorted(texts.flatMap((text) => text.captured ?? []));
  const span = captured.length > 0 ? captured : times;
  const count = Math.max(1, captured.length);
  return {
    count,
    first: span[0] ?? own,
    last: span.at(-1) ?? own,
    times: count <= SEARCH_LIMITS.captureTimes ? times : undefined,
  };
}

function snippetOf({ passages, title, main_words: mainWords }: ReadDocument, marks: readonly Occurrence[]): string {
  const wanted = firstShownWord(marks, mainWords);
  const passage = passages.findLast(({ word }) => word <= wanted);
  return passage === undefined
    ? ""
    : makeSnippet({ ...passage, title, mainWords, isLast: passage === passages.at(-1) }, marks);
}
