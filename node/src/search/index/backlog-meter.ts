/**
 * Estimates from the progress reports of the full-text indexer how long it still needs: first for the files that wait to be
 * indexed (the backlog), then for those that an earlier version indexed and that must be checked again (the renewal). Pure.
 */
import type { TextBacklog } from "../../model/search/text-backlog.ts";
import { type BacklogState, backlogAfter, type IsOff, waitingIn } from "./backlog-state.ts";

const WINDOW_MS = 10 * 60_000;
/**
 * The remaining time is estimated only after progress was measured for this long, because the first moments say more about
 * starting threads than about the files.
 */
const MIN_ELAPSED_MS = 5_000;
/**
 * In the first `ms` of indexing, the remaining time is not estimated while the remaining work is more than `factor` times
 * the finished work. On a busy machine, starting the threads takes long, which would distort an estimate from so little
 * work.
 */
const EARLY = { ms: 60_000, factor: 20 };
/** Opening a file takes about as long as indexing this many bytes. */
const BYTES_PER_FILE = 10_000;

const workOf = ({ files, bytes }: BacklogState["done"]): number => bytes + files * BYTES_PER_FILE;

/** Measures how fast work was finished during the last `WINDOW_MS`, to estimate how long further work will take. */
class Pace {
  /** The total of finished work at recent times, oldest first. */
  #samples: { readonly atMs: number; readonly work: number }[] = [];

  note(work: number, nowMs: number): void {
    // The total of finished work falls only when the indexing thread was replaced, because the new one counts from zero.
    if (work < (this.#samples.at(-1)?.work ?? work)) this.reset();
    while ((this.#samples[1]?.atMs ?? nowMs) < nowMs - WINDOW_MS) this.#samples.shift();
    this.#samples.push({ atMs: nowMs, work });
  }

  reset(): void {
    this.#samples = [];
  }

  /** Estimates how many seconds this much work will take. `undefined` until enough progress has been measured. */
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
  /**
   * How many of the files that an earlier version indexed still have to be checked for outdated texts. Their sizes are not
   * known, so their time is estimated separately, from their number.
   */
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

  /** How much is left to index and, if it can be estimated, how long that takes. `undefined` while no file waits. */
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
