/** Runs the transfers of index-only mirrors. They have their own queue, so that the loop of a collection never waits for them. */
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { ReconcileQueue } from "../../../platform/scheduling/reconcile-queue.ts";
import { refOf } from "../follow/apply-record.ts";
import type { KeeperParts } from "../follow/mirror-keeper.ts";
import type { FollowedMirrors } from "../follow/mirrors.ts";
import { IndexRun, type IndexRunParts } from "./index-run.ts";

export type IndexMirrorsParts = IndexRunParts & Pick<KeeperParts, "services"> & { readonly followed: FollowedMirrors };

/** For damaged index files, and sources that have been upgraded. */
const CHECK_MS = 60_000;

export class IndexMirrors implements Component {
  readonly name = "index-only mirrors";
  readonly #parts: IndexMirrorsParts;
  readonly #runs = new Map<string, { readonly run: IndexRun; readonly stop: AbortController }>();
  readonly #queue: ReconcileQueue;

  constructor(parts: IndexMirrorsParts) {
    this.#parts = parts;
    this.#queue = new ReconcileQueue({
      keys: () => this.#runs.keys(),
      reconcile: async (name, signal) => {
        const task = this.#runs.get(name);
        return (await task?.run.pass(anySignal([signal, task.stop.signal]))) ? "retry" : task && CHECK_MS;
      },
      onError: (err, mirror) => parts.logger.warn({ err, mirror }, "cannot store an index"),
    });
  }

  async start(): Promise<void> {
    const { followed } = this.#parts;
    followed.onChange((names) => this.#follow(names));
    this.#follow(followed.all().map(({ setting }) => setting.name));
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  get(name: string): IndexRun | undefined {
    return this.#runs.get(name)?.run;
  }

  recheck(name: string): void {
    this.get(name)?.recheck();
    this.#follow([name]);
  }

  #follow(names: readonly string[]): void {
    const { followed, services } = this.#parts;
    for (const name of names) {
      const state = services.mirrorStates.all.get(name);
      if (state === undefined || followed.get(name)?.isIndexOnly !== true) {
        this.#runs.get(name)?.stop.abort();
        this.#runs.delete(name);
        continue;
      }
      if (!this.#runs.has(name))
        this.#runs.set(name, { run: new IndexRun(this.#parts, name, refOf(state)), stop: new AbortController() });
      this.#queue.add(name);
    }
  }
}
