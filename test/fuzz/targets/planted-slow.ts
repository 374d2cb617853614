/** A parser that is slow for one input every time, and for its first input once, as if the machine had been paused. */
import { threadCpuMs } from "../../../node/src/search/index/thread-time.ts";
import { type FuzzTarget, plainSeeds } from "../target.ts";

const SLOW_MS = 100;
let calls = 0;

export const plantedSlow: FuzzTarget = {
  watched: /\/test\/fuzz\/targets\/planted-slow\.ts$/,
  seeds: () => plainSeeds(["fast", "slow"]),
  words: [],
  maxCpuMs: SLOW_MS / 2,
  exercise: (bytes) => {
    calls += 1;
    if (calls === 1 || Buffer.from(bytes).toString() === "slow") useProcessor(SLOW_MS);
  },
};

function useProcessor(ms: number): void {
  const endMs = threadCpuMs() + ms;
  while (threadCpuMs() < endMs);
}
