/** Keeps backups from expiring while something reads them. */
import { Semaphore } from "../../platform/limits/semaphore.ts";

/** Runs one step of an expiry. @returns false if it may not run, which must end the expiry */
export type ExpiryStep = (deletion: () => Promise<void>) => Promise<boolean>;

export class ExpiryGuard {
  readonly #needs = new Set<() => boolean>();
  readonly #deleting = new Semaphore();

  readonly unlessHeld: ExpiryStep = async (deletion) => {
    using _turn = await this.#deleting.acquire();
    if ([...this.#needs].some((isNeeded) => isNeeded())) return false;
    await deletion();
    return true;
  };

  /** Waits for a step that began before the guard was held. */
  async settled(signal: AbortSignal): Promise<void> {
    (await this.#deleting.acquire("", signal)).release();
  }

  hold(): Disposable {
    return this.holdWhile(() => true);
  }

  /** For work whose state is stored, and that continues after a restart. */
  holdWhile(isNeeded: () => boolean): Disposable {
    this.#needs.add(isNeeded);
    return { [Symbol.dispose]: () => void this.#needs.delete(isNeeded) };
  }
}
