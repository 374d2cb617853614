/** Runs the extraction of all exports in one thread, which exists only while there are exports. */
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { ThreadPool } from "../../../platform/threads/thread-pool.ts";
import type { ExtractionInput } from "../../../search/text/text-extractor.ts";

export interface Link {
  readonly target: string;
  readonly text: string | null;
}

export interface Contents {
  readonly texts: {
    readonly language: string | undefined;
    readonly title: string;
    readonly text: string;
    readonly hiddenText: string;
    readonly isCut: boolean;
  };
  readonly links: { readonly pages: readonly Link[]; readonly embedded: readonly Link[]; readonly isCut: boolean };
}

/** Each call returns the contents of the first inputs, and of at least one. */
export type ContentCalls = {
  readonly [Kind in keyof Contents]: (inputs: readonly ExtractionInput[]) => Promise<readonly Contents[Kind][]>;
};

/** Groups of bodies in memory, over all exports: one is read while another is parsed. */
const GROUPS = 2;
/** Longer than the document reader's own limits. */
const LIMITS = { cpuMs: 150_000, waitMs: 150_000 };
const IDLE_MS = 30_000;
const HEAP_MB = 512;

export class ContentReader {
  readonly #groups = new Semaphore(GROUPS);
  readonly #thread = new ThreadPool<ContentCalls>({
    url: new URL("./content.worker.ts", import.meta.url),
    name: "export reader",
    workerData: undefined,
    threads: 1,
    queue: GROUPS,
    idleMs: IDLE_MS,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });

  /** Waits until another group may be read. Exports take turns. */
  admit(signal: AbortSignal): Promise<Disposable> {
    return this.#groups.acquire("", signal);
  }

  /** Call it only while admitted. @throws as `ThreadPool.runWithin` */
  async extract<Kind extends keyof Contents>(
    kind: Kind,
    inputs: readonly ExtractionInput[],
    signal: AbortSignal,
  ): Promise<readonly Contents[Kind][]> {
    return inputs.length === 0 ? [] : this.#thread.runWithin(kind, inputs, LIMITS, { signal });
  }

  close(): Promise<void> {
    return this.#thread.close();
  }
}
