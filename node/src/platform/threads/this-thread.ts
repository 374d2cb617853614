/**
 * What belongs to the calling thread. The simulation of the tests runs many threads on one set of modules, so the program
 * of a thread is a function, and state that must end with its thread is not kept in a variable of a module.
 */
import { parentPort, workerData } from "node:worker_threads";

/** The connection of a worker to the thread that started it. */
export interface ParentPort {
  postMessage(message: unknown): void;
  on<Message>(event: "message", listener: (message: Message) => void): unknown;
  close(): void;
}

export interface ThreadIdentity {
  /** `null` in a main thread. */
  readonly port: ParentPort | null;
}

export type ThreadMain = (workerData: never, port: ParentPort) => void | Promise<void>;

const ONLY_THREAD: ThreadIdentity = { port: parentPort };
let lookUp = (): ThreadIdentity | undefined => undefined;

export const thisThread = (): ThreadIdentity => lookUp() ?? ONLY_THREAD;

/** For the simulation. */
export function useThreadLookup(replacement: typeof lookUp): void {
  lookUp = replacement;
}

/** Runs `main` if this is a worker thread. Each `*.worker.ts` exports the result as `main`, for the simulation. */
export async function threadMain(main: ThreadMain): Promise<ThreadMain> {
  if (parentPort !== null) await main(workerData as never, parentPort);
  return main;
}

/**
 * For queues, locks and unfinished work. A cache of pure results needs none.
 *
 * @returns a function that returns the calling thread's value, which it creates at the first call
 */
export function perThread<T extends NonNullable<unknown>>(create: () => T): () => T {
  const values = new WeakMap<ThreadIdentity, T>();
  return () => {
    const value = values.get(thisThread()) ?? create();
    values.set(thisThread(), value);
    return value;
  };
}
