/**
 * What an index finds depends only on the files that the archive has in the end: not on their order, on interruptions,
 * on crashes, or on files that were withdrawn meanwhile.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { randomNumbers } from "../../../../test/bench/synthetic-pages.ts";
import { GrowingArchive, type GrowingFile } from "../../../../test/testkit/search/growing-archive.ts";
import { IDLE_THREAD } from "../../../../test/testkit/search/idle-thread.ts";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import type { ListedCapture } from "../../../../test/testkit/search/listed-captures.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { isWaiting } from "./backlog-state.ts";
import { CommitSchedule, commit } from "./commits.ts";
import type { TextStore } from "./document-writer.ts";
import { followBlobs } from "./follow-blobs.ts";
import { resolveDueRevisits } from "./index-blob.ts";
import { IndexWriter } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";
import { embeddedContent } from "./packed-document.ts";
import { removeWithdrawn } from "./remove-withdrawn.ts";
import { openReader, openWriter } from "./schema.ts";

const SEEDS = Array.from({ length: process.env["ARCHIVE_TEST_FULL"] === "1" ? 200 : 12 }, (_none, at) => at + 1);
const WORDS = ["apple", "birch", "cedar", "daisy"];
const URLS = ["one", "two", "six"].map((name) => `https://example.org/${name}`);
const COLLECTIONS = ["web", "news"];
const TYPES = ["text/html", "text/html", "text/plain", "application/xhtml+xml"];
const NEVER = new AbortController().signal;

type Random = () => number;
const pick = <T>(random: Random, values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;

/** Few addresses and words, so that captures often share a payload or a text. */
function randomCapture(random: Random, timestamp: string, originals: ListedCapture[], varies: boolean): ListedCapture {
  const [url, word, kind] = [pick(random, URLS), pick(random, WORDS), random()];
  const spell = (one: string): string => (varies ? pick(random, [one, one.replace("https", "http")]) : one);
  if (kind < 0.3) {
    const text = `${word}\n${pick(random, ["", "daisy"])}`;
    return { url, timestamp, digest: `shown ${text}`, isShownText: true, contentType: "text/plain", text };
  }
  if (kind < 0.6 && originals.length > 0) {
    const original = pick(random, originals);
    return {
      url: spell(pick(random, [url, original.url])),
      timestamp,
      digest: original.digest,
      revisit: true,
      refersTo: original.url,
    };
  }
  const text = `<title>On ${word}</title><!-- ${pick(random, [1, 2])} --><p>${word}`;
  const page = { url, timestamp, digest: varies ? text : `${url} ${text}`, text };
  originals.push(page);
  if (!varies) return page;
  return { ...page, url: spell(url), mime: pick(random, TYPES), status: pick(random, [200, 200, 404, 503]) };
}

/**
 * Their years are in no order, so a revisit can be dated before its original.
 *
 * @param varies - whether a payload is captured under several URLs and spellings, and with several types and statuses
 */
function randomFiles(random: Random, varies: boolean): readonly GrowingFile[] {
  const originals: ListedCapture[] = [];
  const years = Array.from({ length: 10 }, (_none, at) => 1900 + 10 * Math.floor(random() * 10) + at);
  return Array.from({ length: 10 }, (_none, at) => ({
    hash: String(at),
    collection: pick(random, ["web", ...COLLECTIONS]),
    size: pick(random, [1e3, 1e6, 1e7, 1e8]),
    captures: Array.from({ length: pick(random, [1, 3, 6, 20]) }, (_capture, second) =>
      randomCapture(random, `${years[at]}01010000${10 + second}`, originals, varies),
    ),
  }));
}

const isLedger = (file: string): boolean => file.endsWith(".ledger");
/** The ledger of OpenSearch keeps no texts, so it reads a page again to compare a rendered text with it. */
const WITHOUT_TEXTS: TextStore = {
  encode: embeddedContent,
  pendingBytes: 0,
  add: () => {},
  flush: () => {},
  forget: () => {},
};

interface Thread {
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  readonly post: (event: IndexerEvent) => void;
  readonly crashed?: Promise<void>;
}

/** Does what a thread does when it wakes. Closing the database undoes the open batch, as a crash does. */
async function runThread(
  file: string,
  { source }: GrowingArchive,
  { signal, crashed, ...thread }: Thread,
): Promise<void> {
  using database = openWriter(file);
  const writer = new IndexWriter(database, isLedger(file) ? WITHOUT_TEXTS : undefined);
  const deps = { ...IDLE_THREAD, ...thread, source, writer };
  const work = async (): Promise<void> => {
    await removeWithdrawn(deps, signal);
    await followBlobs(deps, signal);
    await resolveDueRevisits(deps, { pace: new CommitSchedule(deps.nowMs), giveWay: async () => {} }, signal);
    commit(deps);
  };
  await Promise.race([work(), ...(crashed ? [crashed] : [])]);
}

const CALM: Thread = { signal: NEVER, nowMs: () => 0, post: () => {} };

/** A file that is reported as searchable has committed all its pages. */
function checkReport(file: string, archive: GrowingArchive, event: IndexerEvent): void {
  if (event.kind !== "backlog") return;
  using reader = openReader(file);
  const pages = reader.prepare("SELECT count(*) AS n FROM sightings WHERE blob = ? AND text = 1");
  for (const [sequence, { captures }] of archive.files) {
    if (sequence > event.sequence && isWaiting(event, sequence)) continue;
    const expected = captures.filter(({ revisit, isShownText }) => !revisit && !isShownText).length;
    expect(pages.get(sequence)).toEqual({ n: expected });
  }
}

async function indexInDisorder(
  file: string,
  files: readonly GrowingFile[],
  gone: readonly GrowingFile[],
  random: Random,
) {
  const archive = new GrowingArchive();
  const shuffled = files.map((one) => ({ one, place: random() })).sort((one, other) => one.place - other.place);
  const changes = shuffled.map(
    ({ one }) =>
      (): unknown =>
        archive.add(one),
  );
  const sequenceOf = (wanted: GrowingFile): number => [...archive.files].find(([, one]) => one === wanted)?.[0] ?? 0;
  for (const [at, { one }] of [...shuffled.entries()].reverse()) {
    const place = at + 1 + Math.floor(random() * (changes.length - at));
    if (gone.includes(one)) changes.splice(place, 0, () => archive.withdraw(sequenceOf(one)));
  }
  let nowMs = 0;
  while (changes.length > 0) {
    for (const change of changes.splice(0, pick(random, [1, 2, 5]))) change();
    const [stop, crash] = [new AbortController(), Promise.withResolvers<void>()];
    archive.onCapture = async () => {
      const chance = random();
      nowMs += pick(random, [0, 0, 500, 5_000]);
      if (chance < 0.02) await new Promise(() => crash.resolve());
      else if (chance < 0.04) stop.abort();
      else if (chance < 0.12) changes.shift()?.();
    };
    const post = (event: IndexerEvent): void => checkReport(file, archive, event);
    await runThread(file, archive, { signal: stop.signal, nowMs: () => nowMs, post, crashed: crash.promise });
  }
  archive.onCapture = () => {};
  await runThread(file, archive, CALM);
}

/** Each capture with its text and the error page that it shares, and the result of a search for each word. */
async function contentOf(file: string): Promise<readonly string[]> {
  using reader = openReader(file);
  const rows = reader
    .prepare(
      `SELECT collection, urlkey, timestamp, hash, text, title, length, text_hash, timestamp BETWEEN first AND last,
         url, mime, iif(text = 1 AND length(d.digest) > 20 AND typeof(d.digest) = 'blob', hex(d.digest), ''),
         (SELECT urlkey || ' ' || timestamp FROM borrowed WHERE doc = d.id)
       FROM sightings s JOIN pages p ON p.id = s.page JOIN docs d ON d.id = doc JOIN blob_stats b ON b.blob = s.blob`,
    )
    .all();
  const lines = rows.map((row) => Object.values(row).join(" "));
  using index = openIndexInProcess(file);
  for (const q of isLedger(file) ? [] : WORDS) {
    const request = { q, collections: COLLECTIONS, limit: 50, offset: 0, from: undefined, to: undefined };
    const { hits } = await index.search.search(request, NEVER);
    lines.push(...hits.map(({ collection, url }) => `${q} finds ${collection} ${url}`));
  }
  return lines.toSorted();
}

test.each(SEEDS)("files in a random order give the index of the files in their own order (seed %i)", async (seed) => {
  await using dir = await tempDir("any-order");
  const random = randomNumbers(seed);
  const kind = seed % 3 === 0 ? "ledger" : "db";
  // A text that other files hold too keeps the spelling and the type that it had in a withdrawn file.
  const withdraws = seed % 2 === 0;
  const files = randomFiles(random, !withdraws);
  const gone = files.filter(() => withdraws && random() < 0.25);
  const inOrder = new GrowingArchive();
  for (const file of files) if (!gone.includes(file)) inOrder.add({ ...file, size: 0 });
  await runThread(`${dir.path}/expected.${kind}`, inOrder, CALM);
  await indexInDisorder(`${dir.path}/found.${kind}`, files, gone, random);
  const expected = await contentOf(`${dir.path}/expected.${kind}`);
  expect(expected.length).toBeGreaterThan(0);
  expect(await contentOf(`${dir.path}/found.${kind}`)).toEqual(expected);
});
