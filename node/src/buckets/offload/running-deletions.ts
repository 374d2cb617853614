/**
 * Tracks the objects that a deletion may still remove. A file can be added again meanwhile, and its object then looks intact
 * until the deletion arrives, so no member may give up its own copy.
 */
import type { OffloadService } from "../../archive/archive.ts";
import { WithdrawnHashes } from "./withdrawn-hashes.ts";

/** The service may still carry out a request that got no response. */
export const LATE_MS = 15 * 60_000;
/** A deletion that takes longer may have been sent again after a request without a response. */
const PROMPT_MS = 3_000;

type Withdrawals = Pick<OffloadService, "epoch" | "lastSequence" | "withdrawnAfter">;

export class RunningDeletions {
  readonly #offloads: Withdrawals;
  readonly #mayFormerDelete: () => boolean;
  readonly #everWithdrawn: WithdrawnHashes;
  #chosen: readonly string[] = [];
  /** By hash: until when a request may arrive. */
  readonly #late = new Map<string, number>();
  #earlier: { readonly withdrawn: WithdrawnHashes; readonly untilMs: number } | undefined;

  /**
   * Every deletion counts as running until the first `expectEarlier`.
   *
   * @param mayFormerDelete - whether a former primary may still wake up and send the deletion of any withdrawn file
   */
  constructor(offloads: Withdrawals, mayFormerDelete: () => boolean = () => false) {
    this.#offloads = offloads;
    this.#mayFormerDelete = mayFormerDelete;
    this.#everWithdrawn = new WithdrawnHashes(offloads);
    this.#earlier = { withdrawn: this.#everWithdrawn, untilMs: Number.POSITIVE_INFINITY };
  }

  /** Call it once an earlier process sends no more requests. Nothing records which of its deletions are under way. */
  async expectEarlier(signal: AbortSignal): Promise<void> {
    const withdrawn = new WithdrawnHashes(this.#offloads, { upTo: await this.#offloads.lastSequence(signal) });
    this.#earlier = { withdrawn, untilMs: performance.now() + LATE_MS };
  }

  async hashes(signal: AbortSignal): Promise<Pick<ReadonlySet<string>, "has">> {
    if (this.#earlier !== undefined && this.#earlier.untilMs <= performance.now()) this.#earlier = undefined;
    const earlier = await (this.#mayFormerDelete() ? this.#everWithdrawn : this.#earlier?.withdrawn)?.all(signal);
    return {
      has: (hash) =>
        earlier?.has(hash) === true || this.#chosen.includes(hash) || (this.#late.get(hash) ?? 0) > performance.now(),
    };
  }

  /** Call it before checking that no collection holds these files, and for one list at a time. */
  begin(hashes: readonly string[]): Disposable {
    for (const [hash, untilMs] of this.#late) if (untilMs <= performance.now()) this.#late.delete(hash);
    this.#chosen = hashes;
    return {
      [Symbol.dispose]: () => {
        this.#chosen = [];
      },
    };
  }

  /** A slow success counts like a failure, because it may be the repetition of a request that got no response. */
  async watch(hash: string, deletion: Promise<void>): Promise<void> {
    const beganMs = performance.now();
    let isPrompt = false;
    try {
      await deletion;
      isPrompt = performance.now() - beganMs < PROMPT_MS;
    } finally {
      if (!isPrompt) this.#late.set(hash, performance.now() + LATE_MS);
    }
  }
}
