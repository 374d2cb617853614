/**
 * Bench `ingest`: files of pages over HTTPS into a node; MB/s, pages/s, from file sent to captures visible, and how long
 * the node's main loop was blocked meanwhile, with searches during the uploads. Then the lag of the indexes at a steady rate.
 */
import { randomBytes } from "node:crypto";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { showIndexLag } from "./index-lag.ts";
import { percentile, table } from "./table.ts";

const FILES = Number(process.env["BENCH_INGEST_FILES"] ?? 40);
const PAGES = 500;
/** Makes a page about 14 kB, 10 kB of it incompressible. */
const PADDING_BYTES = 10_240;
const SENDERS = [1, 4];

export async function run(): Promise<void> {
  const rows: (string | number)[][] = [];
  for (const senders of SENDERS) rows.push(await measure(senders));
  console.log(
    table(
      [
        "senders",
        "MB/s",
        "pages/s",
        "upload p50 ms",
        "upload p95 ms",
        "visible p50 ms",
        "visible p95 ms",
        "loop p50 ms",
        "loop p99 ms",
        "loop max ms",
      ],
      rows,
    ),
  );
  await showIndexLag();
}

async function measure(senders: number): Promise<(string | number)[]> {
  await using node = await startArchiveNode({ metrics: true });
  await using archive = new NodeArchive(node);
  const padding = randomBytes(PADDING_BYTES);
  const files = Array.from({ length: FILES }, (_none, id) => sampleFile({ name: `n${id}`, pages: PAGES, padding }));
  const bytes = files.reduce((sum, file) => sum + file.bytes.length, 0);
  const uploaded: number[] = [];
  const visible: number[] = [];
  const waiting = files.values();
  const started = performance.now();
  const sender = async (): Promise<void> => {
    for (const file of waiting) {
      const startedMs = performance.now();
      const { status } = await archive.upload(file.bytes);
      if (status !== 201) throw new Error(`upload got status ${status}`);
      uploaded.push(performance.now() - startedMs);
      if ((await archive.cdx(file.urls[0] ?? "")).length === 0) throw new Error("acknowledged and not visible");
      visible.push(performance.now() - startedMs);
    }
  };
  // The metric covers the time since the last scrape, so this one resets it.
  await loopDelays(node);
  let isSending = true;
  const searchContinuously = async (): Promise<void> => {
    while (isSending) await archive.search(files[0]?.word ?? "");
  };
  const searching = searchContinuously();
  await Promise.all(Array.from({ length: senders }, sender));
  const seconds = (performance.now() - started) / 1000;
  const delays = await loopDelays(node);
  isSending = false;
  await searching;
  const shares = [uploaded, visible].flatMap((values) => [percentile(values, 0.5), percentile(values, 0.95)]);
  return [senders, bytes / 1e6 / seconds, (FILES * PAGES) / seconds, ...shares, ...delays];
}

/** Delays of the node's main loop since the last call: median, 99th percentile and longest, milliseconds. */
async function loopDelays(node: ArchiveNodeProcess): Promise<readonly number[]> {
  const text = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  return ["0.5", "0.99", "1"].map((quantile) => {
    const line = new RegExp(`^archivestream_node_event_loop_delay_seconds\\{quantile="${quantile}"\\} (\\S+)$`, "m");
    return Number(line.exec(text)?.[1]) * 1_000;
  });
}
