/** Estimates from an indexer's reports when its backlog, and then its renewal, will be done. Pure. */
import type { TextBacklog } from "../../contract/text-backlog.ts";
import { type BacklogState, backlogAfter, type IsOff, waitingIn } from "./backlog-state.ts";

const WINDOW_MS = 10 * 60_000;
/** No estimate is made before this time, because the first moments say more about starting threads than about the files. */
const MIN_ELAPSED_MS = 5_000;
/** Starting takes longer on a busy machine. So at first, there is no estimate while more than `factor` times the finished work is left. */
const EARLY = { ms: 60_000, factor: 20 };
/** Opening a file takes about as long as indexing this many bytes. */
const BYTES_PER_FILE = 10_000;

const workOf = ({ files, bytes }: BacklogState["done"]): number => bytes + files * BYTES_PER_FILE;

/** How fast a measure of finished work has grown recently. */
class Pace {
  /** Oldest first. */
  #samples: { readonly atMs: number; readonly work: number }[] = [];

  note(work: number, nowMs: number): void {
    // Less work than before means that a new thread counts from zero.
    if (work < (this.#samples.at(-1)?.work ?? work)) this.reset();
    while ((this.#samples[1]?.atMs ?? nowMs) < nowMs - WINDOW_MS) this.#samples.shift();
    this.#samples.push({ atMs: nowMs, work });
  }

  reset(): void {
    this.#samples = [];
  }

  /** `undefined` while the pace is unknown. */
  secondsFor(work: number, nowMs: number): number | undefined {
    if (work === 0) return 0;
    const [first, last] = [this.#samples[0], this.#samples.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    const [done, elapsedMs] = [last.work - first.work, nowMs - first.atMs];
    if (done === 0 || elapsedMs < MIN_ELAPSED_MS) return undefined;
    if (elapsedMs < EARLY.ms && work > EARLY.factor * done) return undefined;
    return Math.ceil(((work / done) * elapsedMs) / 1_000);
  }
}

export class BacklogMeter {
  readonly #isOff: IsOff;
  #state = backlogAfter(0);
  readonly #pace = new Pace();
  /** The files that a renewal still has to check. Their sizes are not known. */
  #renewalFiles = 0;
  readonly #renewalPace = new Pace();

  constructor(isOff: IsOff) {
    this.#isOff = isOff;
  }

  get state(): BacklogState {
    return this.#state;
  }

  observe(state: BacklogState, nowMs: number): void {
    this.#state = state;
    if (waitingIn(state, this.#isOff).files === 0) this.#pace.reset();
    else this.#pace.note(workOf(state.done), nowMs);
  }

  observeRenewal(filesLeft: number, nowMs: number): void {
    this.#renewalFiles = filesLeft;
    if (filesLeft === 0) this.#renewalPace.reset();
    else this.#renewalPace.note(-filesLeft, nowMs);
  }

  /** `undefined` while no file waits. */
  summary(nowMs: number): TextBacklog | undefined {
    const waiting = waitingIn(this.#state, this.#isOff);
    const left = { files: waiting.files + this.#renewalFiles, bytes: waiting.bytes };
    if (left.files === 0) return undefined;
    const seconds = this.#pace.secondsFor(workOf(waiting), nowMs);
    const renewalSeconds = this.#renewalPace.secondsFor(this.#renewalFiles, nowMs);
    if (seconds === undefined || renewalSeconds === undefined) return left;
    return { ...left, remainingSeconds: seconds + renewalSeconds };
  }
}
