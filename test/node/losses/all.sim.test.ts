/**
 * All combinations of losses. Select some by a part of their names, such as `-t "page, owner rebuilt, holder snapshot"`.
 *
 * @module-tag full
 */
import { ALL, MOVED } from "./combinations.ts";
import { testCombinations } from "./scenario.ts";

testCombinations([...ALL, ...MOVED]);
