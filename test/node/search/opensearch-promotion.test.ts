/**
 * Promotions in archives whose full text is in a real OpenSearch. OpenSearch itself tells whether an index was kept, and
 * the access times of the stored files whether they were read again.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, open, readFile, rename, stat, utimes, writeFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { OpenSearchConfig } from "../../../node/src/contract/config/opensearch.ts";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { backlogAfter } from "../../../node/src/search/index/backlog-state.ts";
import type { ExportOptions } from "../../../node/src/search/index/indexer.ts";
import { readIdentity, sealLedger } from "../../../node/src/search/index/sealed-ledger.ts";
import { OpenSearchEngine, type OpenSearchParts } from "../../../node/src/search/opensearch/engine.ts";
import { forgetPrimary, rememberPrimary } from "../../../node/src/search/opensearch/handover/former-primary.ts";
import { takeOverIndex } from "../../../node/src/search/opensearch/handover/take-over.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { hasOpenSearch, type OpenSearchServer, startOpenSearch } from "../../testkit/servers/opensearch-server.ts";

const SOON = { timeout: 180_000, interval: 250 };
const LONG = { timeout: 15 * 60_000 };
const CONTINUED = "continuing the index in OpenSearch";
const file = (name: string): SampleFile => sampleFile({ name, pages: 3 });
const [early, old, doomed, waiting, added] = ["early", "old", "doomed", "waiting", "added"].map(file) as [
  SampleFile,
  SampleFile,
  SampleFile,
  SampleFile,
  SampleFile,
];
let server: OpenSearchServer;

const newIndex = (embeddedIndex: "Keep" | "Delete"): OpenSearchConfig => ({
  endpoints: [server.url],
  index: `test-${randomBytes(6).toString("hex")}`,
  embeddedIndex,
});

const indexesOf = ({ index }: OpenSearchConfig) =>
  server.call<{ index: string; uuid: string }[]>("GET", `/_cat/indices/${index}.*?h=index,uuid&format=json`);

/** Waits until the searched index has the pages of these files, and no others. */
async function expectStored({ index }: OpenSearchConfig, files: readonly SampleFile[]): Promise<void> {
  type Found = { hits: { hits: { _source: { url: string } }[] } };
  const urls = async () =>
    (await server.call<Found>("GET", `/${index}.search/_search?size=100&_source=url`)).hits.hits
      .map(({ _source }) => _source.url)
      .toSorted();
  await expect.poll(urls, SOON).toEqual(files.flatMap((one) => one.urls).toSorted());
}

/** @returns tells whether the file has been read since this call */
async function watchReads({ dataDir }: SyncNode, { sha256 }: SampleFile): Promise<() => Promise<boolean>> {
  const path = blobPath(dataFiles(dataDir).blobs, sha256);
  await utimes(path, 0, (await stat(path)).mtime);
  return async () => (await stat(path)).atimeMs > 0;
}

interface SearchResponse {
  readonly hits?: readonly { readonly url: string; readonly snippet: unknown }[];
  readonly totalIsLowerBound?: boolean;
  /** Of a problem. */
  readonly detail?: string;
  readonly coverage?: { readonly local: { readonly status: string; readonly took_ms: number } };
}

/** Searches locally, because a replica without a primary reaches no peers. Repeats a search that runs out of time. */
async function resultOf(at: NodeArchive, sample: SampleFile): Promise<object> {
  const { status, json } = await at.get(`/api/v1/search?q=${sample.word}&scope=local&collapse=none`);
  const { hits, totalIsLowerBound, coverage, detail } = json as SearchResponse;
  const isLate = coverage !== undefined && coverage.local.status !== "ok" && coverage.local.took_ms > 1_000;
  if (isLate || status === 504 || detail?.includes("(Overloaded)") === true) return resultOf(at, sample);
  return { status, detail, totalIsLowerBound, hits: hits?.map(({ url, snippet }) => ({ url, snippet })) };
}

const logs = (place: SyncNode, text: string) => expect.poll(() => place.node.log(), SOON).toContain(text);
const copies = (at: NodeArchive, { sha256 }: SampleFile) => expect.poll(() => at.state(sha256), SOON).toBeDefined();

/** Two members without the operator, of which the first is the primary and has indexed a file. */
async function plainArchive(openSearch: OpenSearchConfig) {
  const cleanUp = new AsyncDisposableStack();
  const members = cleanUp.use(await archiveMembers(2, { openSearch }));
  const [zero, one] = members.places as [SyncNode, SyncNode];
  const start = async (place: SyncNode) => cleanUp.use(new NodeArchive(await place.start()));
  const atZero = cleanUp.use(new NodeArchive(await members.startNewPrimary()));
  await atZero.upload(old.bytes);
  const atOne = await start(one);
  await expectStored(openSearch, [old]);
  return {
    ...{ zero, one, atZero, atOne, start },
    /** As the manual describes it. Both members are stopped afterwards. */
    swapRoles: async (): Promise<void> => {
      await Promise.all([zero.end(), one.end()]);
      const config = JSON.parse(await readFile(members.configFile, "utf8")) as NodeConfig;
      const { url, replicas = [], term = 0 } = config.primary ?? { url: "" };
      const primary = { name: `library-${(term + 1) % 2}`, url: replicas[0], replicas: [url], term: term + 1 };
      await writeFile(members.configFile, JSON.stringify({ ...config, primary }));
    },
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

const nothing = async (): Promise<void> => {};

/** Stops a primary that serves, and returns what a handover in its folder needs. No other member responds. */
async function stoppedForHandover(place: SyncNode, config: OpenSearchConfig) {
  const mapping = async () => JSON.stringify(await server.call("GET", `/${config.index}.search/_mapping`));
  await expect.poll(mapping, SOON).toContain('"confirmed"');
  const [dataDir, owner] = [place.dataDir, place.node.nodeId];
  await place.end();
  const { openSearch, catalog } = dataFiles(dataDir);
  const { epoch } = sealLedger({ file: openSearch, catalog });
  const former = { url: "gone", isMember: false, request: () => expect.unreachable(), [Symbol.asyncDispose]: nothing };
  const observers = { onOffer: () => {}, onWaiting: () => {}, onFault: () => {} };
  return {
    dataDir,
    config,
    owner,
    epoch,
    former,
    captures: 3,
    checkRoom: nothing,
    whenWritable: nothing,
    ...observers,
  };
}

describe.skipIf(!(await hasOpenSearch(2)))("promotions with OpenSearch", () => {
  beforeAll(async () => {
    server = await startOpenSearch(2, { isShortLived: true });
  }, 300_000);
  afterAll(() => server?.[Symbol.asyncDispose]());

  test("a switchover continues the index with its backlog, and so does the promotion back", LONG, async () => {
    const openSearch = newIndex("Delete");
    await using archive = await operatedArchive(2, { openSearch });
    const [zero, one] = archive.members as [OperatedMember, OperatedMember];
    const promote = async (from: OperatedMember, to: OperatedMember, term: number, meanwhile = async () => {}) => {
      const assign = ({ name, url }: OperatedMember, more: object) =>
        archive.publish({ primary: { term, state: "Active", name, url, isSwitchover: true, ...more } });
      await assign(from, { term: term - 1, state: "Released" });
      await from.until("to step down", ({ member, phase }) => member === "replica" && phase === "Serving");
      await meanwhile();
      await assign(to, { state: "Starting", isLossless: true });
      await to.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
      await assign(to, {});
    };
    const serves = (primary: OperatedMember) =>
      primary.until("to serve", (status) => status.openSearch?.phase === "Serving" && !status.openSearch.fault);
    const block = (write: boolean) => server.call("PUT", `/${openSearch.index}.*/_settings`, { "blocks.write": write });

    // The replica never gets the first file, so the two catalogs number the others differently.
    let atZero = await zero.start();
    for (const { bytes } of [early, old, doomed]) await atZero.upload(bytes);
    await atZero.withdraw(early.sha256);
    await expectStored(openSearch, [old, doomed]);
    const atOne = await one.start();
    await serves(zero);
    await expect.poll(() => resultOf(atZero, old), SOON).toMatchObject({ hits: { length: 3 } });
    const [indexes, before] = [await indexesOf(openSearch), await resultOf(atZero, old)];
    expect(before).toMatchObject({ status: 200, totalIsLowerBound: false, hits: { length: 3 } });
    expect((await atOne.get(MEMBER_PATHS.ledger)).status).toBe(401);

    await block(true);
    await atZero.withdraw(doomed.sha256);
    await atZero.upload(waiting.bytes);
    await copies(atOne, waiting);
    const wasReadAtOne = await watchReads(one.place, old);
    let leaving: Promise<void> | undefined;
    await promote(zero, one, 1, async () => {
      leaving = zero.place.end();
      await block(false);
      expect(await resultOf(atOne, doomed)).toMatchObject({ hits: [] });
    });
    await leaving;
    atZero = await zero.start();
    await serves(one);
    await expect.poll(() => existsSync(dataFiles(zero.place.dataDir).openSearch), SOON).toBe(false);
    await expectStored(openSearch, [old, waiting]);
    await atOne.searchable(waiting.sha256);
    await expect.poll(() => resultOf(atOne, old), SOON).toEqual(before);
    expect([await indexesOf(openSearch), await wasReadAtOne()]).toEqual([indexes, false]);

    await atOne.upload(added.bytes);
    await atOne.withdraw(waiting.sha256);
    await expectStored(openSearch, [old, added]);
    const throughOldAlias = { method: "POST", headers: { "content-type": "application/json" }, body: "{}" };
    const late = await fetch(`${server.url}/${indexes[0]?.index}.write/_doc?require_alias=true`, throughOldAlias);
    expect(late.status).toBe(404);

    await copies(atZero, added);
    // The replica has just restarted, and may still lack the withdrawal.
    await expect.poll(() => resultOf(atZero, old), SOON).toEqual(before);
    const wasReadAtZero = await watchReads(zero.place, old);
    const seen = new Set<string>();
    const searching = new AbortController();
    const searches = (async () => {
      while (!searching.signal.aborted)
        for (const at of [atZero, atOne]) {
          // Without this mark, replicas report partial results.
          const mapping = await server.call("GET", `/${openSearch.index}.search/_mapping`);
          if (!JSON.stringify(mapping).includes('"confirmed"')) seen.add("unmarked");
          // A connection ends when its member changes its role.
          const result = await resultOf(at, old).catch(() => before);
          seen.add(JSON.stringify(result));
          await new Promise((resolve) => setTimeout(resolve, 100));
        }
    })();
    await promote(one, zero, 2)
      .then(() => serves(zero))
      .finally(() => searching.abort());
    await searches;
    expect([...seen]).toEqual([JSON.stringify(before)]);
    expect([await indexesOf(openSearch), await wasReadAtZero()]).toEqual([indexes, false]);
    await atZero.withdraw(old.sha256);
    await atZero.upload(early.bytes, "default", "?again=true");
    await expectStored(openSearch, [added, early]);
    await expect.poll(() => existsSync(dataFiles(one.place.dataDir).openSearch), SOON).toBe(false);
  });

  test(
    "without the operator, the new primary accepts changes while it waits for the ledger, also after a crash",
    LONG,
    async () => {
      const openSearch = newIndex("Keep");
      await using archive = await plainArchive(openSearch);
      const { zero, one, start } = archive;
      const indexes = await indexesOf(openSearch);
      await archive.atZero.upload(doomed.bytes);
      await copies(archive.atOne, doomed);
      await expectStored(openSearch, [old, doomed]);
      await archive.swapRoles();
      const atOne = await start(one);
      await atOne.upload(added.bytes);
      await atOne.withdraw(doomed.sha256);
      await atOne.searchable(added.sha256);
      expect([await resultOf(atOne, old), await resultOf(atOne, doomed)]).toMatchObject([
        { hits: { length: 3 } },
        { hits: [] },
      ]);
      await one.kill();
      await start(one);
      await start(zero);
      await logs(one, CONTINUED);
      await expectStored(openSearch, [old, added]);
      expect(await indexesOf(openSearch)).toEqual(indexes);
    },
  );

  test("a stale ledger and a damaged one are refused, and a new index is filled", LONG, async () => {
    const openSearch = newIndex("Delete");
    await using archive = await plainArchive(openSearch);
    const { zero, one, start } = archive;
    const ledgerOf = ({ dataDir }: SyncNode): string => dataFiles(dataDir).openSearch;
    const expectRebuild = async (primary: SyncNode, replica: SyncNode, reason: string) => {
      const [former] = await indexesOf(openSearch);
      const wasRead = await watchReads(primary, old);
      await start(primary);
      await start(replica);
      await logs(primary, reason);
      const isReplaced = async () => (await indexesOf(openSearch)).map(({ uuid }) => uuid !== former?.uuid);
      await expect.poll(isReplaced, SOON).toEqual([true]);
      await expectStored(openSearch, [old, added]);
      expect(await wasRead()).toBe(true);
    };
    await zero.end();
    await copyFile(ledgerOf(zero), `${zero.dataDir}.stale`);
    await (await start(zero)).upload(added.bytes);
    await copies(archive.atOne, added);
    await expectStored(openSearch, [old, added]);
    await archive.swapRoles();
    await copyFile(`${zero.dataDir}.stale`, ledgerOf(zero));
    await expectRebuild(one, zero, "differs from the former primary's ledger");

    await archive.swapRoles();
    {
      await using ledger = await open(ledgerOf(one), "r+");
      const pages = await ledger.readFile();
      const pageOfUrls = Math.floor(pages.indexOf(old.urls[0] ?? "") / 4_096) * 4_096;
      await ledger.write(Buffer.alloc(4_096), 0, 4_096, pageOfUrls);
    }
    await expectRebuild(zero, one, "it is damaged");
  });

  test("a running replica deletes a ledger that nobody released, once its index is replaced", LONG, async () => {
    await using archive = await plainArchive(newIndex("Keep"));
    const { zero, one, start } = archive;
    const hasLedger = () => existsSync(dataFiles(zero.dataDir).openSearch);
    await archive.swapRoles();
    // As after a failover, the new primary does not ask for the ledger.
    await forgetPrimary(one.dataDir);
    const limitShards = (limit: number | null) =>
      server.call("PUT", "/_cluster/settings", { transient: { "cluster.max_shards_per_node": limit } });
    await limitShards(1);
    try {
      await start(one);
      const atZero = await start(zero);
      await expect.poll(() => resultOf(atZero, old), SOON).toMatchObject({ hits: { length: 3 } });
      expect(hasLedger()).toBe(true);
    } finally {
      await limitShards(null);
    }
    await expect.poll(hasLedger, SOON).toBe(false);
  });

  test("an interrupted translation is repeated, also between catalogs of one epoch", LONG, async () => {
    const openSearch = newIndex("Keep");
    await using archive = await plainArchive(openSearch);
    const parts = await stoppedForHandover(archive.zero, openSearch);
    const { openSearch: own, ledgerHandover } = dataFiles(parts.dataDir);
    const [sent, received] = [`${parts.dataDir}.sent`, `${ledgerHandover}/received.db`];
    const before = readIdentity(own);
    await rememberPrimary(parts.dataDir, parts.former.url);
    await rename(own, sent);
    await copyFile(sent, received);
    const crash = new AbortController();
    let hasAsked = false;
    const whenWritable = async (): Promise<void> => {
      hasAsked = true;
    };
    // The comparison with the index is the last step before the translation.
    const onFault = (): void => void (hasAsked && crash.abort());
    await expect(takeOverIndex({ ...parts, whenWritable, onFault }, crash.signal)).rejects.toThrow();
    expect(existsSync(received)).toBe(false);

    await copyFile(sent, received);
    expect(await takeOverIndex(parts, new AbortController().signal)).toEqual({ servingGeneration: before.generation });
    expect(readIdentity(own).writer).not.toBe(before.writer);
  });

  test("only the first thread after a handover takes the index as verified", LONG, async () => {
    const config = newIndex("Delete");
    await using archive = await plainArchive(config);
    const parts = await stoppedForHandover(archive.zero, config);
    const files = dataFiles(parts.dataDir);
    const started: unknown[] = [];
    let startThread = nothing;
    const openExporter = (options: ExportOptions) => {
      startThread = async () => void started.push(options.servingGeneration);
      return { start: startThread, stop: nothing, withdrew: nothing, backlog: () => backlogAfter(0) };
    };
    const reads: Record<string, object> = { changes: { epoch: parts.epoch, lastSequence: 1 }, count: { captures: 3 } };
    const openSearch = new OpenSearchEngine({
      ...{ config, openExporter, owner: () => parts.owner, noteFault: nothing, noteCopying: nothing },
      catalog: { read: async (name: string) => reads[name] ?? [] },
      embedded: { file: files.fullText },
      remote: { close: nothing },
      logger: { info: nothing, warn: nothing, error: nothing },
      handover: { ...parts, connect: () => parts.former },
    } as unknown as OpenSearchParts);
    await using _running = { [Symbol.asyncDispose]: () => openSearch.engine.stop() };
    await openSearch.engine.start(new AbortController().signal);
    await expect.poll(() => openSearch.isAwaitingLedger, SOON).toBe(false);
    await startThread();
    expect(started).toEqual([readIdentity(files.openSearch).generation, undefined]);
  });
});
