/** Demotion of peers that overstate their pages. Pages are fetched and scored as in a node. */

import { join } from "node:path";
import { Registry } from "prom-client";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  leafPeer,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import { NOTHING_INDEXED } from "../../../../test/testkit/search/idle-thread.ts";
import { type IndexInProcess, openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { statuses } from "../../../../test/testkit/search/one-page-archives.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { surt } from "../../archive/captures/surt.ts";
import { SYSTEM_CLOCK } from "../../platform/lifecycle/deadline.ts";
import type { SearchResponseMessage } from "../../protocol/search-messages.ts";
import { WORD_FORMS_FEATURE } from "../../protocol/word-forms.ts";
import { toEntry } from "../../search/index/index-batch.ts";
import { FETCH_MS } from "./spot-checks.ts";

const PAGES = {
  "https://harbour.example/boats/":
    "<title>Boats of the harbour</title><h1>Boats</h1><p>All boats of the old harbour, and who built them.",
  "https://garden.example/": '<meta name="title" content="A garden"><p>Roses, and a pond with a small boat on it.',
} as const;
const SIGNAL = new AbortController().signal;
const HOUR_MS = 3_600_000;
const CHECKED_MS = 60_000;

let dir: TempDir;
let peer: IndexInProcess;
let own: IndexInProcess;
beforeAll(async () => {
  dir = await tempDir("spot-checks");
  [peer, own] = [openIndexInProcess(join(dir.path, "peer.db")), openIndexInProcess(join(dir.path, "own.db"))];
  for (const [url, html] of Object.entries(PAGES)) {
    const capture = {
      url,
      urlkey: surt(url),
      timestamp: "20240101000000",
      mime: "text/html",
      digest: url,
      revisit: false,
    };
    const payload = async () => ({ contentType: "text/html", body: Buffer.from(html) });
    const blob = { sequence: 1, hash: "", collection: "web" };
    const entry = await toEntry({ ...capture, payload }, blob, NOTHING_INDEXED);
    if (entry !== undefined) peer.add([entry]);
  }
});
afterAll(async () => {
  peer[Symbol.dispose]();
  own[Symbol.dispose]();
  await dir[Symbol.asyncDispose]();
});

/** Serves a capture as a peer does. */
async function shown(_nodeId: string, path: string) {
  const page = Object.entries(PAGES).find(([url]) => path === `/captures/web/20240101000000id_/${url}`);
  const headers = { "content-type": "text/html", "memento-datetime": "Mon, 01 Jan 2024 00:00:00 GMT" };
  return page && { headers, body: Buffer.from(page[1]) };
}

/** The same responses with changed hits. */
const saying =
  (change: (result: SearchResponseMessage["results"][number]) => object): PeerHandler =>
  async (message, signal) => {
    const response = await leafPeer(peer.leaf)(message, signal);
    const body = response.body as SearchResponseMessage;
    return {
      ...response,
      body: { ...body, results: body.results.map((result) => ({ ...result, ...change(result) })) },
    };
  };

/** Searches, and returns the result of the spot check that follows and which peer the next query went to. */
async function checked(
  responses: PeerHandler,
  captures: NonNullable<FederationOptions["captures"]> = shown,
  { isTrusted = true, fetchMs = FETCH_MS, q = "boat harbour", features = [WORD_FORMS_FEATURE], status = "ok" } = {},
) {
  let passedMs = 0;
  const clock = {
    monotonicMs: () => SYSTEM_CLOCK.monotonicMs() + passedMs,
    after: (delayMs: number, callback: () => void) =>
      SYSTEM_CLOCK.after(delayMs === FETCH_MS ? fetchMs : delayMs, callback),
  };
  const registry = new Registry();
  const federation = federationOf(own, {
    peers: { a: responses, b: leafPeer(own.leaf) },
    known: { a: { isTrusted, features }, b: { isTrusted, weight: 80 } },
    captures,
    clock,
    registry,
    maxPeers: 1,
    random: () => 0.99,
  });
  const ask = async () => statuses(await federation.search(federatedRequest(q), SIGNAL));
  expect(await ask()).toEqual({ a: status, b: "not_selected" });
  const results = registry.getSingleMetric("archivestream_search_checked_hits_total");
  const counted = async () => (await results?.get())?.values.find(({ value }) => value > 0)?.labels["result"];
  const result = await waitUntil("a check", counted, { deadlineMs: CHECKED_MS });
  const next = await ask();
  passedMs = 25 * HOUR_MS;
  return { result, next, aDayLater: await ask() };
}

const FIRST = { a: "ok", b: "not_selected" };
const SECOND = { a: "not_selected", b: "ok" };

test("an honest peer is queried as before", async () => {
  expect(await checked(leafPeer(peer.leaf))).toEqual({ result: "true", next: FIRST, aDayLater: FIRST });
});

test("after an inflated score other peers are preferred for a day", async () => {
  const inflated = saying(({ features }) => ({
    features: { ...features, impacts: features?.impacts.map(() => 255) },
  }));
  expect(await checked(inflated)).toEqual({ result: "false", next: SECOND, aDayLater: FIRST });
});

/** Matches by stems, as during an upgrade. */
const byStems: PeerHandler = (message, signal) => leafPeer(peer.leaf)({ ...message, word_forms: false }, signal);
/** The page has the word only in its plural. */
const OTHER_FORM = '"boat" harbour -roses';

test.each([
  ["a released peer", { q: OTHER_FORM, features: [] }],
  ["a peer during its upgrade", { q: OTHER_FORM }],
  ["a peer during its upgrade, without quotes", { q: "boat -roses" }],
])("the hit of %s holds if it holds by stems", { tags: "system" }, async (_name, options) => {
  // It excludes other forms of the word too.
  const status = "partial";
  const next = { ...FIRST, a: status };
  expect(await checked(byStems, shown, { ...options, status })).toMatchObject({ result: "true", next });
});

test("the hit of a released peer holds by the stem of a language that only its other pages have", async () => {
  const withGerman: PeerHandler = async (message, signal) => {
    const body = (await byStems({ ...message, languages: ["de"] }, signal)).body as SearchResponseMessage;
    return { status: 200, body: { ...body, stats: { ...body.stats, languages: ["de", "en"] } } };
  };
  expect(await checked(withGerman, shown, { q: "ponder", features: [] })).toMatchObject({ result: "true" });
});

test("another form is a false claim of a peer that says that it matched as written", async () => {
  const claiming: PeerHandler = async (message, signal) => {
    const { body } = await byStems(message, signal);
    return { status: 200, body: { ...(body as object), as_written: true } };
  };
  expect(await checked(claiming, shown, { q: OTHER_FORM })).toMatchObject({ result: "false", next: SECOND });
});

test("a shown title that the page does not have is a false claim", async () => {
  expect(await checked(saying(() => ({ shown_title: "Cheap loans" })))).toMatchObject({ result: "false" });
});

test("an untrusted peer that never sends the page is demoted", async () => {
  const never = (_nodeId: string, _path: string, signal: AbortSignal) =>
    new Promise<undefined>((_resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  const untrustedPeer = { isTrusted: false, fetchMs: 100 };
  expect(await checked(leafPeer(peer.leaf), never, untrustedPeer)).toMatchObject({ result: "withheld", next: SECOND });
});

test("a peer that does not serve the page is demoted only if it is untrusted", async () => {
  const honest = leafPeer(peer.leaf);
  const nothing = async () => undefined;
  expect(await checked(honest, nothing, { isTrusted: false })).toMatchObject({ result: "withheld", next: SECOND });
  expect(await checked(honest, nothing, { isTrusted: true })).toMatchObject({ result: "withheld", next: FIRST });
});

/** Without the page that has only one of the words. */
const firstHit: PeerHandler = async (message, signal) => {
  const response = await leafPeer(peer.leaf)(message, signal);
  const body = response.body as SearchResponseMessage;
  return { ...response, body: { ...body, results: body.results.slice(0, 1) } };
};

/** Serves this page instead, and a rendered text of the same time. */
const serving = (html: string, rendered?: string) => async (nodeId: string, path: string) => {
  const body = path.includes("id_/urn:text:") ? rendered : html;
  const page = await shown(nodeId, path.replace("urn:text:", ""));
  return page === undefined || body === undefined ? undefined : { ...page, body: Buffer.from(body) };
};

test("a hit in a rendered text with the time of its page is true", async () => {
  const captures = serving("<title>Loading</title>", PAGES["https://harbour.example/boats/"]);
  expect(await checked(firstHit, captures)).toMatchObject({ result: "true", next: FIRST });
});

test("a peer is not demoted for a word that its version reads otherwise", async () => {
  const captures = serving("<title>Boats</title><p>All boats of the har<sup>bour</sup>.");
  expect(await checked(firstHit, captures)).toMatchObject({ result: "failed", next: FIRST });
});
