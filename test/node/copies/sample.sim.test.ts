/** The cases that have leaked, and some that the seed chooses. `cases.ts` describes the enumeration. */
import { testSeed } from "../../testkit/seeded-random.ts";
import { casesIn, drawn, FEDERATIONS, named, nameOfCase, nameOfFederation } from "./cases.ts";
import { testFederation } from "./scenario.ts";

const DRAWN = 4;
const FIXED = {
  "chain, no block": [
    "A Public, B Public, C Public, C from B with copies, erasure after",
    "A Federation, B Federation then Public, C Federation then Public, C from B with copies, no restriction",
  ],
  "triangle, whitelist has C, A blocks C after": [
    "A Federation, B Federation, C Federation, C from A and B, no restriction",
    "A Public, B Federation then Public, C Federation then Public, C from A and B, federation after",
  ],
  "triangle, whitelist has C, C blocks A before": [
    "A Public, B Public, C Public, C from A and B with copies, no restriction",
  ],
};

for (const [name, names] of Object.entries(FIXED)) {
  const federation = named(FEDERATIONS, nameOfFederation, name);
  testFederation(name, federation, () => {
    const fixed = names.map((one) => named(casesIn(federation), nameOfCase, one));
    return [...fixed, ...drawn(federation, DRAWN, testSeed()).filter((one) => !names.includes(nameOfCase(one)))];
  });
}
