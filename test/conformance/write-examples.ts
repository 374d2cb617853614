/** `npm run conformance:examples`: records the examples in the protocol reference again, after messages have changed. */
import { writeExamples } from "./page-examples.ts";
import { recordExamples } from "./record-examples.ts";
import { startVectorNodes } from "./vector-nodes.ts";

await using nodes = await startVectorNodes({ a: 9443, b: 9444 });
writeExamples(await recordExamples(nodes));
