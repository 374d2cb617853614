/**
 * Every pair of values of the combinations of losses.
 *
 * @module-tag system
 */
import { everyPair } from "./combinations.ts";
import { testCombinations } from "./scenario.ts";

testCombinations(everyPair());
