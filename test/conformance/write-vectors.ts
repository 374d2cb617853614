/** `npm run conformance:vectors`: regenerates the vectors, after a signed structure was added. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeVectors } from "./vectors.ts";

writeFileSync(join(import.meta.dirname, "vectors/asfp-v1.json"), `${JSON.stringify(await makeVectors(), null, 2)}\n`);
