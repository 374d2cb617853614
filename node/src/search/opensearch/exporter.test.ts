/** @module-tag system */
import { join } from "node:path";
import { expect, test } from "vitest";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { backlogAfter } from "../index/backlog-state.ts";
import type { IndexerEvent } from "../index/indexer.ts";
import { Ledger } from "../index/ledger.ts";
import { Exporter, type ExporterDeps } from "./exporter.ts";

test("the indexer pauses while the outbox is full, and a withdrawal takes text out of the outbox", async () => {
  await using dir = await tempDir("ledger");
  const large = JSON.stringify({ text: "x".repeat(33 * 1024 * 1024) });
  using ledger = new Ledger(join(dir.path, "opensearch.db"), "test", {
    encode: () => Buffer.from(large),
    onFlush: () => {},
  });
  // It is not run, as if OpenSearch accepted nothing.
  const exporter = new Exporter({ ledger } as ExporterDeps);
  const hasRoom = async (): Promise<boolean> => {
    exporter.committed();
    return exporter.room(AbortSignal.abort()).then(
      () => true,
      () => false,
    );
  };
  const add = (sequence: number): void => {
    const entry = pageEntry(`https://example.org/${sequence}`, { body: "" });
    ledger.writer.commit({ sequence, hash: String(sequence), collection: "web" }, [entry]);
  };
  add(1);
  expect(await hasRoom()).toBe(true);
  add(2);
  expect(await hasRoom()).toBe(false);
  ledger.writer.remove({ sequence: 3, blob: 1 });
  expect([await hasRoom(), ledger.outboxBytes]).toEqual([true, large.length]);
  ledger.acknowledge([...ledger.changes(10)]);
  expect([ledger.outboxBytes, [...ledger.changes(10)]]).toEqual([0, []]);
});

test("a file whose full text was switched on again is not searchable after a restart, until OpenSearch has it", async () => {
  await using dir = await tempDir("ledger");
  using ledger = new Ledger(join(dir.path, "opensearch.db"), "test", { encode: () => Buffer.of(), onFlush: () => {} });
  const posted: IndexerEvent[] = [];
  const post: ExporterDeps["post"] = (event) => {
    posted.push(event);
  };
  const doneUpTo = (sequence: number): IndexerEvent => ({ kind: "backlog", sequence, ...backlogAfter(10) });
  ledger.published = { sequence: 10, withdrawn: 0 };
  const before = new Exporter({ ledger, post } as ExporterDeps);
  for (const sequence of [10, 2, 10]) before.observe(doneUpTo(sequence));
  new Exporter({ ledger, post } as ExporterDeps).observe(doneUpTo(10));
  expect(posted.at(-1)).toMatchObject({ kind: "backlog", listed: 2, sequence: 2 });
});
