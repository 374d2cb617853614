/** Runs every command up to its first change, and compares that with its dry run. The cases come from the declarations. */
import { expect, test } from "vitest";
import { processIo } from "../../../node/src/cli/command-io.ts";
import { type Command, optionsOf } from "../../../node/src/cli/declaration.ts";
import { DRY_RUN } from "../../../node/src/cli/dry-run.ts";
import { loadCommands } from "../../../node/src/cli/groups.ts";
import { parse } from "../../../node/src/cli/program.ts";
import { OPERATIONS, operationNamed } from "../../../node/src/features/operations.ts";

const COMMANDS = await loadCommands();
/** Valid as a hash, a node id and most names. */
const ID = "a".repeat(64);
/** As much as commands need to reach their change. Any other call fails. */
const RESULTS: Readonly<Record<string, unknown>> = {
  "collection-show": { group: "town" },
  "decision-list": { decisions: [{ id: ID, choices: [{ name: ID, operation: "mirror-consent" }] }] },
  "group-show": { members: [{ nodeId: ID, name: "Town" }], lostMembers: [] },
  "mirror-show": { entry: { value: { name: "town", peer: ID, collection: "town" } } },
  "peer-list": [],
  "peer-list-all": { peers: [], others: [] },
  "source-show": {},
};

type Sent = readonly [operation: string, input: { readonly command?: { readonly action: string } }];

async function lastCall(args: readonly string[]): Promise<Sent | undefined> {
  const sent: Sent[] = [];
  const call = async (...[name, input]: Sent) => {
    sent.push([name, input]);
    return RESULTS[name] ?? Promise.reject(new Error("the command ends here"));
  };
  const server = { url: "", tokenFile: undefined, caFile: undefined, client: { call } as never };
  const io = processIo(true, new AbortController().signal, {
    write: (_text, done) => {
      done();
      return true;
    },
  });
  const { name, input } = parse(COMMANDS, args);
  await Promise.allSettled([COMMANDS[name]?.run(input as never, io, server)]);
  return sent.at(-1);
}

function argumentsOf(name: string, command: Command): readonly string[] {
  const required = optionsOf(command).flatMap(({ term, isRequired }) =>
    isRequired ? term.replace(/ .*/, `=${ID}`) : [],
  );
  const choice = name === "withdraw" ? ["--trash"] : [];
  return [...name.split(" "), ...(command.operands ?? []).map(() => ID), ...required, ...choice];
}

/** Only one action of `campaign-change` has a preview. */
const hasPreview = ([name, { command }]: Sent = ["", {}]): boolean =>
  operationNamed(name)?.preview !== undefined && (name !== "campaign-change" || command?.action === "uninvite");

test("a command has --dry-run if its change has a preview, and then asks for that with the same input", async () => {
  for (const [name, command] of Object.entries(COMMANDS).filter(
    ([one, { hasTarget }]) => hasTarget && one !== "call",
  )) {
    const args = argumentsOf(name, command);
    const change = await lastCall(args);
    const hasOption = command.options?.["--dry-run"] === DRY_RUN["--dry-run"];
    expect.soft(hasOption, name).toBe(hasPreview(change));
    if (hasOption)
      expect.soft(await lastCall([...args, "--dry-run"]), name).toEqual([`${change?.[0]}.preview`, change?.[1]]);
  }
});

test("call --dry-run sends no change under its own name", async () => {
  for (const [name] of Object.entries(OPERATIONS).filter(([, { audit }]) => audit !== "read-only"))
    expect(await lastCall(["call", name, "--dry-run"])).toEqual([`${name}.preview`, {}]);
  expect(await lastCall(["call", "withdraw.preview", "--dry-run"])).toEqual(["withdraw.preview", {}]);
});
