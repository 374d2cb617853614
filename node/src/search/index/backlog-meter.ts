/** Estimates from an indexer's reports when its backlog will be done. Pure. */
import type { TextBacklog } from "../../contract/text-backlog.ts";
import { type BacklogState, backlogAfter, type IsOff, waitingIn } from "./backlog-state.ts";

const WINDOW_MS = 10 * 60_000;
/** The first moments say more about starting threads than about the files. */
const MIN_ELAPSED_MS = 5_000;
/** Opening a file takes about as long as indexing this many bytes. */
const BYTES_PER_FILE = 10_000;

const workOf = ({ files, bytes }: BacklogState["done"]): number => bytes + files * BYTES_PER_FILE;

export class BacklogMeter {
  readonly #isOff: IsOff;
  #state = backlogAfter(0);
  /** Since files began to wait, oldest first. */
  #samples: { readonly atMs: number; readonly work: number }[] = [];

  constructor(isOff: IsOff) {
    this.#isOff = isOff;
  }

  get state(): BacklogState {
    return this.#state;
  }

  observe(state: BacklogState, nowMs: number): void {
    const work = workOf(state.done);
    // A new thread counts from zero.
    if (work < workOf(this.#state.done)) this.#samples = [];
    this.#state = state;
    while ((this.#samples[1]?.atMs ?? nowMs) < nowMs - WINDOW_MS) this.#samples.shift();
    if (waitingIn(state, this.#isOff).files === 0) this.#samples = [];
    else this.#samples.push({ atMs: nowMs, work });
  }

  /** `undefined` while no file waits. */
  summary(nowMs: number): TextBacklog | undefined {
    const left = waitingIn(this.#state, this.#isOff);
    if (left.files === 0) return undefined;
    const [first] = this.#samples;
    const done = workOf(this.#state.done) - (first?.work ?? 0);
    if (first === undefined || done === 0 || nowMs - first.atMs < MIN_ELAPSED_MS) return left;
    return { ...left, remainingSeconds: Math.ceil(((workOf(left) / done) * (nowMs - first.atMs)) / 1_000) };
  }
}
