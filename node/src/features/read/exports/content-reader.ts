/** Runs the extraction of all exports in one thread, which exists only while there are exports. */
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { ThreadPool } from "../../../platform/threads/thread-pool.ts";
import type { ExtractionInput } from "../../../search/text/text-extractor.ts";

export interface Link {
  readonly target: string;
  readonly text: string | null;
}

export type ContentCalls = {
  readonly text: (input: ExtractionInput) => Promise<{
    readonly language: string | undefined;
    readonly title: string;
    readonly text: string;
    readonly hiddenText: string;
    readonly isCut: boolean;
  }>;
  readonly links: (input: ExtractionInput) => {
    readonly pages: readonly Link[];
    readonly embedded: readonly Link[];
    readonly isCut: boolean;
  };
};

/** Bodies in memory, over all exports: one is read while another is parsed. */
const BODIES = 2;
/** Longer than the document reader's own limits. */
const LIMITS = { cpuMs: 150_000, waitMs: 150_000 };
const IDLE_MS = 30_000;
const HEAP_MB = 512;

export class ContentReader {
  readonly #bodies = new Semaphore(BODIES);
  readonly #thread = new ThreadPool<ContentCalls>({
    url: new URL("./content.worker.ts", import.meta.url),
    name: "export reader",
    workerData: undefined,
    threads: 1,
    queue: BODIES,
    idleMs: IDLE_MS,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });

  /** Waits until another body may be read. Exports take turns. */
  admit(signal: AbortSignal): Promise<Disposable> {
    return this.#bodies.acquire("", signal);
  }

  /** Call it only while admitted. @throws as `ThreadPool.runWithin` */
  extract<N extends keyof ContentCalls>(name: N, input: Parameters<ContentCalls[N]>[0], signal: AbortSignal) {
    return this.#thread.runWithin(name, input, LIMITS, { signal });
  }

  close(): Promise<void> {
    return this.#thread.close();
  }
}
