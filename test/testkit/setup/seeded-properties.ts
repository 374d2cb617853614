/** Gives every property of fast-check the seed of the run, so that a commit passes or fails on its own merits. */
import * as fc from "fast-check";
import { chosenSeed } from "../seeded-random.ts";

fc.configureGlobal({ seed: chosenSeed() });
