/**
 * The command line accepts what the last release accepted, and prints what it printed.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { loadCommands } from "../../../node/src/cli/groups.ts";
import { parse as parseWith } from "../../../node/src/cli/program.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { isRepeatable, linesOf } from "./command-lines.ts";
import { type Output, withoutAdditions } from "./command-output.ts";
import { readRecord } from "./records.ts";
import { playScenario } from "./scenario.ts";

/** By command, what replaces parts of its recorded output. */
type Changes = Readonly<Record<string, (recorded: Output) => Partial<Output>>>;

/** Deliberate differences. Give the reason for each. */
const CHANGED: Changes = {};

/** The options that the changelog tells users to add. */
const UPGRADE_STEPS: Readonly<Record<string, string>> = {
  "withdraw <hash>": "--erase",
  "withdraw <peer>": "--erase",
  "crawl <site>/": "--collection default",
};

test("accepts every command, operand and option of the release", async () => {
  const parse = async (args: readonly string[]): Promise<unknown> => parseWith(await loadCommands(args[0]), args);
  const refused: string[] = [];
  for (const synopsis of readRecord("commands")) {
    for (const args of linesOf(synopsis))
      await parse(args).catch((error: unknown) => refused.push(`${args.join(" ")}: ${String(error)}`));
    for (const term of synopsis.optional.filter((one) => one.endsWith("..."))) {
      const isKept = await isRepeatable(synopsis, term, parse).catch(() => false);
      if (!isKept) refused.push(`${synopsis.command} ${term}: cannot be repeated`);
    }
  }
  expect(refused).toEqual([]);
});

test("prints the output of the release, with its exit codes", async () => {
  const entries = readRecord("output");
  await using node = await startTestNode({ web: true });
  const commands = entries.map(({ command }) => [command, UPGRADE_STEPS[command] ?? []].flat().join(" "));
  const outputs = await playScenario(commands, node, runCommandInProcess);
  for (const [at, recorded] of entries.entries()) {
    const expected = { ...recorded, command: commands[at] ?? "", ...CHANGED[recorded.command]?.(recorded) };
    expect.soft(withoutAdditions(outputs[at]!, expected), recorded.command).toEqual(expected);
  }
});

test("only further members and further columns at the end count as additions", () => {
  const kept = (present: Partial<Output>, recorded: Partial<Output>): Output =>
    withoutAdditions({ command: "", exitCode: 0, ...present }, { command: "", exitCode: 0, ...recorded });
  expect(kept({ json: [[{ a: 1, b: 2 }, { b: 3 }]] }, { json: [[{ a: 2 }]] }).json).toEqual([[{ a: 1 }, { b: 3 }]]);
  const text = ["NAME  SIZE", "a  1", "", "done"];
  expect(kept({ text: ["NAME  SIZE  AGE", "a  1  2", "", "done"] }, { text }).text).toEqual(text);
  for (const changed of [
    ["NAME  AGE  SIZE", "a  2  1", "", "done"],
    ["NAME  SIZE", "a  1  2", "", "done"],
    ["NAME  SIZE  AGE", "a  1  2", "", "done  now"],
  ])
    expect(kept({ text: changed }, { text }).text).not.toEqual(text);
});
