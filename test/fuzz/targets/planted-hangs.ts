/** Parsers that never return. */
import { type FuzzTarget, plainSeeds } from "../target.ts";

const hanging = (hang: () => Promise<void>): FuzzTarget => ({
  watched: /\/test\/fuzz\/targets\/planted-hangs\.ts$/,
  seeds: () => plainSeeds(["hang"]),
  words: [],
  maxCpuMs: 1,
  exercise: hang,
});

export const plantedLoop = hanging(() => {
  for (;;);
});

export const plantedWait = hanging(() => new Promise(() => {}));
