/**
 * Every pair of values of the combinations of losses, and each restriction with a later record that another holder passes on.
 *
 * @module-tag system
 */
import { everyPair, LOST_AGAIN, RELAYED } from "./combinations.ts";
import { testCombinations } from "./scenario.ts";

testCombinations([...everyPair(), ...RELAYED, ...LOST_AGAIN]);
