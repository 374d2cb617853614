/**
 * The table `spellings`. Keys ignore case, but for many servers `/aB` and `/Ab` are two pages. So a document whose URL
 * differs from the first of its page in the case of its path or query, and which has another text, gets a spelling: a
 * small hash of that path and query. The documents of a page with one spelling, or with none, make one hit. Access rules
 * apply to the key, whatever the spelling.
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { pathSpellingOf } from "../../archive/captures/capture-choice.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import { prepared } from "../../archive/storage/database.ts";
import { MAX_SPELLING } from "../../protocol/search-messages.ts";

/** Earlier programs can use a database that has these. Their documents get no spelling. */
export const SPELLINGS = `
CREATE TABLE IF NOT EXISTS spellings(doc INTEGER PRIMARY KEY, page INTEGER NOT NULL, spelling INTEGER NOT NULL);
CREATE TRIGGER IF NOT EXISTS spellings_of_removed AFTER DELETE ON docs BEGIN DELETE FROM spellings WHERE doc = old.id; END;
`;

export interface SpelledDoc {
  readonly doc: number;
  readonly page: number;
  readonly spelling: number;
}

const PLAIN = "NOT EXISTS (SELECT 1 FROM spellings WHERE doc = d.id)";
const FIRST_URL = `SELECT url FROM docs
  WHERE id = (SELECT min(id) FROM docs d WHERE page = :page AND id < :doc AND ${PLAIN})`;
const SAME_TEXT = `SELECT 1 FROM docs d WHERE page = :page AND id < :doc AND ${PLAIN}
  AND (simhash_a, simhash_b, length) = (SELECT simhash_a, simhash_b, length FROM docs WHERE id = :doc) LIMIT 1`;
const SAME_SPELLING = `SELECT 1 FROM docs d CROSS JOIN spellings s ON s.doc = d.id
  WHERE d.page = :page AND spelling = :spelling LIMIT 1`;
const OF_SEVERAL_URLS = `SELECT page, json_group_array(DISTINCT url) AS urls FROM docs
  WHERE page IN (SELECT page FROM docs GROUP BY page HAVING count(*) > 1) GROUP BY page HAVING min(url) <> max(url)`;
const OF_PAGE = "SELECT id AS doc, page, url FROM docs WHERE page = ? ORDER BY id";

type NewDoc = Omit<SpelledDoc, "spelling"> & { readonly url: string };

const spellingOf = (url: string): string => pathSpellingOf(withoutSession(url));

/** Call it after a document was added to a page that may have others. @returns whether it got a spelling */
export function noteSpelling(database: DatabaseSync, { doc, page, url }: NewDoc): boolean {
  const firstUrl = prepared(database, FIRST_URL).get({ page, doc })?.["url"] as string | undefined;
  if (firstUrl === url) return false;
  const own = spellingOf(url);
  const spelling = 1 + (crc32(own) % MAX_SPELLING);
  if (prepared(database, SAME_SPELLING).get({ page, spelling }) === undefined) {
    const first = firstUrl === undefined ? own : spellingOf(firstUrl);
    if (own === first || folded(own) !== folded(first)) return false;
    if (prepared(database, SAME_TEXT).get({ page, doc }) !== undefined) return false;
  }
  prepared(database, "INSERT INTO spellings VALUES (:doc, :page, :spelling)").run({ doc, page, spelling });
  return true;
}

/** The order of parameters depends on their case. */
const folded = (spelling: string): string => spelling.toLowerCase().split(/[?&]/).sort().join("&");

/** Most pages with several URLs differ only in scheme or host. Noting all their texts would take quadratic time. */
function pagesWithSpellings(database: DatabaseSync): readonly number[] {
  const pages: number[] = [];
  for (const { page, urls } of database.prepare(OF_SEVERAL_URLS).iterate()) {
    const spellings = new Set((JSON.parse(String(urls)) as string[]).map(spellingOf));
    if (new Set([...spellings].map(folded)).size < spellings.size) pages.push(Number(page));
  }
  return pages;
}

/** Fills the table from the documents of an earlier program. New revisions make a ledger export them again. */
export function noteAllSpellings(database: DatabaseSync, lastRev: number): void {
  let rev = lastRev;
  for (const page of pagesWithSpellings(database)) {
    for (const row of prepared(database, OF_PAGE).all(page) as unknown as readonly NewDoc[]) {
      if (!noteSpelling(database, row)) continue;
      rev += 1;
      prepared(database, "UPDATE docs SET rev = :rev WHERE id = :doc").run({ rev, doc: row.doc });
    }
  }
}

export function spelledDocs(database: DatabaseSync): readonly SpelledDoc[] {
  // The columns are the members of the type.
  return prepared(database, "SELECT doc, page, spelling FROM spellings").all() as unknown as SpelledDoc[];
}

const PAGE_IDS = 2 ** 32;

/** The number by which OpenSearch groups documents into hits. */
export const spelledPageOf = (page: number, spelling: number): number => page + spelling * PAGE_IDS;
export const spellingIn = (spelledPage: number): number | undefined => Math.floor(spelledPage / PAGE_IDS) || undefined;
