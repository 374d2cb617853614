/** The indexer thread's context without failures, for tests whose files contain only pages. */
import { PagePool } from "../../../node/src/search/index/page-pool.ts";

/** A PDF among the pages would be a mistake of the test. */
const readDocument = () => Promise.reject(new Error("no document was expected"));

export const IDLE_THREAD = {
  program: "1.0",
  lastEnd: undefined,
  isOff: () => false,
  pause: async () => {},
  cpuMs: () => 0,
  pages: new PagePool({
    store: "embedded",
    maxExtraThreads: 0,
    bytesPerStart: 0,
    spareMemoryBytes: () => 0,
    cpuMs: () => 0,
  }),
  documents: { read: readDocument },
};

/** For entries of an empty index. */
export const NOTHING_INDEXED = { holds: () => false, ownText: async () => undefined, nowMs: () => 0, readDocument };
