/** Tracks the coverage of the watched code with V8's precise coverage: an input that reaches a new block is kept. */
import { type Profiler, Session } from "node:inspector";

export interface CoverageProbe {
  /** True when code of these script URLs ran since the last call that had not run before, or a loop ran far more often. */
  foundNew(watched: RegExp): boolean;
  readonly seen: number;
  close(): void;
}

/** Watches the calling thread. Only functions that are compiled afterwards have counters. */
export function startCoverage(): CoverageProbe {
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  const seen = new Set<string>();
  return {
    get seen() {
      return seen.size;
    },
    foundNew(watched) {
      const before = seen.size;
      for (const script of takeCoverage(session)) if (watched.test(script.url)) addRanges(script, seen);
      return seen.size > before;
    },
    close: () => session.disconnect(),
  };
}

/** Inspector calls on the same thread complete synchronously. */
function takeCoverage(session: Session): Profiler.ScriptCoverage[] {
  let result: Profiler.ScriptCoverage[] = [];
  session.post("Profiler.takePreciseCoverage", (error, answer) => {
    if (error !== null) throw error;
    result = answer.result;
  });
  return result;
}

/** Blocks that did not run are informative too: V8 omits blocks that ran as often as their parent. */
function addRanges(script: Profiler.ScriptCoverage, seen: Set<string>): void {
  for (const { ranges, isBlockCoverage } of script.functions) {
    if (!isBlockCoverage || ranges[0]?.count === 0) continue;
    seen.add(`${script.scriptId}:${ranges[0]?.startOffset}`);
    // V8 omits such a function once it is inlined, and when that happens depends on the machine's load.
    if (ranges.length === 1) continue;
    for (const { startOffset, endOffset, count } of ranges) {
      const often = count === 0 ? "never" : Math.min(16, Math.floor(Math.log2(count)));
      seen.add(`${script.scriptId}:${startOffset}:${endOffset}:${often}`);
    }
  }
}
