/** Work that runs in the background from a start until a stop, which waits for its end. */
import { background } from "./background.ts";

export abstract class BackgroundTask {
  readonly #lifetime = new AbortController();
  #running: Promise<void> | undefined;

  /** Aborts at the stop. */
  protected readonly lifetime: AbortSignal = this.#lifetime.signal;

  async start(): Promise<void> {
    this.#running = this.run(this.lifetime);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#running;
  }

  /** Must end soon after the signal aborts, and must not throw. */
  protected abstract run(signal: AbortSignal): Promise<void>;

  /** Ends early at the stop, and does not keep the process running. */
  protected pause(delayMs: number): Promise<void> {
    return background.pause(delayMs, { signal: this.lifetime, ref: false }).catch(() => undefined);
  }
}
