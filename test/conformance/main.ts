/** `npm run conformance -- --url https://host:port [--node-id ID]`: prints for each rule whether a node passes it. */
import { parseArgs } from "node:util";
import { findings } from "./run.ts";

const USAGE = "usage: npm run conformance -- --url https://host:port [--node-id ID]";

function options(): { readonly url: string; readonly nodeId: string | undefined } {
  try {
    const { values } = parseArgs({ options: { url: { type: "string" }, "node-id": { type: "string" } } });
    const { url, "node-id": nodeId } = values;
    if (url !== undefined && URL.canParse(url) && new URL(url).protocol === "https:") return { url, nodeId };
    console.error(`--url must be the https:// address of a node, without a path\n${USAGE}`);
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
  }
  process.exit(2);
}

const counts = { pass: 0, fail: 0, skip: 0 };
for await (const { id, says, result, reason } of findings(options())) {
  counts[result] += 1;
  console.log(`${result}  ${id}: ${says}${reason === undefined ? "" : `\n      ${reason}`}`);
}
console.log(`\n${counts.pass} kept, ${counts.fail} broken, ${counts.skip} not applicable`);
process.exitCode = counts.fail > 0 ? 1 : 0;
