/** Several archives, and several members of one archive, on the same OpenSearch. */
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ensureLocalIdentity, localNodeId } from "../../../../node/src/federation/identity/local-identity.ts";
import { dataFiles } from "../../../../node/src/platform/config/data-files.ts";
import { NodeArchive, sampleFile } from "../../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../../testkit/nodes/archive-members.ts";
import { temporaryFullTextArchive } from "../../../testkit/search/full-text-archive.ts";
import { openSearchGate } from "../../../testkit/servers/opensearch-gate.ts";
import { tempDir } from "../../../testkit/temp-dir.ts";
import {
  IS_FULL,
  type OpenSearchUnderTest,
  PATIENTLY,
  searchingNode,
  setOpenSearch,
  throughGate,
} from "./searching-node.ts";

export function sharingCases({ server, newIndex }: OpenSearchUnderTest): void {
  test("archives are isolated by credentials and index name, and never take over the index of another", async () => {
    await using first = await searchingNode();
    await using second = await searchingNode();
    const ofFirst = newIndex().index;
    // One name begins with the other.
    const ofSecond = `${ofFirst}-2`;
    await using gate = await openSearchGate(server().url, { [ofFirst]: "one", [ofSecond]: "two" });
    const apples = sampleFile({ name: "apples", pages: 2 });
    const pears = sampleFile({ name: "pears", pages: 3 });
    const firstConfig = await throughGate(gate, join(first.folder, "credentials"), ofFirst, "one");
    const one = await first.start(firstConfig);
    await one.store(apples);
    await expect.poll(() => one.search(apples.word), PATIENTLY).toEqual([2, "opensearch"]);

    let two = await second.start({ ...firstConfig, embeddedIndex: "Delete" });
    await two.store(pears);
    await expect.poll(second.status, PATIENTLY).toMatchObject({ fault: { reason: "Conflict" } });
    expect((await two.archive.get(`/api/v1/search?q=${apples.word}`)).text).not.toContain("apples.example.org");
    await two.node.stop();

    const credentials = join(second.folder, "credentials");
    two = await second.start(await throughGate(gate, credentials, ofSecond, "wrong"));
    await expect.poll(second.status, PATIENTLY).toMatchObject({ fault: { reason: "Unauthorized" } });
    await throughGate(gate, credentials, ofSecond, "two");
    await expect.poll(() => two.search(pears.word), PATIENTLY).toEqual([3, "opensearch"]);
    expect([await one.search(pears.word), await two.search(apples.word)]).toEqual([
      [0, "opensearch"],
      [0, "opensearch"],
    ]);

    if (!IS_FULL) return;
    // An archive that gets a new identity keeps its index.
    const at = (...names: string[]) => join(first.configFile, "..", ...names);
    await rm(at("keys"), { recursive: true });
    await ensureLocalIdentity({ keys: at("keys"), accessTokenFile: at("access", "token") }, new Date());
    const nodeId = (await localNodeId(at("keys"))) ?? "none";
    const mapping = async () => JSON.stringify(await server().call("GET", `/${ofFirst}.search/_mapping`));
    await expect.poll(mapping, PATIENTLY).toContain(nodeId);
    await expect.poll(first.status, PATIENTLY).toEqual({ phase: "Serving", embeddedIndex: "Current" });
  });

  test("a cluster that requires a copy in each of three zones accepts the index", async () => {
    const awareness = (attributes: string | null, zones: string | null, balance: boolean | null) =>
      server().call("PUT", "/_cluster/settings", {
        transient: {
          cluster: {
            routing: {
              allocation: { awareness: { attributes, balance, "force.shard_indexing_pressure_enabled.values": zones } },
            },
          },
        },
      });
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(async () => void (await awareness(null, null, null)));
    // Every node has this attribute, so it can stand in for the zone.
    await awareness("shard_indexing_pressure_enabled", "true,b,c", true);
    const openSearch = newIndex();
    const archive = cleanUp.use(await temporaryFullTextArchive({ openSearch }));
    await archive.add([{ url: "https://example.org/", timestamp: "20200101000000", digest: "a", text: "<p>apples" }]);
    expect((await archive.ask("apples")).total).toBe(1);
    const settings = await server().call("GET", `/${openSearch.index}.search/_settings`);
    expect(JSON.stringify(settings)).toContain('"auto_expand_replicas":"0-2"');
  });

  test("a search sends one request at a time, and needs four while the index is unchanged", async () => {
    const { index } = newIndex();
    await using folder = await tempDir("credentials");
    await using gate = await openSearchGate(server().url, { [index]: "secret" });
    const openSearch = await throughGate(gate, folder.path, index, "secret");
    await using archive = await temporaryFullTextArchive({ openSearch, readers: 1 });
    const text = "<p>apples pears plums";
    await archive.add([{ url: "https://example.org/", timestamp: "20200101000000", digest: "a", text }]);
    expect((await archive.ask("app* pea* plu*")).total).toBe(1);
    expect(gate.maxSearches).toBe(1);

    const before = gate.passed.length;
    expect((await archive.ask("apples")).hits).toHaveLength(1);
    const searches = gate.passed.slice(before).filter((request) => request.includes(".search/"));
    expect(searches).toHaveLength(4);
    expect(searches).toContain(`${index} POST /${index}.search/_msearch?max_concurrent_searches=1`);
  });

  test("a read replica searches OpenSearch without an index of its own, also while the primary is down", async () => {
    await using members = await archiveMembers(2);
    await setOpenSearch(join(members.keys, "..", "config.json"), { ...newIndex(), embeddedIndex: "Delete" });
    const primary = await members.startNewPrimary();
    const replica = await members.places[1]?.start();
    if (replica === undefined) throw new Error("two members were asked for");
    await using writing = new NodeArchive(primary);
    await using reading = new NodeArchive(replica);
    const file = sampleFile({ name: "shared", pages: 3 });
    await writing.upload(file.bytes);
    await writing.searchable(file.sha256);
    await members.places[0]?.kill();
    await expect.poll(() => reading.search(file.word).catch(String), PATIENTLY).toHaveLength(3);
    expect((await readdir(replica.dataDir)).filter((name) => /fulltext|opensearch/.test(name))).toEqual([]);
  });

  test("a read replica keeps and searches its embedded index until the primary confirms the one in OpenSearch", async () => {
    await using members = await archiveMembers(2);
    const [primary, replica] = members.places;
    if (primary === undefined || replica === undefined) throw new Error("two members were asked for");
    const { index } = newIndex();
    await using gate = await openSearchGate(server().url, { [index]: "secret" });
    const config = await throughGate(gate, join(members.keys, "..", "credentials"), index, "secret");
    const isServing = () => replica.metric('archivestream_opensearch_phase{phase="Serving"}');
    const hasEmbeddedIndex = () => existsSync(dataFiles(replica.dataDir).fullText);
    await setOpenSearch(members.configFile, config);
    await Promise.all([primary.start(), replica.start()]);
    await expect.poll(isServing, PATIENTLY).toBe(1);

    // A rollback leaves the index in OpenSearch, and it gets no more files.
    await Promise.all([primary.kill(), replica.kill()]);
    await setOpenSearch(members.configFile, undefined);
    await using writing = new NodeArchive(await members.startNewPrimary());
    const file = sampleFile({ name: "later", pages: 3 });
    await writing.upload(file.bytes);

    // In a rolling update, replicas get the new configuration before the primary.
    await setOpenSearch(members.configFile, { ...config, embeddedIndex: "Delete" });
    const before = gate.passed.length;
    await using reading = new NodeArchive(await replica.start());
    const probes = () => gate.passed.slice(before).filter((request) => request.endsWith("/_mapping")).length;
    await expect.poll(probes, PATIENTLY).toBeGreaterThan(2);
    expect([await isServing(), hasEmbeddedIndex()]).toEqual([0, true]);
    await expect.poll(() => reading.search(file.word), PATIENTLY).toHaveLength(3);

    await primary.kill();
    await primary.start();
    await expect.poll(hasEmbeddedIndex, PATIENTLY).toBe(false);
    expect(await reading.search(file.word)).toHaveLength(3);

    // The primary removes its mark when the index stops being current.
    await server().call("PUT", `/${index}.search/_settings`, { "index.blocks.write": true });
    await expect.poll(isServing, PATIENTLY).toBe(0);
  });
}
