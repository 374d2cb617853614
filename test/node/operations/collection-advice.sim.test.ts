/** Commands say how to choose a collection in an archive that has none named `default`. */
import { expect, test } from "vitest";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";

test("a missing collection is refused with a remedy", async () => {
  await using node = await startTestNode();
  const run = (line: string) => runNodeCommand(...line.split(" "), "--data", node.dataDir);
  await run("collection add town --access Public");
  expect(await run("collection remove default")).toMatchObject({ exitCode: 0 });
  for (const line of [
    "withdraw-page example.org --reason asked",
    "withdraw-page example.org --reason asked --dry-run",
    `withdraw ${"0".repeat(64)} --trash`,
    "source add scans --folder /scans",
    "site list",
    "export",
  ])
    expect.soft((await run(line)).stderr, line).toContain("--collection NAME");
  expect(await run("site list --collection twon")).toMatchObject({
    exitCode: 1,
    stderr: 'archive-node: no collection "twon" here; see archive-node collection list\n',
  });
});
