/** Searches with the takedown index find what a pass over all captures finds, however far the index has come. */
import { hash as digestOf } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { appendedUrl } from "../captures/post-append.ts";
import { surt } from "../captures/surt.ts";
import { candidateFiles } from "../erasure/candidate-files.ts";
import { erasedCaptures, scopeWithout } from "../erasure/page-scope.ts";
import { followJournal } from "../history/history-table.ts";
import { digestKey, toBase32 } from "../warc/digest.ts";
import { ALL_TIMES, hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { withContent } from "../withdrawals/same-content.ts";
import { isVisible } from "./access.ts";
import { addLookups } from "./additions.ts";
import { storeAttachments } from "./attachments.ts";
import type { ScanPosition } from "./calls.ts";
import type { CaptureIndex } from "./capture-index.ts";
import type { Journal } from "./journal.ts";
import { keysBeginning } from "./key-ranges.ts";
import { indexNotes } from "./notes.ts";
import { type FileRow, possibleFiles } from "./possible-files.ts";
import { catalogQueries } from "./queries.ts";
import { MIGRATIONS, UPDATE_TIMES } from "./schema.ts";
import type { CaptureRange, StoredCapture } from "./stored-capture.ts";
import { extendTakedownIndex } from "./takedown-index.ts";
import { deleteBlob, recordWithdrawal } from "./withdrawal.ts";

const RUNS = { seed: 20_270_105, numRuns: 60 };
const NAMES = ["town", "club", "withdrawn.town"];
const signal = new AbortController().signal;

const PAGES = ["a.org/ann", "a.org/anna", "a.org/ann/cv", "a.org/ann?id=1", "b.a.org/", "c.org/ann"];
const page = fc.constantFrom(...PAGES).map((one) => `https://${one}`);
const tracked = fc.oneof(
  page,
  page.map((one) => `${one}${one.includes("?") ? "&" : "?"}fbclid=x`),
);
const timestamp = fc.constantFrom<string>("20230101000000", "20240101000000", "20250101000000");
const bytesOf = (content: number) => digestOf("sha1", String(content), "buffer");
const digest = fc.nat(9).chain((content) => {
  const bytes = bytesOf(content);
  return fc.constantFrom(`sha1:${toBase32(bytes)}`, `SHA-1: ${bytes.toString("hex")}`, bytes.toString("base64"), "-");
});
const address = fc.oneof(
  tracked.map((url) => ({ url, urlkey: surt(url), method: undefined })),
  tracked.map((url) => ({ url, urlkey: surt(appendedUrl(url, "POST", "1=a&z=b")), method: "POST" })),
  fc
    .tuple(fc.constantFrom("urn:text:", "screenshot:", "youtube-dl:00001:"), tracked)
    .map(([name, url]) => ({ url: name + url, urlkey: surt(name + url), method: undefined })),
);
const capture = fc.record({ address, timestamp, digest, type: fc.constantFrom("response", "revisit") });
const rarely = <T>(value: fc.Arbitrary<T>) => fc.option(value, { freq: 2, nil: undefined });
const file = fc.record({
  collection: fc.nat(NAMES.length - 1),
  captures: fc.oneof(fc.array(capture, { maxLength: 3 }), fc.array(capture, { maxLength: 60, size: "max" })),
  unreadable: rarely(tracked),
  attachedTo: rarely(fc.record({ urlkey: tracked.map((url) => surt(url)), timestamp })),
});
type File = typeof file extends fc.Arbitrary<infer Value> ? Value : never;
/** After each file, one of the latest may be withdrawn, and the index takes some steps. */
const history = fc.array(fc.tuple(file, rarely(fc.nat(3)), fc.nat(20)), { minLength: 4, maxLength: 20 });

function addFile(database: DatabaseSync, hash: string, one: File): number {
  const addBlob =
    database.prepare(`INSERT INTO blobs (collection, hash, size, format, compression, records, captures, damaged,
    received_at, first_id, last_id) SELECT ?1, ?2, 1, 'warc', 'gzip', 1, ?3, ?4, '', ifnull(max(id), 0) + 1, ifnull(max(id), 0) + ?3
    FROM captures`);
  const addCapture =
    database.prepare(`INSERT INTO captures (blob, collection, urlkey, url, method, timestamp, type, digest,
    offset, mime, length, skip) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, '-', 1, 0)`);
  const damaged = JSON.stringify(one.unreadable === undefined ? [] : [{ uri: one.unreadable }]);
  const sequence = Number(addBlob.run(one.collection + 1, hash, one.captures.length, damaged).lastInsertRowid);
  for (const [offset, { address: to, ...row }] of one.captures.entries()) {
    const values = [to.urlkey, to.url, to.method ?? null, Number(row.timestamp), row.type, row.digest, offset];
    addCapture.run(sequence, one.collection + 1, ...values);
  }
  database.prepare(`${UPDATE_TIMES} WHERE sequence = ?`).run(sequence);
  const records = one.attachedTo ? [{ offset: 1_000, skip: 0, pages: [one.attachedTo] }] : [];
  storeAttachments(database, { sequence, records });
  return sequence;
}

function catalogAfter(steps: readonly (readonly [File, number | undefined, number])[], perStep: number) {
  const database = new DatabaseSync(":memory:");
  for (const step of MIGRATIONS) database.exec(step);
  indexNotes(database);
  followJournal(database, {} as Journal, 0);
  addLookups(database);
  for (const [at, name] of NAMES.entries()) database.prepare("INSERT INTO collections VALUES (?, ?)").run(at + 1, name);
  const files = new Map<number, File & { readonly hash: string }>();
  for (const [at, [one, gone, indexing]] of steps.entries()) {
    files.set(addFile(database, `f${at}`, one), { ...one, hash: `f${at}` });
    for (let left = indexing; left > 0; left--) extendTakedownIndex(database, perStep);
    const withdrawn = gone === undefined ? undefined : [...files.keys()].at(-1 - gone);
    if (withdrawn === undefined) continue;
    deleteBlob(database, withdrawn, recordWithdrawal(database, 1, { collection: "", hash: "", withdrawnAt: "" }, 0));
    files.delete(withdrawn);
  }
  const queries = catalogQueries(database, 7);
  const index = {
    // The index goes on between any two calls, and each result is short.
    read: async (name: keyof typeof queries, input?: object) => {
      extendTakedownIndex(database, perStep);
      return queries[name]((input && "limit" in input ? { ...input, limit: 3 } : input) as never);
    },
    async *scan(collection: string, range: CaptureRange) {
      let after: ScanPosition | undefined;
      do {
        const batch = queries.scan({ collection, range, after, limit: 5 });
        yield batch.captures;
        after = batch.next;
      } while (after !== undefined);
    },
  } as unknown as CaptureIndex;
  return { database, files, index, [Symbol.dispose]: () => database.close() };
}

const erased = fc.record({
  address: fc.oneof(page, fc.constantFrom("https://a.org/ann/*", "https://a.org/ann?*", "*.a.org")),
  from: rarely(fc.constant("2024")),
  to: rarely(fc.constant("2024")),
});
const perStep = fc.constantFrom(1, 4, 30);

async function placesOf(batches: AsyncIterable<readonly StoredCapture[]>): Promise<ReadonlySet<string>> {
  const places = new Set<string>();
  for await (const batch of batches) for (const { hash, place } of batch) places.add(`${hash} ${place.offset}`);
  return places;
}

test("the captures with some content, and the revisits of some keys, are those that a scan finds", async () => {
  const contents = fc.array(fc.nat(9), { maxLength: 4 });
  const property = fc.property(history, perStep, contents, fc.boolean(), async (steps, size, asked, isAnyType) => {
    using catalog = catalogAfter(steps, size);
    const scanned = (fits: (one: File["captures"][number]) => boolean) =>
      new Set(
        [...catalog.files.values()]
          .filter(({ collection }) => collection === 0)
          .flatMap(({ hash, captures }) => captures.flatMap((one, at) => (fits(one) ? `${hash} ${at}` : []))),
      );
    const digests = new Set(asked.map((content) => `sha1:${toBase32(bytesOf(content))}`));
    expect(await placesOf(withContent(catalog.index, { collection: "town", digests, isAnyType }, signal))).toEqual(
      scanned((one) => (isAnyType || one.type === "revisit") && digests.has(digestKey(one.digest))),
    );
    const urlkeys = new Set(asked.map((at) => surt(`https://${PAGES[at] ?? "d.org"}`)));
    const ofKeys = { collection: "town", digests: new Set<string>(), urlkeys, isAnyType };
    expect(await placesOf(withContent(catalog.index, ofKeys, signal))).toEqual(
      scanned((one) => one.type === "revisit" && urlkeys.has(one.address.urlkey)),
    );
  });
  await fc.assert(property, RUNS);
});

test("each indexed file with any record of an erased page is a candidate", async () => {
  let found = 0;
  const property = fc.property(history, perStep, erased, async (steps, size, one) => {
    using catalog = catalogAfter(steps, size);
    const { sequences, last } = await candidateFiles(catalog.index, [one], undefined, signal);
    const scope = scopeWithout([one]);
    for (const [sequence, { captures, unreadable, attachedTo }] of catalog.files) {
      const hasPage =
        captures.some((row) => !isVisible(scope, { ...row.address, timestamp: row.timestamp })) ||
        (attachedTo !== undefined && !isVisible(scope, attachedTo)) ||
        (unreadable !== undefined && scope.hidings?.[0]?.hides(surt(unreadable), undefined) === true);
      if (!hasPage || sequence > last) continue;
      found += 1;
      expect(sequences).toContain(sequence);
    }
  });
  await fc.assert(property, RUNS);
  expect(found).toBeGreaterThan(50);
});

test("the files with hidden captures are those that a scan finds, and others are ruled out unread", async () => {
  let ruledOut = 0;
  const elsewhere = { url: "https://e.org/", urlkey: "org,e)/", method: undefined };
  const other = { address: elsewhere, timestamp: "20230101000000", digest: "-", type: "response" as const };
  const filler = Array.from({ length: 30 }, () => other);
  const withFewPages = (one: File): File => ({
    ...one,
    collection: 0,
    captures: [...filler, ...one.captures.slice(0, 2)],
  });
  const embargo = { ...keysBeginning(""), ...ALL_TIMES, timeFrom: "20240601000000" };
  const hidden = fc.tuple(fc.array(erased, { minLength: 1, maxLength: 3 }), fc.boolean(), fc.constantFrom(0, 17));
  const property = fc.property(history, hidden, (steps, [pages, hasEmbargo, absent]) => {
    using catalog = catalogAfter(
      steps.map(([one, ...rest]) => [withFewPages(one), ...rest]),
      60,
    );
    const { database } = catalog;
    const others = Array.from({ length: absent }, (_none, at) => ({ address: `https://d.org/${at}` }));
    const ranges = [...(hasEmbargo ? [embargo] : []), ...[...pages, ...others].flatMap((one) => hiddenCaptures(one))];
    const scope = { name: "", cutoff: undefined, hidings: [hidingOf(ranges)] };
    const files = [...catalog.files.values()].filter(({ collection }) => collection === 0);
    const expected = files.filter(
      ({ captures, attachedTo }) =>
        captures.some((row) => !isVisible(scope, { ...row.address, timestamp: row.timestamp })) ||
        (attachedTo !== undefined && !isVisible(scope, attachedTo)),
    );
    const query = { collection: "town", hashes: files.map(({ hash }) => hash), captures: ranges };
    expect(catalogQueries(database).filesWithCaptures(query)).toEqual(expected.map(({ hash }) => hash));
    const rows = database.prepare("SELECT * FROM blobs WHERE collection = 1").all() as unknown as FileRow[];
    ruledOut += rows.length - possibleFiles(database, { collection: "town", ranges }, rows).length;
  });
  await fc.assert(property, RUNS);
  expect(ruledOut).toBeGreaterThan(40);
});

test("the former files that may have a page are those that a pass over their captures finds", async () => {
  const property = fc.property(history, erased, (steps, one) => {
    using catalog = catalogAfter(steps, 30);
    const { database } = catalog;
    const files = [...catalog.files].filter(([, { collection }]) => collection === 0);
    for (const [sequence, { hash }] of files)
      deleteBlob(
        database,
        sequence,
        recordWithdrawal(database, 1, { collection: "town", hash, withdrawnAt: "" }, sequence),
      );
    const [captures, scope] = [erasedCaptures(one), scopeWithout([one])];
    const pathOf = (key: string) => key.split("?")[0];
    const mayBeOfPage = ({ address: { urlkey, method }, timestamp: time }: File["captures"][number]) =>
      !isVisible(scope, { urlkey, timestamp: time }) ||
      (method !== undefined && captures.some(({ keyFrom }) => pathOf(keyFrom) === pathOf(urlkey)));
    const expected = files.filter(
      ([, { captures: all, attachedTo }]) =>
        all.length === 0 || all.some(mayBeOfPage) || (attachedTo && !isVisible(scope, attachedTo)),
    );
    const hashesOf = (some: typeof files) => some.map(([, { hash }]) => hash);
    const found = catalogQueries(database).filesThatMayHave({ collection: "town", hashes: hashesOf(files), captures });
    expect(new Set(found)).toEqual(new Set(hashesOf(expected)));
  });
  await fc.assert(property, RUNS);
});

test("other files are no candidates, except those in the trash, and no address stays when its file goes", async () => {
  const withText = (url: string, collection = 0): File => {
    const text = { url: `urn:text:${url}`, urlkey: surt(`urn:text:${url}`), method: undefined };
    const captures = [{ address: text, timestamp: "20240101000000", digest: "-", type: "response" as const }];
    return { collection, captures, unreadable: undefined, attachedTo: undefined };
  };
  const files = [withText("https://a.org/ann"), withText("https://a.org/bob"), withText("https://a.org/eve", 1)];
  using catalog = catalogAfter(
    files.map((one) => [one, undefined, 5]),
    1,
  );
  const { database, index } = catalog;
  database.exec("UPDATE collections SET name = 'trash.town' WHERE name = 'club'");
  const candidates = (only?: string) => candidateFiles(index, [{ address: "https://a.org/ann" }], only, signal);
  expect([await candidates(), await candidates("town")]).toEqual([
    { sequences: [1, 3], last: 3 },
    { sequences: [1], last: 3 },
  ]);
  deleteBlob(database, 1, 4);
  const left = database.prepare("SELECT page_key FROM page_keys").all();
  expect(left.map((row) => row["page_key"])).toEqual(["org,a)/bob", "org,a)/eve"]);
});
