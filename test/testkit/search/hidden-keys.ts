/** Hidden ranges for tests of the indexes. */
import { keysBeginning } from "../../../node/src/archive/catalog/key-ranges.ts";
import { ALL_TIMES, type HiddenCaptures } from "../../../node/src/archive/withdrawals/hidden-captures.ts";

/** All captures whose sort keys begin with one of the prefixes. */
export function hiddenKeys(...prefixes: readonly string[]): readonly HiddenCaptures[] {
  return prefixes.map((prefix) => ({ ...keysBeginning(prefix), ...ALL_TIMES }));
}
