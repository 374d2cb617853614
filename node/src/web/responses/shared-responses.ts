/** Deduplicates concurrent identical requests of a peer, which may repeat a query over another address. */
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";

interface Running<T> {
  readonly answer: Promise<T>;
  readonly ended: AbortController;
  waiting: number;
}

export class SharedResponses<T> {
  readonly #running = new Map<string, Running<T>>();

  /**
   * The work is aborted when no caller is waiting for it.
   *
   * @param key - identifies the peer and its query
   * @throws whatever the work throws, or the signal's reason
   */
  async get(key: string, signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const running = this.#running.get(key) ?? begin(work);
    this.#running.set(key, running);
    running.waiting += 1;
    try {
      return await unlessAborted(running.answer, signal);
    } finally {
      running.waiting -= 1;
      if (running.waiting === 0) {
        this.#running.delete(key);
        running.ended.abort(signal.reason);
      }
    }
  }
}

function begin<T>(work: (signal: AbortSignal) => Promise<T>): Running<T> {
  const ended = new AbortController();
  const answer = work(ended.signal);
  // The last caller may leave before the work fails.
  answer.catch(() => {});
  return { answer, ended, waiting: 0 };
}
