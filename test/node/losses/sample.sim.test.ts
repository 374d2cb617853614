/**
 * Each restriction and each loss at least once. docs/internals/tests.md describes the enumeration.
 *
 * @module-tag system
 * @module-tag gate
 */
import { named } from "./combinations.ts";
import { testCombinations } from "./scenario.ts";

testCombinations(
  named(
    "page, owner rebuilt, holder newest backup, one holder, holder first",
    "page, owner rebuilt, holder older backup, two holders, owner first",
    "file, owner adopted, holder snapshot, one holder, holder first",
    "exclusion, owner intact, holder older backup, one holder, owner first",
    "erasure, owner restored, holder away, one holder, holder first",
    "private, owner failed over, holder intact, one holder, owner first",
    "trash, owner snapshot, holder newest backup, one holder, owner first",
    "page, owner old snapshot, holder away, one holder, owner first",
    "file, owner rehearsed, holder away, one holder, owner first",
    "erasure, owner rebuilt, holder intact, one holder, holder first, move of the declaration",
  ),
);
