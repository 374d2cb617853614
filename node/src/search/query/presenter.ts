/**
 * Turns ranked documents into displayed results: title, times and snippet. Only the documents of one page of results
 * are read, and of each text only the passage that is shown.
 */
import type { DatabaseSync } from "node:sqlite";
import { parseOmission } from "../../model/search/text-omissions.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { PASSAGE_IDS, unpackPassages } from "../index/passages.ts";
import { POSITIONS } from "../index/postings.ts";
import { hasClasses, hasOmissions } from "../index/schema.ts";
import { visitWords } from "../text/tokens.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { Occurrence, PositionFeatureReader } from "./features.ts";
import type { CollectionScope, IndexQuery, PresentedDocument } from "./index-query.ts";
import type { OpenedCaptures } from "./opened-captures.ts";
import { firstShownWord, makeSnippet } from "./snippet.ts";
import type { ExcludedPages, HiddenPages } from "./visibility.ts";

/** Browser-rendered text does not count as a capture, unless the page has no other. */
const CAPTURED = "iif(text < 2, timestamp, NULL)";
/** `:hidden` is a list of time ranges, and usually `NULL`. */
const IS_SHOWN = `(:hidden IS NULL
  OR NOT EXISTS (SELECT 1 FROM json_each(:hidden) h WHERE timestamp BETWEEN h.value ->> 0 AND h.value ->> 1))`;
/** `:docs` is that of `HitPages.selection`, and usually `NULL`. */
const IS_OF_HIT = "(:docs IS NULL OR (doc IN (SELECT value FROM json_each(:docs))) = :areListed)";
const TIMELINE = `SELECT max(1, count(DISTINCT ${CAPTURED})) AS count, coalesce(min(${CAPTURED}), min(timestamp)) AS first,
  coalesce(max(${CAPTURED}), max(timestamp)) AS last
  FROM sightings WHERE page = :page AND timestamp <= :cutoff AND ${IS_SHOWN} AND ${IS_OF_HIT}`;
const CAPTURES = `SELECT DISTINCT timestamp FROM sightings WHERE page = :page AND timestamp <= :cutoff AND ${IS_SHOWN} AND ${IS_OF_HIT}
  ORDER BY timestamp`;
const PASSAGE = `SELECT word, bytes, text, id = (SELECT max(id) FROM passages WHERE id < ?1 + ${PASSAGE_IDS}) AS is_last
  FROM passages WHERE id >= ?1 AND id < ?1 + ${PASSAGE_IDS} AND word <= ?2 ORDER BY id DESC LIMIT 1`;
const FILE = "SELECT hash FROM blob_stats WHERE blob = ?";
const LAST_TIME = 99_991_231_235_959;

type DocumentRow = [
  url: string,
  title: string,
  mainWords?: number | null,
  omission?: string | null,
  shownTitle?: string | null,
];
type PassageRow = [word: number, bytes: number, packed: Uint8Array, isLast: number];

const statements = (database: DatabaseSync) => {
  const shownTitle = hasClasses(database) ? "shown_title" : "NULL";
  const document = database.prepare(
    hasOmissions(database)
      ? `SELECT url, title, main_words, reason, ${shownTitle} FROM docs LEFT JOIN omissions ON doc = id WHERE id = ?`
      : "SELECT url, title FROM docs WHERE id = ?",
  );
  const passage = database.prepare(PASSAGE);
  for (const statement of [document, passage]) statement.setReturnArrays(true);
  return {
    document,
    passage,
    file: database.prepare(FILE),
    timeline: database.prepare(TIMELINE),
    captures: database.prepare(CAPTURES),
  };
};

interface FoundPassage {
  readonly word: number;
  readonly bytes: number;
  readonly packed: Uint8Array;
  readonly isLast: boolean;
}

export class Presenter {
  readonly #sql: ReturnType<typeof statements>;
  readonly #columns: DocColumns;
  readonly #excluded: Pick<ExcludedPages, "of">;

  constructor(database: DatabaseSync, columns: DocColumns, excluded: Pick<ExcludedPages, "of">) {
    this.#excluded = excluded;
    this.#sql = statements(database);
    this.#columns = columns;
  }

  /**
   * Presents documents in the order given. Documents without a capture in the requested period are left out.
   *
   * @param features - finds the words of the query, which the snippet marks
   */
  present(
    query: IndexQuery,
    { features, opened }: { readonly features: PositionFeatureReader; readonly opened: OpenedCaptures },
    docs: readonly number[],
  ): PresentedDocument[] {
    const hidden = this.#excluded.of(query.scopes);
    const shown = docs.flatMap((doc) => {
      const capture = opened.of(doc);
      return capture === undefined ? [] : [{ doc, capture, marks: features.marks(doc), row: this.#row(doc) }];
    });
    const snippets = this.#snippets(shown);
    return shown.map(({ doc, capture, row }, at) => ({
      ...this.#attributes(doc, row),
      timestamp: capture.timestamp,
      captures: this.#captures(query, doc, hidden),
      snippet: snippets[at] ?? "",
      file: this.#sql.file.get(capture.blob)?.["hash"] as string | undefined,
    }));
  }

  /** The word at a position of a document, as written; `undefined` where no text is stored. */
  wordAt(doc: number, position: number): string | undefined {
    const isInTitle = position < POSITIONS.nowhere;
    if (!isInTitle && position < POSITIONS.body.from) return undefined;
    const wanted = position - (isInTitle ? POSITIONS.title.from : POSITIONS.body.from);
    const passage = isInTitle ? undefined : this.#passage(doc, wanted);
    const [text = ""] = isInTitle ? [this.#row(doc)[1]] : unpackPassages(passage === undefined ? [] : [passage]);
    let left = wanted - (passage?.word ?? 0);
    let found: string | undefined;
    visitWords(text, (word) => {
      if (left === 0) found = word;
      left -= 1;
    });
    return found;
  }

  #row(doc: number): DocumentRow {
    // node:sqlite types rows as objects; setReturnArrays makes them arrays in column order.
    return this.#sql.document.get(doc) as unknown as DocumentRow;
  }

  #attributes(
    doc: number,
    [url, title, , omission, shownTitle]: DocumentRow,
  ): Omit<PresentedDocument, "snippet" | "file" | "timestamp" | "captures"> {
    const { host, hosts, mimes, languages, collections } = this.#columns;
    const kind = this.#columns.kindOf(doc);
    const known = languages.value(kind.language);
    return {
      doc,
      url,
      title: shownTitle || title,
      ...(shownTitle && { indexedTitle: title }),
      host: hosts.value(host[doc] ?? 0),
      mime: mimes.value(kind.mime),
      collection: collections.value(kind.collection),
      language: known === "" ? undefined : known,
      omission: parseOmission(omission),
    };
  }

  /** When the page of a visible document was captured, as far as the query may see it. */
  #captures({ scopes }: IndexQuery, doc: number, hiddenPages: HiddenPages | undefined): PresentedDocument["captures"] {
    const columns = this.#columns;
    const page = columns.page[doc] ?? 0;
    const time = columns.firstOf(doc);
    // Most pages were captured once, which needs no lookup in the list of captures.
    if (time === columns.lastOf(doc) && columns.hasOneText(page)) {
      return { count: 1, first: time, last: time, times: [time] };
    }
    const cutoff = cutoffOf(scopes, columns.collections.value(columns.kindOf(doc).collection));
    const hiddenTimes = hiddenPages?.times.get(page);
    const selection = columns.hitPages.selection(page, doc);
    const seen = {
      page,
      cutoff,
      hidden: hiddenTimes === undefined ? null : JSON.stringify(hiddenTimes),
      docs: selection === undefined ? null : JSON.stringify(selection.docs),
      areListed: Number(selection?.areListed === true),
    };
    const timeline = this.#sql.timeline.get(seen) ?? {};
    const count = Number(timeline["count"]);
    const isShort = count <= SEARCH_LIMITS.captureTimes;
    return {
      count,
      first: Number(timeline["first"]),
      last: Number(timeline["last"]),
      times: isShort ? this.#sql.captures.all(seen).map((row) => Number(row["timestamp"])) : undefined,
    };
  }

  #snippets(
    shown: readonly { readonly doc: number; readonly marks: readonly Occurrence[]; readonly row: DocumentRow }[],
  ): readonly string[] {
    const mainWords = shown.map(({ row }) => row[2] ?? undefined);
    const passages = shown.map(({ doc, marks }, at) => this.#passage(doc, firstShownWord(marks, mainWords[at])));
    const texts = unpackPassages(passages.flatMap((passage) => passage ?? []));
    let read = 0;
    return passages.map((passage, at) => {
      if (passage === undefined) return "";
      const text = texts[read] ?? "";
      read += 1;
      const [, title = "", , , shownTitle] = shown[at]?.row ?? [];
      return makeSnippet(
        { ...passage, text, title: shownTitle || title, mainWords: mainWords[at] },
        shown[at]?.marks ?? [],
      );
    });
  }

  /** The passage that has a word; `undefined` for a document without text. */
  #passage(doc: number, word: number): FoundPassage | undefined {
    const row = this.#sql.passage.get(doc * PASSAGE_IDS, word) as unknown as PassageRow | undefined;
    return row && { word: row[0], bytes: row[1], packed: row[2], isLast: row[3] === 1 };
  }
}

function cutoffOf(scopes: readonly CollectionScope[], collection: string): number {
  return scopes.find(({ name }) => name === collection)?.cutoff ?? LAST_TIME;
}
