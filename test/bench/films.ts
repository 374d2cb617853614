/** Bench `films`: large files. `BENCH_FILMS_STEPS` selects steps, and `BENCH_FILMS_MIB` sets the size of the film. */
import { downloads } from "./films/downloads.ts";
import { erasure } from "./films/erasure.ts";
import { jumps } from "./films/jumps.ts";
import { player } from "./films/player.ts";
import { stalledReaders } from "./films/stalled-readers.ts";
import { selected } from "./selected.ts";

const STEPS = { stalled: stalledReaders, jumps, downloads, erasure, player };

export async function run(): Promise<void> {
  const names = Object.keys(STEPS) as (keyof typeof STEPS)[];
  for (const name of selected("BENCH_FILMS_STEPS", names)) console.log(`\n${await STEPS[name]()}`);
}
