/**
 * All cases of copies between three archives. Select some by a part of their names, such as `-t "chain, no block, part 3 of"`.
 *
 * @module-tag full
 */
import { casesIn, FEDERATIONS, nameOfFederation } from "./cases.ts";
import { MOST_CASES, testFederation } from "./scenario.ts";

for (const federation of FEDERATIONS) {
  const cases = casesIn(federation);
  const parts = Math.ceil(cases.length / MOST_CASES);
  for (let part = 0; part < parts; part += 1)
    testFederation(`${nameOfFederation(federation)}, part ${part + 1} of ${parts}`, federation, () =>
      cases.filter((_one, index) => index % parts === part),
    );
}
