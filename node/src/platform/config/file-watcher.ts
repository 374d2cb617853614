/**
 * Detects changed files by polling. Kubernetes replaces mounted folders by swapping a symlink, which
 * change notifications miss; comparing the target's inode, size and time does not.
 */
import { stat } from "node:fs/promises";
import type { Component } from "../lifecycle/component.ts";
import { background, type Timer } from "../scheduling/background.ts";

const POLL_MS = 5_000;

export interface WatchedFiles {
  readonly files: readonly string[];
  /**
   * Called when any of the files changes. If it throws, the error is reported and it is called again at the next poll.
   */
  readonly changed: () => Promise<void>;
  /** Whether the first poll calls `changed` in any case. */
  readonly isReadAtStart?: boolean;
}

export class FileWatcher implements Component {
  readonly name = "file watcher";
  readonly #watched: readonly WatchedFiles[];
  readonly #failed: (error: unknown, files: readonly string[]) => void;
  readonly #pollMs: number;
  readonly #seen = new Map<WatchedFiles, string>();
  #stopped = new AbortController();
  #timer: Timer | undefined;
  #poll: Promise<void> = Promise.resolve();

  constructor(
    watched: readonly WatchedFiles[],
    failed: (error: unknown, files: readonly string[]) => void,
    pollMs = POLL_MS,
  ) {
    this.#pollMs = pollMs;
    this.#watched = watched;
    this.#failed = failed;
  }

  async start(): Promise<void> {
    for (const one of this.#watched) if (one.isReadAtStart !== true) this.#seen.set(one, await fingerprint(one.files));
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#timer?.cancel();
    await this.#poll;
  }

  #schedule(): void {
    if (this.#stopped.signal.aborted || this.#watched.length === 0) return;
    this.#timer = background.after(
      this.#pollMs,
      () => {
        this.#poll = this.#pollAll().then(() => this.#schedule());
      },
      { ref: false },
    );
  }

  /** Polls all files together, so that an idle node wakes up once rather than once per file. */
  async #pollAll(): Promise<void> {
    const found = await Promise.all(this.#watched.map(async (one) => ({ one, now: await fingerprint(one.files) })));
    for (const { one, now } of found) {
      if (now === this.#seen.get(one)) continue;
      try {
        await one.changed();
        this.#seen.set(one, now);
      } catch (error) {
        this.#failed(error, one.files);
      }
    }
  }
}

async function fingerprint(files: readonly string[]): Promise<string> {
  const each = files.map(async (file) => {
    const found = await stat(file, { bigint: true }).catch(() => undefined);
    return found === undefined ? "absent" : `${found.dev}:${found.ino}:${found.size}:${found.mtimeNs}`;
  });
  return (await Promise.all(each)).join(" ");
}
