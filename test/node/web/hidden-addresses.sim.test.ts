/**
 * Two archives have the same rules and the same visible captures, but only one has the captures that these rules hide.
 * Readers and peers must get the same responses from both.
 *
 * @module-tag system
 * @module-tag gate
 */

import { createHash } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { request } from "undici";
import { afterAll, beforeAll, expect, test } from "vitest";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const DEADLINE_MS = 180_000;
const PEERS = "/api/v1/federation";
const [SHOWN_AT, HIDDEN_AT] = ["2001-02-03T04:05:06Z", "2024-02-03T04:05:06Z"];
const OPEN = { access: "Public", embargoSeconds: 0, exclude: [] } satisfies Partial<CollectionConfig>;
const hiddenPrefixes = (name: string): string[] => [`${name}.example/staff*`, `*.inner.${name}.example`];
const COLLECTIONS: CollectionConfig[] = [
  { ...OPEN, name: "excluded", exclude: hiddenPrefixes("excluded") },
  { ...OPEN, name: "period", visibilityRules: ["exclude *.period.example from=2020"] },
  { ...OPEN, name: "embargoed", embargoSeconds: Math.round((Date.now() - Date.parse("2020-01-01")) / 1_000) },
  { ...OPEN, name: "withdrawn" },
  { ...OPEN, name: "beside" },
  { ...OPEN, name: "private", access: "Private" },
];
/** The collection that has the hidden captures of a site. */
const holderOf = (name: string): string => (name === "beside" ? "private" : name);
const NAMES = COLLECTIONS.slice(0, -1).map(({ name }) => name);

/** No request and no visible page has the word `secret`. */
function recordsOf(name: string): Readonly<Record<"shown" | "hidden" | "later", readonly Buffer[]>> {
  const site = `http://${name}.example`;
  const page = (uri: string, date: string, body: string) => warcRecord({ uri, date, block: httpResponse({ body }) });
  const original = `<title>secret</title><p>garden confidential ${name}`;
  const fields = {
    "WARC-Profile": "http://netpreserve.org/warc/1.1/revisit/identical-payload-digest",
    "WARC-Refers-To-Target-URI": `${site}/staff/secret`,
    "WARC-Refers-To-Date": HIDDEN_AT,
    "WARC-Payload-Digest": `sha1:${toBase32(createHash("sha1").update(original).digest())}`,
  };
  const front = `<title>Front</title><p>garden ${name} <a href="/staff/list">list</a><img src="/staff/list">`;
  const moved = httpResponse({ status: 302, headers: { Location: `${site}/staff/list` }, body: "" });
  return {
    shown: [
      page(`${site}/`, SHOWN_AT, front),
      page(`${site}/zoo`, SHOWN_AT, `<title>Zoo</title><p>garden animals of ${name}`),
      warcRecord({ uri: `${site}/moved`, date: SHOWN_AT, block: moved }),
    ],
    later: [
      warcRecord({ uri: `${site}/again`, date: SHOWN_AT, type: "revisit", fields, block: httpResponse({ body: "" }) }),
    ],
    hidden: [
      page(`${site}/staff/secret`, HIDDEN_AT, original),
      page(`${site}/staff/secret-twin`, HIDDEN_AT, front),
      page(`${site}/staff/list`, HIDDEN_AT, "<title>secret list</title><p>garden garden confidential"),
      page(`http://inner.${name}.example/`, HIDDEN_AT, '<html lang="de"><title>secret</title><p>garden confidential'),
      // Warnings about a file may quote its records.
      warcRecord({
        uri: `${site}/staff/secret-damaged`,
        date: HIDDEN_AT,
        block: httpResponse(),
        fields: { "WARC-Payload-Digest": fields["WARC-Payload-Digest"] },
      }),
    ],
  };
}
const RECORDS = NAMES.map((name) => ({ name, ...recordsOf(name) }));

type Call = string | { readonly url: string; readonly payload: object };
const post = (path: string, payload: object): Call => ({ url: `${PEERS}${path}`, payload });

function callsForAddress(name: string, url: string): readonly Call[] {
  const api = `/api/v1/collections/${name}`;
  return [
    ...["2024", "2024id_", "2024mp_", "*", "timegate", "timemap/link"].map((part) => `/${name}/${part}/${url}`),
    `/web/2024id_/${url}`,
    `/${name}/cdx?url=${url}&output=json`,
    `/cdx/search/cdx?url=${url}&resolveRevisits=true`,
    `/wayback/available?url=${url}`,
    `/search?q=${url}`,
    `/_cite?url=${url}&time=20240203040506&digest=sha256:${"0".repeat(64)}`,
    `/_about?collection=${name}&time=20240203040506&url=${url}`,
    `${api}/missing?url=${url}&timestamp=2024`,
    `${api}/text-changes?url=${url}`,
    `${api}/compare?url=${url}&before=20010203040506&after=20240203040506`,
    `${PEERS}/captures?url=${url}`,
    `${PEERS}/read/captures?url=${url}&near=2024&content=10000`,
    `${PEERS}/captures/${name}/20240203040506id_/${url}`,
  ];
}

function callsForCollection(name: string): readonly Call[] {
  const [api, host] = [`/api/v1/collections/${name}`, `${name}.example`];
  const paging = [
    "",
    "showNumPages=true&pageSize=1",
    "page=0&pageSize=1",
    "limit=3&showResumeKey=true",
    "sort=reverse&limit=2",
  ];
  const lists = [`*.${host}`, `${host}/staff*`].flatMap((url) => paging.map((more) => `cdx?url=${url}&${more}`));
  return [
    ...["", "staff/list", "moved", "again"].flatMap((path) => callsForAddress(name, `http://${host}/${path}`)),
    ...lists.flatMap((list) => [`/${name}/${list}`, `/cdx/search/${list}`]),
    ...["sites", "sites?q=inner", `sites/${host}`, `sites/inner.${host}`, "export"].map((path) => `${api}/${path}`),
    ...["tags"].map((page) => `/${page}?collection=${name}`),
    `/${name}/`,
    `/${name}/*/${host}/*`,
    `/api/v1/search?q=garden&collection=${name}`,
    `/api/v1/search?q=site:inner.${host}`,
    post("/read/index", { collection: name, key_from: "a", key_to: "z", limit: 3 }),
    post("/coverage", { sites: [`example,${name})/`, `example,${name},inner)/`] }),
  ];
}

const SEARCHES = ["/api/v1/search", "/api/v1/search/export", "/search", "/search.csv", "/search.warc.gz"];
const CALLS: readonly Call[] = [
  ...NAMES.flatMap(callsForCollection),
  ...["garden", "confidential", "confidental", "confid*", "tag:personal"].flatMap((query) => [
    ...SEARCHES.map((path) => `${path}?q=${query}`),
    post("/search", { query, timeout_ms: 10_000 }),
  ]),
  "/_collections",
  "/robots.txt",
  `${PEERS}/profile`,
];

/** These describe whole files, so their sizes and totals include hidden captures. */
const CALLS_ABOUT_FILES: readonly Call[] = [
  "/",
  "/wasapi/v1/webdata",
  ...NAMES.flatMap((name) => [
    `/api/v1/collections/${name}/warcs`,
    `/_files?collection=${name}`,
    `/charts?collection=${name}`,
  ]),
  ...RECORDS.filter(({ name }) => name === "excluded" || name === "withdrawn").map(
    ({ name, later }) => `${PEERS}/sync/index?collection=${name}&hash=${sha256Of(gzipEach(later))}`,
  ),
];

type Ask = (call: Call, headers: Readonly<Record<string, string>>) => Promise<string>;
const running = new AsyncDisposableStack();

/** @returns the hashes of the files that differ between the archives, by a common name */
async function fill(archive: Archive, hasHidden: boolean): Promise<ReadonlyMap<string, string>> {
  const { tags, withdrawnPages } = archive.services;
  const hashes = new Map<string, string>();
  for (const { name, shown, hidden, later } of RECORDS) {
    const holder = holderOf(name);
    const file = gzipEach(hasHidden && holder === name ? [...shown, ...hidden] : shown);
    if (hasHidden && holder !== name) await storeFile(archive, holder, gzipEach(hidden));
    if (hasHidden) await tags.set(holder, { url: `http://${name}.example/staff/secret` }, ["personal"], "");
    await storeFile(archive, name, file, `${name}.warc.gz`);
    hashes.set(`FILE-${name}`, sha256Of(file));
    await storeFile(archive, name, gzipEach(later));
  }
  const ofHiddenSite = warcRecord({ uri: "http://secret.inner.excluded.example/", block: httpResponse() });
  if (hasHidden)
    await storeFile(archive, "excluded", gzipEach([ofHiddenSite]), "secret.inner.excluded.example.warc.gz");
  for (const address of hiddenPrefixes("withdrawn")) {
    await withdrawnPages.withdraw("withdrawn", { address, reason: "a complaint", tellReaders: false }, "");
  }
  await archive.searchable(AbortSignal.timeout(DEADLINE_MS));
  return hashes;
}

async function startArchive(hasHidden: boolean): Promise<Ask> {
  const config = configOf(running.use(await tempDir("hidden")).path, COLLECTIONS);
  const archive = await startedArchive(config);
  running.defer(() => archive.stop(AbortSignal.timeout(DEADLINE_MS)));
  const hashes = await fill(archive, hasHidden);
  // Each reading of the clock refills the rate limits.
  let nowMs = 0;
  const app = await federationApp(archive, config, {
    isPrivate: () => false,
    hasStore: true,
    offers: { offered: async () => [] },
    sent: { blob: () => {}, bytes: () => {} },
    monotonicMs: () => (nowMs += 100),
  });
  for (const name of NAMES) {
    const isListed = async () =>
      (await app.inject(`/api/v1/collections/${name}/sites`)).body.includes('"updating":false');
    await waitUntil(`the sites of ${name}`, isListed, { deadlineMs: DEADLINE_MS });
  }
  const origin = await app.listen({ host: "127.0.0.1", port: 0 });
  running.defer(() => app.close());
  return async (call, headers) => {
    const response = await request(`${origin}${typeof call === "string" ? call : call.url}`, {
      ...(typeof call !== "string" && { method: "POST", body: JSON.stringify(call.payload) }),
      headers: { ...headers, host: "archive.example", "asfp-request-id": "same", "content-type": "application/json" },
    });
    const fields = Object.entries(response.headers).filter(([name]) => !INCIDENTAL_HEADER.test(name));
    const bytes = Buffer.from(await response.body.arrayBuffer());
    const text = `${response.statusCode} ${JSON.stringify(fields)}\n${(bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString()}`;
    return [...hashes].reduce((rest, [file, hash]) => rest.replaceAll(hash, file), text).replace(INCIDENTAL, "…");
  };
}

const INCIDENTAL_HEADER = /^(?:date|content-length|etag|x-ratelimit-.*)$/;
/** Durations, times of this run, random tokens, and resume keys, which have the hash of a file. */
const INCIDENTAL =
  /"took(?:Ms|_ms)":[\d.]+|20(?!01|24)\d\d-\d\d-\d\dT[\d:.]+Z|"(?:snapshot|version)":"[\w-]+"|^MjAwMT[\w-]+$/gm;

let withHidden: Ask;
let withoutHidden: Ask;
beforeAll(async () => {
  withHidden = await startArchive(true);
  withoutHidden = await startArchive(false);
}, DEADLINE_MS);
afterAll(() => running.disposeAsync());

/** The parts of a response that the other one does not have in the same place. */
function partsOnlyIn(text: string, other: string): string {
  const [parts = [], others = []] = [text, other].map((one) => one.split(/[,<\n]/));
  return parts
    .filter((part, at) => part !== others[at])
    .join()
    .slice(0, 200);
}

test.for([
  ["a reader", { accept: "text/html" }],
  ["a trusted peer", CALLERS.trusted],
] as const)("%s cannot tell hidden captures from none", { timeout: DEADLINE_MS }, async ([, headers]) => {
  expect(await withHidden("/api/v1/search?q=garden", headers)).toContain("http://excluded.example/zoo");
  const findings: string[] = [];
  for (const call of [...CALLS, ...CALLS_ABOUT_FILES]) {
    const [one, other] = await Promise.all([withHidden(call, headers), withoutHidden(call, headers)]);
    const found = (what: string) => findings.push(`${JSON.stringify(call)}: ${what}`);
    if (/^(?:400|429|5)/.test(one)) found(`not served: ${one.slice(-150)}`);
    if (one.includes("secret")) found(`reveals ${/.{0,60}secret/.exec(one)?.[0]}`);
    else if (one !== other && CALLS.includes(call))
      found(`${partsOnlyIn(one, other)} instead of ${partsOnlyIn(other, one)}`);
  }
  expect(findings).toEqual([]);
});
