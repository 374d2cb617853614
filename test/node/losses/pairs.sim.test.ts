/**
 * Every pair of values of the combinations of losses, each restriction with a later record that another holder passes on, and
 * each move after each loss.
 *
 * @module-tag system
 */
import { everyPair, LOST_AGAIN, MOVED_PAIRS, RELAYED } from "./combinations.ts";
import { testCombinations } from "./scenario.ts";

testCombinations([...everyPair(), ...RELAYED, ...LOST_AGAIN, ...MOVED_PAIRS]);
