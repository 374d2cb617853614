/** Keeps a record that makes the extracting thread fail from blocking the index of its file. It is sent without text. */
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { CodedError } from "../../contract/coded-error.ts";
import { isFaultOfInput, isStall } from "../../platform/threads/errors.ts";
import type { IndexedCapture } from "../../protocol/file-index.ts";

export interface DescribeInput {
  readonly hash: string;
  readonly captures: readonly StoredCapture[];
  /** For each capture, whether its record must not be opened. */
  readonly unreadable: readonly boolean[];
  /** Shared memory, in which the thread notes the position of the capture that it is reading. */
  readonly position: Int32Array;
}
/** `stalled`: it could not be read now, and the peer has to ask again. */
export type Described = readonly (IndexedCapture | "stalled" | undefined)[];
type Run = (input: DescribeInput, signal: AbortSignal) => Promise<Described>;

const NOT_BEGUN = -1;
const MAX_REMEMBERED = 10_000;
/** Failures of the storage and a missing record are not among them, because a later attempt may succeed. */
const FAULTS_OF_CONTENT: ReadonlySet<string> = new Set([
  "BLOCK_DAMAGED",
  "TOO_LARGE",
  "UNSUPPORTED_CODING",
  "CODING_DAMAGED",
]);

const isOfContent = (error: unknown): boolean =>
  isFaultOfInput(error) || (error instanceof CodedError && FAULTS_OF_CONTENT.has(error.code));

const keyOf = ({ hash, place }: StoredCapture): string => `${hash} ${place.offset} ${place.skip}`;

export class TolerantDescriber {
  readonly #run: Run;
  readonly #unreadable = new Set<string>();

  constructor(run: Run) {
    this.#run = run;
  }

  /** @returns one item for each of the first captures, at least one */
  async describe(hash: string, captures: readonly StoredCapture[], signal: AbortSignal): Promise<Described> {
    signal.throwIfAborted();
    const position = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)).fill(NOT_BEGUN);
    const unreadable = captures.map((capture) => this.#unreadable.has(keyOf(capture)));
    // A call that has begun is awaited even if the peer has given up, so that its failure is not repeated.
    const waiting = new AbortController();
    const leave = (): void => {
      if (Atomics.load(position, 0) === NOT_BEGUN) waiting.abort(signal.reason);
    };
    signal.addEventListener("abort", leave);
    try {
      return await this.#run({ hash, captures, unreadable, position }, waiting.signal);
    } catch (error) {
      const at = Atomics.load(position, 0);
      const failed = captures[at];
      if (failed !== undefined && isStall(error)) {
        return at === 0 ? ["stalled"] : await this.describe(hash, captures.slice(0, at), signal);
      }
      if (failed === undefined || unreadable[at] === true || !isOfContent(error)) throw error;
      this.#remember(failed);
      // The page ends here, because there may be no time for another failure.
      return await this.describe(hash, captures.slice(0, at + 1), signal);
    } finally {
      signal.removeEventListener("abort", leave);
    }
  }

  #remember(capture: StoredCapture): void {
    const [oldest] = this.#unreadable;
    if (oldest !== undefined && this.#unreadable.size >= MAX_REMEMBERED) this.#unreadable.delete(oldest);
    this.#unreadable.add(keyOf(capture));
  }
}
