/**
 * A parser with a bug behind six checks. Random mutation would have to get six bytes right at once; with coverage, an
 * input that passes a check is kept.
 */
import { type FuzzTarget, plainSeeds } from "../target.ts";
import { openDoors } from "./planted-doors.ts";

const DOORS = 6;

export const planted: FuzzTarget = {
  watched: /\/test\/fuzz\/targets\/planted-doors\.ts$/,
  seeds: () => plainSeeds(["closed"]),
  words: ["word"],
  maxCpuMs: 1_000,
  exercise: (bytes) => {
    if (openDoors(bytes) === DOORS) throw new Error("the planted fault");
  },
};
