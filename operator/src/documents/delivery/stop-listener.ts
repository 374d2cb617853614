/**
 * Keeps a request open to each primary that has a successor. The primary responds when it is told to stop, and is then polled
 * at once, so that its status begins a switchover. See `node/src/contract/admin/stop-notice.ts`.
 */
import { aborted } from "@archivestream/kube-runtime/client/aborted.ts";
import { pause } from "@archivestream/kube-runtime/client/clock.ts";
import { STOP_QUESTION_MS } from "@archivestream/node/contract";
import type { AdminClient } from "./client.ts";
import type { ConfirmerDeps } from "./confirmer.ts";
import { AdminError } from "./errors.ts";
import type { FencedPod } from "./fenced-archive.ts";

interface Deps extends Pick<ConfirmerDeps, "clock" | "archive" | "pollNow" | "failed"> {
  readonly client: Pick<AdminClient, "awaitStop">;
}

export const STOP_LISTENER_DEADLINE_MS = STOP_QUESTION_MS + 5_000;
/** The least time between two requests. It applies while a pod fails or stops, because it then responds at once. */
const SPACING_MS = 1_000;

export class StopListener {
  readonly #deps: Deps;
  /** By `namespace/name` of the ArchiveNode. */
  readonly #listening = new Map<string, { readonly id: string; readonly ended: AbortController }>();
  #isStopped = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Call this in each reconcile. @param node - `namespace/name` of the ArchiveNode */
  update(node: string): void {
    const primary = this.#isStopped ? undefined : this.#deps.archive(node)?.primary;
    const pod = typeof primary === "object" ? primary : undefined;
    const id = [pod?.uid, pod?.address, pod?.isDeleted].join();
    const before = this.#listening.get(node);
    if (before?.id === id) return;
    before?.ended.abort();
    this.#listening.delete(node);
    if (pod === undefined) return;
    const ended = new AbortController();
    this.#listening.set(node, { id, ended });
    this.#listen(pod, ended.signal).catch(this.#deps.failed);
  }

  /** Waits until the signal aborts, and then ends all requests. */
  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    this.#isStopped = true;
    for (const { ended } of this.#listening.values()) ended.abort();
  }

  async #listen(pod: FencedPod, signal: AbortSignal): Promise<void> {
    const { client, clock, pollNow, failed } = this.#deps;
    while (!signal.aborted) {
      const nextMs = clock.monotonicMs() + SPACING_MS;
      // The confirmer and the poller report a pod that does not respond.
      const response = await client
        .awaitStop(pod, { isPodDeleted: pod.isDeleted === true }, signal)
        .catch((error: unknown) => {
          if (!(error instanceof AdminError)) failed(error);
          return undefined;
        });
      if (response?.isStopping === true) pollNow(pod.uid);
      await pause(clock, Math.max(0, nextMs - clock.monotonicMs()), signal);
    }
  }
}
