/**
 * Tracks files that a restored backup listed but its bucket lacked, and reports them until they are in the archive,
 * across restarts.
 */
import { rm } from "node:fs/promises";
import type { HoldingQueries, OffloadService } from "../../archive/archive.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";

export interface MissingFilesParts {
  readonly config: Pick<NodeConfig, "dataDir">;
  readonly holdings: Pick<HoldingQueries, "filesOf" | "lastSequence" | "nextChange">;
  readonly offloads: Pick<OffloadService, "filesAfter">;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "error">;
}

const FILES_PER_CALL = 1_000;
/** Batches the checks of files that arrive together. */
const PAUSE_MS = 1_000;

/** @param hashes - the missing files; replaces the stored list */
export async function recordMissingFiles(dataDir: string, hashes: readonly string[]): Promise<void> {
  const file = dataFiles(dataDir).lacking;
  if (hashes.length === 0) await rm(file, { force: true });
  else await writeDurably(file, `${hashes.join("\n")}\n`);
}

/** Starts after the archive. */
export function createMissingFileCheck(parts: MissingFilesParts): Component {
  const { dataDir } = parts.config;
  const lifetime = new AbortController();
  const { signal } = lifetime;
  let following: Promise<void> = Promise.resolve();
  return {
    name: "files that a backup lacked",
    start: async () => {
      const text = (await readIfExists(dataFiles(dataDir).lacking)) ?? "";
      const lacking = new Set(text.split("\n").filter((hash) => hash !== ""));
      if (lacking.size === 0) return;
      following = follow(parts, lacking, signal).catch((error: unknown) => {
        if (signal.aborted) return;
        const message = "could not check for missing files of the restored backup; will retry at the next start";
        parts.logger.error({ err: error }, message);
      });
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await following;
    },
  };
}

/** Removes files from the list as they arrive, until none is left. */
async function follow(parts: MissingFilesParts, lacking: Set<string>, signal: AbortSignal): Promise<void> {
  const { dataDir } = parts.config;
  const note = parts.state.reporter("files-lost");
  let remembered = lacking.size;
  const remember = async (): Promise<void> => {
    remembered = lacking.size;
    await recordMissingFiles(dataDir, [...lacking]);
  };
  try {
    for await (const _news of removals(parts, lacking, signal)) {
      // The list may be long, and the next start rechecks it anyway, so it is written only when it has halved.
      if (lacking.size <= remembered / 2) await remember();
      const [example] = lacking;
      note(example && messageOf(lacking.size, example, dataFiles(dataDir).lacking));
      if (example === undefined) return;
    }
  } finally {
    if (lacking.size < remembered) await remember();
  }
}

/** Removes files that have arrived, and yields after each check. */
async function* removals(
  { holdings, offloads }: MissingFilesParts,
  lacking: Set<string>,
  signal: AbortSignal,
): AsyncGenerator<void, never> {
  // Read first, so that files committed during the check are checked again.
  let after = await holdings.lastSequence(signal);
  await removeHeld(lacking, holdings, signal);
  for (;;) {
    yield;
    const changed = holdings.nextChange();
    const files = await offloads.filesAfter(after, FILES_PER_CALL, signal);
    for (const { hash } of files) lacking.delete(hash);
    after = files.at(-1)?.sequence ?? after;
    if (files.length > 0) continue;
    await unlessAborted(changed, signal);
    await background.pause(PAUSE_MS, { signal });
  }
}

async function removeHeld(
  lacking: Set<string>,
  holdings: MissingFilesParts["holdings"],
  signal: AbortSignal,
): Promise<void> {
  const hashes = [...lacking];
  for (let at = 0; at < hashes.length; at += FILES_PER_CALL) {
    const held = await holdings.filesOf(hashes.slice(at, at + FILES_PER_CALL), signal);
    for (const { hash } of held) lacking.delete(hash);
  }
}

function messageOf(count: number, example: string, file: string): string {
  const which = `the restored backup lacks ${count} files, such as ${example}`;
  return `${which}: upload them again, or copy them from a peer; files that stayed in place return when their source has been read; if they are lost, delete ${file} and restart`;
}
