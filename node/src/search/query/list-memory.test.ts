/** @module-tag system */
import { expect, test } from "vitest";
import { commonWords, fillDenseIndex } from "../../../../test/testkit/search/dense-index.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openWriter } from "../index/schema.ts";
import { TermLists, termStatements } from "./term-lists.ts";

/** The cache also holds terms that no document has. This many fill it. */
const UNKNOWN_TERMS = 34_000;

function contents(lists: TermLists, terms: readonly string[]) {
  const found = terms.map((term) => lists.find(term) ?? expect.unreachable());
  return found.map((list) => ({
    docs: [...list.docs],
    impacts: [...list.impacts],
    positions: list.positions.map(({ positions }) => [...positions]),
  }));
}

test("lists are the same in memory that other lists have used", async () => {
  await using dir = await tempDir("list-memory");
  using database = openWriter(`${dir.path}/fulltext.db`);
  fillDenseIndex(database, { pages: 101, segments: 1, alike: 0 });
  const sql = termStatements(database);
  const lists = new TermLists(sql);
  for (let n = 0; n < UNKNOWN_TERMS; n += 1) lists.find(`a${n}`);
  lists.trim();
  const buffers = new Set<unknown>();
  for (const terms of [commonWords.slice(0, 5), commonWords.slice(-5)]) {
    expect(contents(lists, terms)).toEqual(contents(new TermLists(sql), terms));
    for (const term of terms) buffers.add(lists.find(term)?.docs.buffer);
    lists.forget();
  }
  expect(buffers.size).toBe(1);
});
