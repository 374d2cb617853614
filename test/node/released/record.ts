/** `npm run record-release -w test`: writes the records of the last release in `node/released`. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import type { TObject } from "typebox";
import { releasedFolder, releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import type { CommandResult } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type OpenApiDocument, routesOf } from "./api-routes.ts";
import { isRepeatable, type Synopsis, synopsisIn } from "./command-lines.ts";
import { writeContract, writeRecord } from "./records.ts";
import { playScenario, SCENARIO } from "./scenario.ts";

/** Modules of the release. A release that has moved them needs other paths. */
const PARSER = "node/src/cli/program.ts";
const COMMANDS = "node/src/cli/groups.ts";
const CONTRACT = "node/src/contract/index.ts";
const SOCKET_COMMANDS = "node/src/features/operations.ts";
const COMMAND_MS = 60_000;

const folder = await releasedFolder(LAST_RELEASE);
const program = await releasedProgram(LAST_RELEASE);
process.env["ARCHIVE_TEST_BUNDLE"] = "1";

function run(...args: readonly string[]): Promise<CommandResult> {
  return new Promise((done) => {
    execFile(process.execPath, [program, ...args], { timeout: COMMAND_MS }, (error, stdout, stderr) => {
      done({ exitCode: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
    });
  });
}

async function recordCommands(): Promise<void> {
  const { helpText, parse } = (await import(join(folder, PARSER))) as {
    readonly helpText: (commands: object, args: readonly string[]) => string;
    readonly parse: (commands: object, args: readonly string[]) => unknown;
  };
  const { loadCommands } = (await import(join(folder, COMMANDS))) as {
    readonly loadCommands: (word?: string) => Promise<object>;
  };
  const commands = await loadCommands();
  const parseArguments = async (args: readonly string[]) => parse(await loadCommands(args[0]), args);
  const synopses: Synopsis[] = [];
  for (const command of Object.keys(commands)) {
    const synopsis = synopsisIn(helpText(commands, command.split(" ")), command);
    const marked = async (term: string): Promise<string> =>
      term.includes(" ") && (await isRepeatable(synopsis, term, parseArguments)) ? `${term}...` : term;
    synopses.push({ ...synopsis, optional: await Promise.all(synopsis.optional.map(marked)) });
  }
  writeRecord("commands", synopses);
}

async function recordSocket(): Promise<void> {
  const { OPERATIONS } = (await import(join(folder, SOCKET_COMMANDS))) as {
    readonly OPERATIONS: Readonly<Record<string, { readonly input: TObject }>>;
  };
  // A parameter with the name `description` is an object.
  const withoutTexts = (key: string, value: unknown): unknown =>
    ["description", "x-absent"].includes(key) && typeof value === "string" ? undefined : value;
  const commands = Object.entries(OPERATIONS).map(([name, { input }]) => ({
    name,
    parameters: JSON.parse(JSON.stringify(input, withoutTexts)) as TObject,
  }));
  writeRecord("socket", commands);
}

async function recordContract(): Promise<void> {
  const { NodeConfigSchema, DOCUMENTS, AdminStatusSchema } = (await import(
    join(folder, CONTRACT)
  )) as typeof import("../../../node/src/contract/index.ts");
  writeContract({
    config: NodeConfigSchema,
    trust: DOCUMENTS.trust.schema,
    federation: DOCUMENTS.federation.schema,
    adminStatus: AdminStatusSchema,
  });
}

async function recordRunningNode(): Promise<void> {
  await using node = await startArchiveNode({ program, web: true });
  const response = await fetch(`${node.webUrl}/api/v1/openapi.json`);
  writeRecord("routes", routesOf((await response.json()) as OpenApiDocument));
  writeRecord("output", await playScenario(SCENARIO, node, run));
}

await recordCommands();
await recordSocket();
await recordContract();
await recordRunningNode();
