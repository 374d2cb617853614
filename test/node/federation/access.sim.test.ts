/**
 * Who can see what this archive holds: one table for every kind of collection and caller, in both modes, covering
 * files, change lists, search hits, facets, totals and frequencies.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { SearchRequestMessage, SearchResponseMessage } from "../../../node/src/protocol/search-messages.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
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
  { name: "federation", access: "Federation", ...OPEN },
  { name: "private", access: "Private", ...OPEN },
  { name: "embargoed", access: "Public", embargoSeconds: 3_000_000_000, exclude: [] },
  { name: "excluding", access: "Federation", embargoSeconds: 0, exclude: ["org,example,excluding)/"] },
] as const satisfies NodeConfig["collections"];
type Name = (typeof COLLECTIONS)[number]["name"];
const ALL = COLLECTIONS.map(({ name }) => name);
type Mode = "Public" | "Private";
type CallerName = keyof typeof CALLERS;

interface Sight {
  /** Whole files, and lists of them. */
  readonly copies: readonly Name[];
  /** Pages, when it searches on behalf of one of its members; public searches always get those of `public`. */
  readonly finds: readonly Name[];
  /** Whether a Private node serves it lists and search results. Files of Public collections are served to everyone. */
  readonly isAdmitted: boolean;
}
const SEES: Readonly<Record<CallerName, Sight>> = {
  anonymous: { copies: ["public"], finds: ["public"], isAdmitted: false },
  stranger: { copies: ["public"], finds: ["public"], isAdmitted: false },
  trusted: { copies: ["public", "federation"], finds: ["public", "federation"], isAdmitted: true },
  // The token is valid for the user's search, not for the peer search route.
  token: { copies: ALL, finds: ["public"], isAdmitted: true },
};
const CASES = (["Public", "Private"] as const).flatMap((mode) =>
  (Object.keys(SEES) as CallerName[]).map((caller) => ({ mode, caller })),
);
const SEARCHABLE_MS = 120_000;
const BASE = "/api/v1/federation";

let dir: TempDir;
let archive: Archive;
const config = () => configOf(dir.path, COLLECTIONS);
const pageOf = (name: Name) => `<html><title>${name}</title><p>common only${name}</p></html>`;
const files = new Map<Name, Buffer>(
  ALL.map((name) => [name, gzipEach([warcinfo(), pageRecord(`https://${name}.example.org/`, pageOf(name))])]),
);
const hashOf = (name: Name): string => sha256Of(files.get(name) ?? Buffer.alloc(0));

beforeAll(async () => {
  dir = await tempDir("federation-access");
  archive = await startedArchive(config());
  for (const [name, bytes] of files) await storeFile(archive, name, bytes);
  await archive.searchable(AbortSignal.timeout(SEARCHABLE_MS));
}, SEARCHABLE_MS);
afterAll(async () => {
  await archive.stop(AbortSignal.timeout(30_000));
  await dir.remove();
});

function appIn(mode: Mode) {
  const offers = { offered: async () => [] };
  const sent = { blob: () => {}, bytes: () => {} };
  return federationApp(archive, config(), { isPrivate: () => mode === "Private", hasStore: true, offers, sent });
}
type App = Awaited<ReturnType<typeof appIn>>;

async function expectCopies(app: App, caller: CallerName, isAdmitted: boolean): Promise<void> {
  const get = (path: string) => app.inject({ url: `${BASE}${path}`, headers: CALLERS[caller] });
  const { copies } = SEES[caller];
  const collections = await get("/collections");
  const listed = collections.json<{ collections?: { name: string }[] }>().collections?.map(({ name }) => name);
  expect([collections.statusCode, listed]).toEqual(isAdmitted ? [200, copies] : [401, undefined]);
  for (const name of ALL) {
    const mayCopy = copies.includes(name);
    const blob = await get(`/blob/${hashOf(name)}`);
    expect([name, blob.statusCode]).toEqual([name, mayCopy ? 200 : 404]);
    if (mayCopy) expect(blob.rawPayload).toEqual(files.get(name));
    const changes = await get(`/sync/changes?collection=${name}`);
    expect([name, changes.statusCode]).toEqual([name, isAdmitted ? (mayCopy ? 200 : 404) : 401]);
    expect(changes.body.includes(hashOf(name))).toBe(isAdmitted && mayCopy);
  }
}

async function expectFinds(app: App, caller: CallerName, audience: "public" | "member"): Promise<void> {
  const query = ["common", ...ALL.map((name) => `only${name}`)].join(" ");
  const payload: SearchRequestMessage = { query, timeout_ms: 10_000, features: true, stats: true, audience };
  const answer = await app.inject({ method: "POST", url: `${BASE}/search`, headers: CALLERS[caller], payload });
  const finds = audience === "member" ? SEES[caller].finds : (["public"] as const);
  const hosts = finds.map((name) => `${name}.example.org`).toSorted();
  const { results, total, levels, stats } = answer.json<SearchResponseMessage>();
  expect(results.map(({ host }) => String(host)).toSorted()).toEqual(hosts);
  expect(total).toEqual({ value: finds.length, relation: "eq" });
  const facets = levels?.at(-1)?.facets.host.map(({ value }) => value);
  expect(facets?.toSorted()).toEqual(hosts);
  expect(stats?.docs).toBe(finds.length);
  const frequency = (unit: number) => Math.max(0, ...(stats?.units[unit] ?? []).map(({ df }) => df));
  expect(frequency(0)).toBe(finds.length);
  for (const [at, name] of ALL.entries()) {
    const isFound = (finds as readonly Name[]).includes(name);
    expect([name, frequency(at + 1)]).toEqual([name, isFound ? 1 : 0]);
    // No part of the response contains a word of a hidden page.
    expect(answer.body.includes(`${name}.example.org`)).toBe(isFound);
  }
}

test.each(CASES)("what $caller sees of a node in mode $mode", async ({ mode, caller }) => {
  const app = await appIn(mode);
  const isAdmitted = mode === "Public" || SEES[caller].isAdmitted;
  await expectCopies(app, caller, isAdmitted);
  if (isAdmitted || caller === "token") {
    for (const audience of ["public", "member"] as const) await expectFinds(app, caller, audience);
  } else {
    const payload = { query: "common" };
    const answer = await app.inject({ method: "POST", url: `${BASE}/search`, headers: CALLERS[caller], payload });
    expect([answer.statusCode, answer.json()]).toMatchObject([401, { code: "auth-required" }]);
  }
  await app.close();
});
