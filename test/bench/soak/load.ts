/** The steady load on one archive: uploads of new pages, and federated searches. */
import { setTimeout as pause } from "node:timers/promises";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { type NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { htmlOf, makePage, randomNumbers, usualWords } from "../synthetic-pages.ts";

const PAGES_PER_FILE = 50;
const UPLOAD_EVERY_MS = 10_000;
const SEARCH_EVERY_MS = 2_000;
/** That of no archive. */
const PRELOAD_SEED = 0;

export interface Counts {
  uploads: number;
  /** Those with hits, and with a response of each selected peer. */
  searches: number;
  failures: number;
}

export interface LoadOptions {
  /** Gives each archive its own pages and queries. */
  readonly seed: number;
  /** Multiplies the number of requests. */
  readonly rate: number;
  readonly counts: Counts;
}

export async function runLoad(archive: NodeArchive, options: LoadOptions, signal: AbortSignal): Promise<void> {
  const { seed, rate, counts } = options;
  const random = randomNumbers(seed);
  const files = generatedFiles(seed);
  const upload = async () => {
    expectStatus(201, await archive.upload(files.next().value));
    counts.uploads += 1;
  };
  const search = async () => {
    const response = await archive.get(`/api/v1/search?q=${encodeURIComponent(usualWords(random, 2))}`);
    expectStatus(200, response);
    const { hits, coverage } = response.json as FederatedResponse;
    if (hits.length > 0 && coverage.peers.failed === 0) counts.searches += 1;
  };
  const failed = (error: unknown) => {
    counts.failures += 1;
    console.error(String(error));
  };
  await Promise.all([
    repeat(UPLOAD_EVERY_MS / rate, () => upload().catch(failed), signal),
    repeat(SEARCH_EVERY_MS / rate, () => search().catch(failed), signal),
  ]);
}

/** Uploads the same files to all archives without a pause, and waits until they are searchable. */
export async function preload(archives: readonly NodeArchive[], count: number): Promise<void> {
  const hashes: string[] = [];
  const files = generatedFiles(PRELOAD_SEED);
  for (let uploaded = 0; uploaded < count; uploaded += 1) {
    const file = files.next().value;
    for (const response of await Promise.all(archives.map((archive) => archive.upload(file))))
      expectStatus(201, response);
    hashes.push(sha256Of(file));
  }
  for (const archive of archives) for (const hash of hashes) await archive.searchable(hash);
}

function* generatedFiles(seed: number): Generator<Buffer, never> {
  for (let nextPage = seed * 100_000_000; ;) {
    const records = Array.from({ length: PAGES_PER_FILE }, () => makePage(nextPage++)).map((page) =>
      warcRecord({ uri: page.url, block: httpResponse({ body: htmlOf(page) }) }),
    );
    yield gzipEach([warcinfo(), ...records]);
  }
}

/** Keeps to a timetable: after a delay, the missed turns follow at once. */
export async function repeat(everyMs: number, work: () => Promise<void>, signal: AbortSignal): Promise<void> {
  for (let dueMs = performance.now() + everyMs; !signal.aborted; dueMs += everyMs) {
    await work();
    await pause(Math.max(0, dueMs - performance.now()), undefined, { signal }).catch(() => {});
  }
}

function expectStatus(expected: number, { status, text }: { readonly status: number; readonly text: string }): void {
  if (status !== expected) throw new Error(`status ${status} instead of ${expected}: ${text.slice(0, 200)}`);
}
