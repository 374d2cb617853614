/** Runs one task for each index-only mirror that is followed, on the primary. */
import type { Component } from "../../../platform/lifecycle/component.ts";
import { refOf } from "../follow/apply-record.ts";
import type { KeeperParts } from "../follow/mirror-keeper.ts";
import type { FollowedMirrors } from "../follow/mirrors.ts";
import { IndexRun, type IndexRunParts } from "./index-run.ts";

export type IndexMirrorsParts = IndexRunParts & Pick<KeeperParts, "services"> & { readonly follower: FollowedMirrors };

export class IndexMirrors implements Component {
  readonly name = "index-only mirrors";
  readonly #parts: IndexMirrorsParts;
  readonly #runs = new Map<string, { readonly run: IndexRun; readonly stop: AbortController }>();
  readonly #running = new Set<Promise<void>>();
  #unsubscribe: (() => void) | undefined;

  constructor(parts: IndexMirrorsParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#unsubscribe = this.#parts.follower.onChange(() => this.#follow());
    this.#follow();
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    for (const { stop } of this.#runs.values()) stop.abort();
    await Promise.all(this.#running);
  }

  get(name: string): IndexRun | undefined {
    return this.#runs.get(name)?.run;
  }

  #follow(): void {
    const { follower, services } = this.#parts;
    for (const [name, { run, stop }] of this.#runs) {
      run.wake();
      if (follower.get(name)?.isIndexOnly === true) continue;
      stop.abort();
      this.#runs.delete(name);
    }
    for (const { setting, isIndexOnly } of follower.all()) {
      const state = services.mirrorStates.all.get(setting.name);
      if (!isIndexOnly || state === undefined || this.#runs.has(setting.name)) continue;
      const task = { run: new IndexRun(this.#parts, setting.name, refOf(state)), stop: new AbortController() };
      this.#runs.set(setting.name, task);
      const running = task.run.run(task.stop.signal).finally(() => this.#running.delete(running));
      this.#running.add(running);
    }
  }
}
