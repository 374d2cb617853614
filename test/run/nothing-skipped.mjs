/** For continuous integration: fails if the last `npm test` or `npm run test:system` lacked a tool. Node 20, no dependencies. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runScript } from "../../tools/scripts/script.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { hasFixtures } from "./optional-tools.mjs";
import { readLines, reportsOf } from "./reports.mjs";
import { avoidableSkips, countsLine, failedLines, totalOf } from "./summary.mjs";

await runScript(() => {
  const runs = ["standard", "system"].map((suite) =>
    JSON.parse(readFileSync(join(reportsOf(suite), "total.json"), "utf8")),
  );
  // The output of the system tests has pushed these far from the end of the log.
  const failures = readLines(join(reportsOf("standard"), "failures.ndjson"));
  if (runs[0].failed > 0) process.stdout.write(`npm test failed:\n${failedLines(runs[0], failures)}\n`);
  const total = totalOf(
    runs.flatMap(({ parts }) => parts),
    0,
  );
  const avoidable = avoidableSkips(total, hasFixtures());
  if (avoidable.length > 0)
    throw new PlainError(`A needed tool was missing, so these did not run:\n${avoidable.join("\n")}`);
  process.stdout.write(`Both commands:\n${countsLine(total)}\n`);
});
