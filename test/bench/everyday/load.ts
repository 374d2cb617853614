/** Loads the stock into a data folder, through the uploads of a node's process. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeOptions, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { databaseBytes } from "../disk-space.ts";
import { processorMs } from "../processes.ts";
import { type Bytes, bytesOf, difference, untilQuiet } from "./meter.ts";
import { CAPTURES_PER_FILE, stockFile } from "./stock.ts";

const UPLOADS = 2;
const STEP_CAPTURES = 1_000_000;
const SETTLED_MS = 6 * 3_600_000;

/** The load of up to a million captures, until they are searchable and their sites are listed. */
export interface Step extends Bytes {
  readonly from: number;
  readonly to: number;
  /** Until the last upload was acknowledged. */
  readonly uploadMs: number;
  readonly ms: number;
  readonly cpuMs: number;
  readonly fileBytes: number;
  readonly catalogBytes: number;
  readonly textBytes: number;
}

/** A stock's folder has the data folder, the node's configuration, and the steps that are complete. */
export const stockFiles = (folder: string) => ({
  data: join(folder, "data"),
  config: join(folder, "config.json"),
  steps: join(folder, "steps.json"),
});

export async function readSteps(folder: string): Promise<Step[]> {
  return JSON.parse(await readFile(stockFiles(folder).steps, "utf8").catch(() => "[]")) as Step[];
}

export async function startOn(folder: string, options: ArchiveNodeOptions = {}, settings: object = {}) {
  const { data, config } = stockFiles(folder);
  await mkdir(folder, { recursive: true });
  await writeFile(config, JSON.stringify({ appearance: { renderThumbnails: "Never" }, ...settings }));
  const args = ["--config", config];
  return startArchiveNode({ dataDir: data, args, web: true, metrics: true, readyMs: SETTLED_MS, ...options });
}

export async function sitesListed(dataDir: string, collection = DEFAULT_COLLECTION): Promise<void> {
  const list = () => sendNodeCommand(dataDir, "site-list", { collection, offset: 0, limit: 1 });
  await waitUntil("the list of sites", async () => !(await list()).isUpdating, { deadlineMs: SETTLED_MS });
}

/** Continues an earlier load. */
export async function load(
  folder: string,
  captures: number,
  options: ArchiveNodeOptions = {},
  onStep: (step: Step) => void = () => {},
): Promise<void> {
  const steps = await readSteps(folder);
  const loaded = (): number => steps.at(-1)?.to ?? 0;
  if (loaded() >= captures) return;
  await using node = await startOn(folder, options);
  await using api = new NodeArchive(node);
  const files = dataFiles(node.dataDir);
  while (loaded() < captures) {
    const from = loaded();
    const to = Math.min(captures, (Math.floor(from / STEP_CAPTURES) + 1) * STEP_CAPTURES);
    const before = { bytes: await bytesOf(node.pid), cpuMs: await processorMs(node.pid), ms: performance.now() };
    const { hashes, fileBytes } = await upload(api, from / CAPTURES_PER_FILE, to / CAPTURES_PER_FILE);
    const uploadMs = performance.now() - before.ms;
    for (const hash of hashes) {
      const isSearchable = async () => (await api.state(hash)) === "searchable";
      await waitUntil("all files to be searchable", isSearchable, { deadlineMs: SETTLED_MS });
    }
    await sitesListed(node.dataDir);
    const ms = performance.now() - before.ms;
    await untilQuiet(node.pid, 500);
    const step: Step = {
      from,
      to,
      uploadMs,
      ms,
      cpuMs: (await processorMs(node.pid)) - before.cpuMs,
      ...difference(await bytesOf(node.pid), before.bytes),
      fileBytes,
      catalogBytes: databaseBytes(files.catalog),
      textBytes: databaseBytes(files.fullText),
    };
    steps.push(step);
    await writeFile(stockFiles(folder).steps, JSON.stringify(steps));
    onStep(step);
  }
}

async function upload(api: NodeArchive, first: number, end: number) {
  const hashes: string[] = [];
  let [next, fileBytes] = [first, 0];
  const sendFiles = async (): Promise<void> => {
    for (let number = next++; number < end; number = next++) {
      const file = stockFile(number);
      const { status, text, json } = await api.upload(file, DEFAULT_COLLECTION, `?filename=stock-${number}.warc`);
      if (status !== 200 && status !== 201) throw new Error(`an upload got status ${status}: ${text}`);
      hashes.push((json as { hash: string }).hash);
      fileBytes += file.length;
    }
  };
  await Promise.all(Array.from({ length: UPLOADS }, sendFiles));
  return { hashes, fileBytes };
}
