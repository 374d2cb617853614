/** From the embedded index to OpenSearch and back, with a node that is killed on the way. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { runNodeCommand } from "../../../testkit/clients/node-command.ts";
import { sampleFile } from "../../../testkit/clients/uploads.ts";
import { membersWithBucket } from "../../../testkit/nodes/members-with-bucket.ts";
import { openSearchGate } from "../../../testkit/servers/opensearch-gate.ts";
import { S3_PROGRAM } from "../../../testkit/servers/s3-service.ts";
import {
  IS_FULL,
  indexesOf,
  type OpenSearchUnderTest,
  PATIENTLY,
  searchingNode,
  throughGate,
} from "./searching-node.ts";

/** Paths of the requests of a migration: creating the index, copying, publishing the copy, and switching. */
const STEPS = IS_FULL ? [/\.[0-9a-f]+\?timeout/, /_bulk/, /_refresh/, /_aliases/] : [/_bulk/, /_aliases/];

export function migrationCases({ server, newIndex }: OpenSearchUnderTest): void {
  test("a migration survives kill -9 at each step, serves all the time, and can be rolled back", {
    tags: "full",
  }, async () => {
    await using place = await searchingNode();
    const { index } = newIndex();
    await using gate = await openSearchGate(server().url, { [index]: "secret" });
    const config = await throughGate(gate, join(place.folder, "credentials"), index, "secret");
    const old = sampleFile({ name: "old", pages: 30 });
    const withdrawn = sampleFile({ name: "withdrawn", pages: 5 });
    const later = sampleFile({ name: "later", pages: 7 });
    let running = await place.start(undefined);
    for (const file of [old, withdrawn]) await running.store(file);
    await running.archive.searchable(withdrawn.sha256);
    expect(await place.status()).toBeUndefined();
    await running.node.stop();

    // OpenSearch carries out the request, and the node dies before it learns that.
    for (const step of STEPS) {
      const before = gate.passed.length;
      gate.withhold = (path) => step.test(path);
      running = await place.start({ ...config, embeddedIndex: "Delete" });
      await expect.poll(() => gate.passed.slice(before), PATIENTLY).toContainEqual(expect.stringMatching(step));
      expect(await running.search(old.word)).toEqual([30, "embedded"]);
      expect(await place.status()).toMatchObject({
        phase: expect.stringMatching(/Copying|Verifying/) as string,
        embeddedIndex: "Current",
      });
      await running.node.kill();
    }

    gate.withhold = () => false;
    running = await place.start(config);
    await expect.poll(() => running.search(old.word), PATIENTLY).toEqual([30, "opensearch"]);
    expect(await place.status()).toEqual({ phase: "Serving", embeddedIndex: "Current" });
    await running.store(later);
    await running.archive.searchable(later.sha256);
    expect(await running.search(later.word)).toEqual([7, "opensearch"]);
    await running.node.stop();

    // A rollback has everything at once, and a second migration catches up with what happened meanwhile.
    running = await place.start(undefined);
    expect(await running.search(later.word)).toEqual([7, "embedded"]);
    await running.archive.withdraw(withdrawn.sha256);
    await running.node.stop();
    running = await place.start({ ...config, embeddedIndex: "Delete" });
    await expect.poll(place.hasEmbeddedIndex, PATIENTLY).toBe(false);
    expect(await place.status()).toEqual({ phase: "Serving", embeddedIndex: "Deleted" });
    expect(await server().call("GET", `/${index}.search/_count`)).toMatchObject({ count: 37 });
    expect(await running.search(old.word)).toEqual([30, "opensearch"]);
    await running.node.stop();

    // After a rebuild the primary fills a new index. `Keep` rebuilds the embedded index.
    const [former] = await indexesOf(server(), config);
    expect(await runNodeCommand("rebuild", "--config", place.configFile)).toMatchObject({ exitCode: 0 });
    running = await place.start(config);
    await expect.poll(place.status, PATIENTLY).toEqual({ phase: "Serving", embeddedIndex: "Current" });
    const indexes = await indexesOf(server(), config);
    expect([indexes.length, indexes.includes(former ?? ""), place.hasEmbeddedIndex()]).toEqual([1, false, true]);
    await expect.poll(() => running.search(later.word), PATIENTLY).toEqual([7, "opensearch"]);
  });

  test("a copy that lacks a document is not used; a deleted index is filled again", { tags: "full" }, async () => {
    await using place = await searchingNode();
    const config = newIndex();
    const file = sampleFile({ name: "checked", pages: 5 });
    let running = await place.start(config);
    await running.store(file);
    await expect.poll(() => running.search(file.word), PATIENTLY).toEqual([5, "opensearch"]);
    await running.node.stop();
    const [index] = await indexesOf(server(), config);
    await server().call("DELETE", `/${index}/_doc/1`);

    running = await place.start({ ...config, embeddedIndex: "Delete" });
    await expect.poll(place.status, PATIENTLY).toMatchObject({ phase: "Verifying", fault: { reason: "Incomplete" } });
    expect(await running.search(file.word)).toEqual([5, "embedded"]);
    await server().call("DELETE", `/${index}`);
    await running.store(sampleFile({ name: "more", pages: 1 }));
    await expect.poll(() => running.search(file.word), PATIENTLY).toEqual([5, "opensearch"]);
  });

  test("without an embedded index, a lost index is reported, and results are partial until it is filled", async () => {
    await using place = await searchingNode();
    const { index } = newIndex();
    await using gate = await openSearchGate(server().url, { [index]: "secret" });
    const config = await throughGate(gate, join(place.folder, "credentials"), index, "secret");
    let running = await place.start({ ...config, embeddedIndex: "Delete" });
    const file = sampleFile({ name: "lost", pages: 3 });
    const response = async () =>
      JSON.parse((await running.archive.get(`/api/v1/search?q=${file.word}`)).text) as object;
    await running.store(file);
    await running.archive.searchable(file.sha256);
    await running.node.stop();
    await server().call("DELETE", `/${(await indexesOf(server(), config))[0]}`);

    // The new index gets its pages, but the node cannot publish them.
    gate.withhold = (path) => path.includes("_bulk");
    running = await place.start({ ...config, embeddedIndex: "Delete" });
    await expect.poll(place.status, PATIENTLY).toMatchObject({ phase: "Copying", fault: { reason: "Incomplete" } });
    await expect.poll(response, PATIENTLY).toMatchObject({ totalIsLowerBound: true });
    await running.node.kill();
    gate.withhold = () => false;
    running = await place.start({ ...config, embeddedIndex: "Delete" });
    await expect.poll(place.status, PATIENTLY).toEqual({ phase: "Serving", embeddedIndex: "Deleted" });
    expect(await running.search(file.word)).toEqual([3, "opensearch"]);
    expect(await response()).toMatchObject({ totalIsLowerBound: false });
  });

  const withBucket = { tags: "full", skip: !IS_FULL || S3_PROGRAM === undefined };
  test(
    "the index snapshot for new readers follows the deletion of the embedded index, and a rollback",
    withBucket,
    async () => {
      await using archive = await membersWithBucket(2);
      const first = await archive.member(0);
      const second = await archive.member(1);
      const snapshotParts = async () =>
        (await archive.keys()).flatMap((key) => /\/snapshots\/.*\/(\w+)\.db/.exec(key)?.[1] ?? []).sort();
      const file = sampleFile({ name: "snapshot", pages: 2 });
      let primary = await first.start();
      await primary.upload(file.bytes);
      await (await second.start()).node.kill();
      expect(await snapshotParts()).toEqual(["catalog", "fulltext"]);
      await primary.node.stop();
      primary = await first.start({ openSearch: { ...newIndex(), embeddedIndex: "Delete" } });
      await expect.poll(snapshotParts, PATIENTLY).toEqual(["catalog"]);
      await primary.node.stop();
      await first.start();
      await expect.poll(snapshotParts, PATIENTLY).toEqual(["catalog", "fulltext"]);
    },
  );
}
