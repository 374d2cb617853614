/** Profiles and inventories that build on earlier ones. */
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hiddenKeys } from "../../../../test/testkit/search/hidden-keys.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { IndexWriter } from "../index/index-writer.ts";
import { openReader, openWriter } from "../index/schema.ts";
import type { CollectionScope } from "./index-query.ts";
import { Matcher } from "./matcher.ts";

const WEB: CollectionScope = { name: "web", cutoff: undefined };
const AUDIENCES: readonly (readonly CollectionScope[])[] = [
  [WEB],
  [WEB, { name: "private", cutoff: undefined }],
  [{ ...WEB, cutoff: 20_220_601_000_000 }],
  [{ ...WEB, hidden: hiddenKeys("example,host1)") }],
];
const [PAST_MS, FUTURE_MS] = [-1, 1];

const summariesOf = (matcher: Matcher, scopes: readonly CollectionScope[]) => ({
  profile: matcher.profile(scopes, undefined, FUTURE_MS).profile,
  inventories: scopes.map((scope) => matcher.inventory(scope, "", FUTURE_MS).inventory),
});

const entries = fc
  .record({ host: fc.nat(2), text: fc.nat(2), year: fc.integer({ min: 2020, max: 2024 }), isRevisit: fc.boolean() })
  .map(({ host, text, year, isRevisit }) => {
    const page = { body: `fern word${host}x${text}`, timestamp: `${year}0101000000` };
    const entry = { ...pageEntry(`https://host${host}.example/`, page), digest: `text ${text}` };
    return isRevisit ? { ...entry, bringsText: false, document: undefined } : entry;
  });
const steps = fc.record({
  collection: fc.constantFrom("web", "web", "private"),
  added: fc.array(entries, { maxLength: 4 }),
  withdrawn: fc.option(fc.nat(), { freq: 2 }),
  audiences: fc.shuffledSubarray([...AUDIENCES]),
  isLate: fc.boolean(),
});

test("they equal those of a new reader after any files, withdrawals and rules", async () => {
  await fc.assert(
    fc.property(fc.array(steps, { minLength: 10, maxLength: 14 }), async (all) => {
      await using folder = await tempDir("kept");
      const file = join(folder.path, "index.db");
      using written = openWriter(file);
      const writer = new IndexWriter(written);
      using database = openReader(file);
      const matcher = new Matcher(database, () => 0);
      for (const [at, { collection, added, withdrawn, audiences, isLate }] of all.entries()) {
        writer.commit({ sequence: 2 * at + 1, hash: String(at), collection }, added);
        const blob = (withdrawn ?? 0) % (at + 1);
        if (withdrawn !== null) writer.remove({ sequence: 2 * at + 2, blob: 2 * blob + 1 });
        if (isLate) matcher.profile([WEB], undefined, PAST_MS);
        for (const scopes of audiences)
          expect(summariesOf(matcher, scopes)).toEqual(summariesOf(new Matcher(database, () => 0), scopes));
      }
    }),
    { numRuns: 8 },
  );
});

test("after a new file, they read nothing of the earlier ones", async () => {
  await using folder = await tempDir("kept");
  const file = join(folder.path, "index.db");
  using written = openWriter(file);
  const writer = new IndexWriter(written);
  const add = (sequence: number) =>
    writer.commit({ sequence, hash: String(sequence), collection: "web" }, [
      pageEntry(`https://host${sequence}.example/`, { body: `word${sequence}` }),
    ]);
  using database = openReader(file);
  const matcher = new Matcher(database, () => 0);
  add(1);
  summariesOf(matcher, [WEB]);
  add(2);
  const expected = summariesOf(new Matcher(database, () => 0), [WEB]);
  written.exec("DELETE FROM term_blocks WHERE segment = 1; DELETE FROM sightings WHERE blob = 1");
  written.exec("DELETE FROM pages WHERE id = 1");
  expect(summariesOf(matcher, [WEB])).toEqual(expected);
});
