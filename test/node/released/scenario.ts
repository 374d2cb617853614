/** Everyday commands against one running node, which has one file. They reach no other machine. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { CommandResult } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { type Output, outputOf } from "./command-output.ts";

const both = (command: string): readonly string[] => [command, `${command} --json`];

/** For new records. Tests run the commands of each record, so this list may change, but the file and the site may not. */
export const SCENARIO: readonly string[] = [
  "identity",
  ...both("warc check <file>"),
  "warc index <file>",
  "collection add maps --access Private",
  "collection set maps --min-copies 1 --target-copies 2 --full-text off",
  ...both("collection list"),
  ...both("search ferns --local"),
  ...both("cite https://example.org/ferns"),
  "cite https://example.org/ferns --format bibtex",
  "export",
  "site set example.org --title Plants --show featured",
  ...both("site list"),
  ...both("verify"),
  "appearance set --name Herbarium --accent-color #8a1538",
  ...both("appearance show"),
  "token create robot --role contributor --collection maps --days 30",
  ...both("token list"),
  "token revoke <token-id>",
  "watch add ferns --query ferns",
  ...both("watch list"),
  "watch remove ferns",
  "peer add none --node-id <peer> --name partner",
  // Otherwise the list would depend on whether the node has tried to reach it.
  "peer set partner --region north --weight 50 --suspend true",
  ...both("peer list"),
  "policy add nightly --peer partner --collection default --interval 1h",
  ...both("policy show nightly"),
  "policy remove nightly",
  ...both("policy list"),
  "peer block partner",
  "peer unblock partner",
  "peer remove partner",
  ...both("relay status"),
  ...["mirror", "source", "session", "campaign", "copy"].flatMap((group) => both(`${group} list`)),
  ...both("freed"),
  ...["group", "request", "trash"].flatMap((group) => both(`${group} list`)),
  ...both("collection files default"),
  "withdraw-page https://example.org/moss --reason Requested",
  "search moss --local",
  "withdraw <hash> --trash",
  "trash restore default --file <hash>",
  "withdraw <hash>",
  "crawl <site>/",
  // Failures.
  "colection list",
  "collection list --colour",
  "collection add Not_A_Name",
  "collection set unknown --min-copies 1",
  "token create robot",
  "token create robot --role king",
  "token revoke unknown",
  "search ferns --limit 0",
  "cite https://example.org/unknown",
  "peer remove unknown",
  ...both("policy show unknown"),
  "source show unknown",
  "group show unknown",
  "watch remove unknown",
  "withdraw <peer>",
  "backups",
  "warc check <folder>/unknown.warc",
];

/** Not compressed, so that its hash does not depend on the version of zlib. */
const FILE = Buffer.concat(
  ["ferns", "moss"].map((plant) =>
    warcRecord({
      uri: `https://example.org/${plant}`,
      date: "2020-05-31T12:00:00Z",
      block: httpResponse({ body: `<html lang="en"><title>About ${plant}</title><p>Where ${plant} grow.</p></html>` }),
    }),
  ),
);

/** These commands show background work. It has ended when their JSON matches. */
const SETTLED: Readonly<Record<string, RegExp>> = {
  "site list": /"isUpdating": ?false/,
  "watch list": /"checkedMs"/,
};

/** Runs the commands in order, with `--data` where they take it. */
export async function playScenario(
  commands: readonly string[],
  node: TestNode,
  run: (...args: readonly string[]) => Promise<CommandResult>,
): Promise<readonly Output[]> {
  await using folder = await tempDir("scenario");
  await using site = await startWebsite({ "/": "<title>Garden</title><p>A garden.</p>" });
  await using archive = new NodeArchive(node);
  const file = join(folder.path, "plants.warc");
  await writeFile(file, FILE);
  await archive.upload(FILE, "default", "?filename=plants.warc");
  await archive.searchable(sha256Of(FILE));
  const names = new Map([
    ["<file>", file],
    ["<folder>", folder.path],
    ["<data>", node.dataDir],
    ["<site>", site.url],
    ["<hash>", sha256Of(FILE)],
    ["<node>", node.nodeId],
    ["<peer>", "ab".repeat(32)],
  ]);
  const outputs: Output[] = [];
  for (const command of commands) {
    const args = command.split(" ").map((word) => word.replace(/<[a-z-]+>/, (name) => names.get(name) ?? name));
    const settled = SETTLED[command];
    if (settled !== undefined) {
      const isSettled = async () => settled.test((await run(...args, "--json", "--data", node.dataDir)).stdout);
      await waitUntil(`${command} --json to match ${String(settled)}`, isSettled, { deadlineMs: 60_000 });
    }
    const result = await run(...args, ...(args[0] === "warc" ? [] : ["--data", node.dataDir]));
    if (command.startsWith("token create") && result.exitCode === 0) {
      const { stdout } = await run("token", "list", "--json", "--data", node.dataDir);
      names.set("<token>", /^\S{32,}$/m.exec(result.stdout)?.[0] ?? "<token>");
      names.set("<token-id>", /"id": ?"([^"]+)"/.exec(stdout)?.[1] ?? "<token-id>");
    }
    outputs.push(outputOf(command, result, names));
  }
  return outputs;
}
