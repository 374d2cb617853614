/**
 * All cases of copies between three archives. Select some by a part of their names, such as `-t "round 1, chain, no block"`.
 *
 * @module-tag full
 */
import { FEDERATIONS, nameOfFederation, roundsIn } from "./cases.ts";
import { MOST_CASES, testFederation } from "./scenario.ts";

for (const federation of FEDERATIONS)
  for (const [round, cases] of roundsIn(federation).entries()) {
    const parts = Math.ceil(cases.length / MOST_CASES);
    for (let part = 0; part < parts; part += 1)
      testFederation(
        `round ${round + 1}, ${nameOfFederation(federation)}, part ${part + 1} of ${parts}`,
        federation,
        () => cases.filter((_one, index) => index % parts === part),
      );
  }
