/** What `POST /federation/search` rejects and never reveals. For who finds which pages, see `access.test.ts`. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { SearchResponseMessage } from "../../../node/src/protocol/search-messages.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const OPEN = { embargoSeconds: 0, exclude: [] };
const COLLECTIONS = [
  { name: "public", access: "Public", ...OPEN },
  { name: "private", access: "Private", ...OPEN },
] as const satisfies NodeConfig["collections"];
const SEARCHABLE_MS = 60_000;

let dir: TempDir;
let archive: Archive;
const config = () => configOf(dir.path, COLLECTIONS);

beforeAll(async () => {
  dir = await tempDir("search-access");
  archive = await startedArchive(config());
  for (const { name } of COLLECTIONS) {
    const page = pageRecord(
      `https://${name}.example.org/`,
      `<html><title>${name}</title><p>common only${name}</p></html>`,
    );
    await storeFile(archive, name, gzipEach([warcinfo(), page]));
  }
  await archive.searchable(AbortSignal.timeout(SEARCHABLE_MS));
}, SEARCHABLE_MS);
afterAll(async () => {
  await archive.stop(AbortSignal.timeout(30_000));
  await dir.remove();
});

async function openApp(clock: { readonly monotonicMs?: () => number } = {}) {
  const offers = { offered: async () => [] };
  const sent = { blob: () => {}, bytes: () => {} };
  return federationApp(archive, config(), { isPrivate: () => false, hasStore: true, offers, sent, ...clock });
}

async function post(body: object) {
  const app = await openApp();
  const answer = await app.inject({ method: "POST", url: "/api/v1/federation/search", payload: body });
  await app.close();
  return answer;
}

test.each([true, false])("a prefix query with word_forms %s reveals no word of a hidden page", async (hasForms) => {
  const found = await post({ query: "only*", word_forms: hasForms, stats: true, features: true, timeout_ms: 10_000 });
  const { stats, results } = found.json<SearchResponseMessage>();
  expect(results).toHaveLength(1);
  expect(stats?.units.flat().map(({ term }) => term)).toEqual(["onlypublic"]);
});

test("the document's two members get ranked results and nothing else", async () => {
  const answer = await post({ query: "common", timeout_ms: 10_000 });
  const found = answer.json<SearchResponseMessage>();
  expect(Object.keys(found).toSorted()).toEqual(["results", "timed_out", "took_ms", "total"]);
  expect(found.results).toMatchObject([
    {
      url: "https://public.example.org/",
      title: "public",
      snippet: expect.stringContaining("<mark>common</mark>") as string,
    },
  ]);
  expect(found.results[0]).not.toHaveProperty("features");
});

test("the caller can fetch the recorded pages of its hits, and no others", async () => {
  const app = await openApp();
  const found = (
    await app.inject({
      method: "POST",
      url: "/api/v1/federation/search",
      payload: { query: "common", timeout_ms: 10_000 },
    })
  ).json<SearchResponseMessage>();
  const { url = "", timestamp = "" } = found.results[0] ?? {};
  const capture = (name: string) =>
    app.inject({ url: `/api/v1/federation/captures/${name}/${timestamp}id_/${url.replace("public", name)}` });
  const shown = await capture("public");
  const hidden = await capture("private");
  expect([shown.statusCode, shown.body]).toEqual([200, expect.stringContaining("common onlypublic") as string]);
  expect(shown.headers).toHaveProperty("memento-datetime");
  expect([hidden.statusCode, hidden.body]).toEqual([401, expect.not.stringContaining("common") as string]);
  await app.close();
});

test.each([
  [508, "loop-detected", { query: "common", hops: 1 }],
  [400, "bad-query", { query: "é".repeat(600) }],
  [400, "bad-query", { query: '""' }],
  [400, "bad-query", { query: "common", size: 101 }],
  [413, "payload-too-large", { query: "common", padding: "x".repeat(4_096) }],
])("%i %s", async (status, code, body) => {
  const answer = await post(body);
  expect([answer.statusCode, answer.json()]).toMatchObject([status, { code }]);
});

test("a caller that exceeds its burst gets a retry time; a trusted peer queries for all its users and has a higher limit", async () => {
  let nowMs = 0;
  const app = await openApp({ monotonicMs: () => nowMs });
  const ask = (headers: object) =>
    app.inject({
      method: "POST",
      url: "/api/v1/federation/search",
      headers: { ...headers },
      payload: { query: "common" },
    });
  const answersTo = async (headers: object, count: number) => {
    const answers = [];
    for (let sent = 0; sent < count; sent += 1) answers.push(await ask(headers));
    return answers;
  };
  const statuses = (answers: readonly { readonly statusCode: number }[]) => answers.map(({ statusCode }) => statusCode);
  const answers = await answersTo(CALLERS.stranger, 21);
  expect(statuses(answers)).toEqual([...Array<number>(20).fill(200), 429]);
  expect(answers.at(-1)?.json()).toMatchObject({ code: "rate-limited", retry_after_ms: 100 });
  expect(statuses(await answersTo(CALLERS.trusted, 101))).toEqual([...Array<number>(100).fill(200), 429]);
  nowMs += 1_000;
  expect(statuses(await answersTo(CALLERS.trusted, 51))).toEqual([...Array<number>(50).fill(200), 429]);
  await app.close();
});
