/** What has been loaded into a kept folder, and what that cost. It is stored in the folder, so a run can be resumed. */
import { existsSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** What a process used during one step. */
export interface Usage {
  readonly cpuMs: number;
  readonly writtenBytes: number;
  /** The peak, excluding mapped files. */
  readonly memoryBytes: number;
}

export interface Step {
  /** Numbers of pages before and after. */
  readonly from: number;
  readonly to: number;
  /** An interrupted run did a part of the work, so the usage is too low. */
  readonly isResumed: boolean;
  /** The node with the embedded index, first for the pages and then for their resources. */
  readonly pages: Usage;
  readonly resources: Usage;
  /** The node with OpenSearch and its server, for the pages. */
  readonly exporter: Usage;
  readonly server: Usage;
}

export interface Checkpoint {
  readonly pages: number;
  readonly captures: number;
  readonly bytes: Readonly<Record<"catalog" | "embedded" | "ledger" | "server", number>>;
  readonly restartCpuMs: Readonly<Record<"embedded" | "exporter", number>>;
}

export interface Progress {
  readonly steps: Step[];
  readonly checkpoints: Checkpoint[];
}

const fileIn = (folder: string): string => join(folder, "progress.json");

export const loadedPages = ({ steps }: Progress): number => steps.at(-1)?.to ?? 0;

export const loadedCaptures = ({ checkpoints }: Progress): number => checkpoints.at(-1)?.captures ?? 0;

export async function readProgress(folder: string): Promise<Progress> {
  if (!existsSync(fileIn(folder))) return { steps: [], checkpoints: [] };
  return JSON.parse(await readFile(fileIn(folder), "utf8")) as Progress;
}

export async function writeProgress(folder: string, progress: Progress): Promise<void> {
  await writeFile(`${fileIn(folder)}.new`, JSON.stringify(progress));
  await rename(`${fileIn(folder)}.new`, fileIn(folder));
}
