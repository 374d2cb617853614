/** A real OpenSearch that is read-only, overloaded or red. Nothing that the node has acknowledged may be lost. */
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ErasureStatus } from "../../../../node/src/model/takedowns/page-erasure.ts";
import { exportedPackage } from "../../../testkit/clients/exported-package.ts";
import { runNodeCommand } from "../../../testkit/clients/node-command.ts";
import { sampleFile, sha256Of } from "../../../testkit/clients/uploads.ts";
import { freePort } from "../../../testkit/free-port.ts";
import { httpResponse, warcRecord } from "../../../testkit/samples/warc-builder.ts";
import { temporaryFullTextArchive } from "../../../testkit/search/full-text-archive.ts";
import { openSearchGate } from "../../../testkit/servers/opensearch-gate.ts";
import { filesWithWord } from "../../../testkit/volumes/word-scan.ts";
import { indexesOf, type OpenSearchUnderTest, PATIENTLY, searchingNode, throughGate } from "./searching-node.ts";

export function failureCases({ server, newIndex }: OpenSearchUnderTest): void {
  const setOverloaded = (isOverloaded: boolean) =>
    server().call("PUT", "/_cluster/settings", {
      transient: { "network.breaker.inflight_requests.limit": isOverloaded ? "1b" : null },
    });
  /** The shard is taken from its node, and no recovery of it may start. */
  const setRed = async (index: string, isRed: boolean) => {
    const transient = { "cluster.routing.allocation.node_initial_primaries_recoveries": isRed ? 0 : null };
    await server().call("PUT", "/_cluster/settings", { transient });
    const commands = isRed ? [{ cancel: { index, shard: 0, node: "test", allow_primary: true } }] : [];
    await server().call("POST", "/_cluster/reroute?metric=none", { commands });
  };

  test("without an embedded index: uploads are accepted during each failure, and searchable afterwards", async () => {
    await using place = await searchingNode();
    const config = newIndex();
    // The first endpoint is down all the time.
    const endpoints = [`http://127.0.0.1:${await freePort()}`, ...config.endpoints];
    const { store, search, archive, metric } = await place.start({ ...config, endpoints, embeddedIndex: "Delete" });
    const kept = sampleFile({ name: "kept", pages: 3 });
    const withdrawn = sampleFile({ name: "withdrawn", pages: 2 });
    for (const file of [kept, withdrawn]) await store(file);
    await expect.poll(() => search(withdrawn.word).catch(String), PATIENTLY).toEqual([2, "opensearch"]);
    expect(place.hasEmbeddedIndex()).toBe(false);
    const [index = ""] = await indexesOf(server(), config);
    const setReadOnly = (isReadOnly: boolean) =>
      server().call("PUT", `/${index}/_settings`, { "index.blocks.write": isReadOnly || null });

    const during = async (reason: string, set: (isOn: boolean) => Promise<unknown>, check: () => Promise<void>) => {
      const file = sampleFile({ name: reason.toLowerCase(), pages: 4 });
      await set(true);
      try {
        await store(file);
        await expect.poll(place.status, PATIENTLY).toMatchObject({ fault: { reason } });
        expect(await metric(`fault{reason="${reason}"}`)).toBe(1);
        expect([await archive.state(file.sha256), (await archive.cdx(file.urls[0] ?? "")).length]).toEqual([
          "captured",
          1,
        ]);
        await check();
      } finally {
        await set(false);
      }
      await archive.searchable(file.sha256);
      await expect.poll(() => search(file.word).catch(String), PATIENTLY).toEqual([4, "opensearch"]);
    };
    const isUnavailable = async () => {
      const { status, text } = await archive.get(`/api/v1/search?q=${kept.word}`);
      expect([status, text.includes("search engine is unavailable"), text.includes(config.index)]).toEqual([
        503,
        true,
        false,
      ]);
    };

    let withdrawal: Promise<unknown> | undefined;
    await during("ReadOnly", setReadOnly, async () => {
      // Its response waits until the text is deleted. Searches stop finding it before.
      withdrawal = archive.withdraw(withdrawn.sha256);
      await expect.poll(() => archive.state(withdrawn.sha256), PATIENTLY).toBeUndefined();
      expect(await search(withdrawn.word)).toEqual([0, "opensearch"]);
      expect(await search(kept.word)).toEqual([3, "opensearch"]);
    });
    await withdrawal;
    await during("Overloaded", setOverloaded, isUnavailable);
    await during("Red", (isRed) => setRed(index, isRed), isUnavailable);
    expect(await server().call("GET", `/${index}/_count`)).toMatchObject({ count: 3 + 3 * 4 });
  });

  test("a node starts and accepts uploads while OpenSearch is unreachable, and indexes them afterwards", async () => {
    await using place = await searchingNode();
    const { index } = newIndex();
    await using gate = await openSearchGate(server().url, { [index]: "secret" });
    const config = await throughGate(gate, join(place.folder, "credentials"), index, "secret");
    gate.isCut = true;
    const { store, search, archive } = await place.start({ ...config, embeddedIndex: "Delete" });
    const file = sampleFile({ name: "waiting", pages: 2 });
    await store(file);
    await expect.poll(place.status, PATIENTLY).toMatchObject({ fault: { reason: "Unreachable" } });
    expect((await archive.get(`/api/v1/search?q=${file.word}`)).status).toBe(503);
    gate.isCut = false;
    await expect.poll(() => search(file.word).catch(String), PATIENTLY).toEqual([2, "opensearch"]);
  });

  test("an export has no title from a withdrawn file that OpenSearch cannot delete yet", async () => {
    await using place = await searchingNode();
    const config = newIndex();
    const { node, archive } = await place.start({ ...config, embeddedIndex: "Delete" });
    const capture = (title: string, date: string) => {
      const block = httpResponse({ body: `<html><title>${title}</title><p>apples</p></html>` });
      return warcRecord({ uri: "https://example.org/", date, block });
    };
    const withdrawn = capture("Mistake", "2020-01-01T00:00:00Z");
    for (const bytes of [withdrawn, capture("Correction", "2021-01-01T00:00:00Z")]) {
      await archive.upload(bytes);
      await archive.searchable(sha256Of(bytes));
    }
    const pages = async () => (await exportedPackage(node.webUrl)).pages;
    await expect.poll(pages, PATIENTLY).toContain("Mistake");
    const setReadOnly = (isReadOnly: boolean) =>
      server().call("PUT", `/${config.index}.search/_settings`, { "index.blocks.write": isReadOnly || null });
    await setReadOnly(true);
    const withdrawal = archive.withdraw(sha256Of(withdrawn));
    await expect.poll(() => archive.state(sha256Of(withdrawn)), PATIENTLY).toBeUndefined();
    const exported = await pages();
    await setReadOnly(false);
    await withdrawal;
    expect([exported.includes("Mistake"), exported.includes("Correction")]).toEqual([false, true]);
  });

  test("an erasure waits until OpenSearch has deleted the text, and the ledger has none that was unsent", async () => {
    await using place = await searchingNode();
    const config = newIndex();
    const { archive } = await place.start({ ...config, embeddedIndex: "Delete" });
    const [uri, word, dataDir] = ["https://example.org/ann", "zqxjkvw", join(place.folder, "data")];
    const capture = (year: number) =>
      warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, block: httpResponse({ body: `<p>${word} in ${year}` }) });
    const [sent, unsent] = [capture(2020), capture(2021)];
    const command = async (...args: string[]) =>
      JSON.parse((await runNodeCommand(...args, "--json", "--data", dataDir)).stdout) as ErasureStatus;
    const setReadOnly = (isReadOnly: boolean) =>
      server().call("PUT", `/${config.index}.search/_settings`, { "index.blocks.write": isReadOnly || null });
    await archive.upload(sent);
    await archive.searchable(sha256Of(sent));
    await setReadOnly(true);
    await archive.upload(unsent);
    await expect.poll(place.status, PATIENTLY).toMatchObject({ fault: { reason: "ReadOnly" } });
    // The responses come after 20 seconds, in which the databases are overwritten.
    await Promise.all([sent, unsent].map((bytes) => archive.withdraw(sha256Of(bytes))));

    const { id } = await command("erase-page", uri, "--collection", "default", "--reason", "court order");
    const erasure = () => command("erasure", "show", "default", id);
    await expect.poll(erasure, PATIENTLY).toMatchObject({ state: "waiting", obstacles: [{ kind: "text" }] });
    await setReadOnly(false);
    await expect.poll(erasure, PATIENTLY).toMatchObject({ state: "complete" });
    expect(filesWithWord([dataDir], word)).toEqual([]);
    expect(await server().call("GET", `/${config.index}.search/_count`)).toMatchObject({ count: 0 });
  });

  test("while one of two shards is red, results are marked as partial", async () => {
    const config = { ...newIndex(), shards: 2 };
    await using archive = await temporaryFullTextArchive({ openSearch: config });
    const page = (_none: unknown, at: number) => ({
      url: `https://example.org/${at}`,
      timestamp: "20200101000000",
      digest: "a",
      text: "<p>apples",
    });
    await archive.add(Array.from({ length: 20 }, page));
    const [index = ""] = await indexesOf(server(), config);
    await setRed(index, true);
    await using _red = { [Symbol.asyncDispose]: () => setRed(index, false) };
    const partial = await archive.ask("apples");
    expect(partial).toMatchObject({ isCut: true, totalIsLowerBound: true });
    expect([partial.total > 0, partial.total < 20]).toEqual([true, true]);
  });

  test("with an embedded index, no search fails when OpenSearch does", async () => {
    await using place = await searchingNode();
    const { store, search } = await place.start(newIndex());
    const file = sampleFile({ name: "kept", pages: 3 });
    await store(file);
    await expect.poll(() => search(file.word), PATIENTLY).toEqual([3, "opensearch"]);
    await setOverloaded(true);
    try {
      expect(await search(file.word)).toEqual([3, "embedded"]);
      expect(await place.status()).toMatchObject({ fault: { reason: "Overloaded" } });
    } finally {
      await setOverloaded(false);
    }
  });
}
