/** `docs/reference/command-line.md`, from the declarations of the commands. Pure. */

import { type Command, optionsOf, summaryOf, synopsisOf, TARGET_OPTIONS } from "../../node/src/cli/declaration.ts";
import { loadCommands } from "../../node/src/cli/groups.ts";
import { code, GENERATED, page, table } from "./markdown.ts";

const COMMANDS = await loadCommands();

export function commandLinePage(): string {
  const commands = Object.entries(COMMANDS);
  return page(
    "# Command line",
    GENERATED,
    `\`archive-node COMMAND --help\` shows the same in a terminal, and [the guide](../operate/manage.md#with-the-command-line) has examples. With \`--data\`, the commands \`crawl URL\`, \`crawl continue\`, \`peer\`, \`policy\` and \`withdraw\` work whether a node is running on the
data folder or not, except \`peer check\`, \`peer invite\` and \`peer accept\`. They work [in any pod](replicas.md#commands-in-any-pod). [Exit codes](errors.md#exit-codes).`,
    table(
      ["command", "effect"],
      commands.map(([name, declaration]) => [`[${code(name)}](#${name.replaceAll(" ", "-")})`, summaryOf(declaration)]),
    ),
    "## Options that name the archive",
    "Each command with `(--data DIR | --server URL)` in its usage line takes these options. One with `[--data DIR]` works only on a machine of the archive.",
    optionsTable({ options: TARGET_OPTIONS }),
    ...commands.flatMap(commandSection),
    "## Stopping a node",
    `On SIGTERM or Ctrl-C, \`serve\` refuses new uploads (503, \`draining\`), and gives running uploads, answers and transfers to peers up to 40
seconds to finish. Then it exits with 0. Copies that it was fetching continue after the next start.`,
  );
}

function optionsTable(declaration: Pick<Command, "options">): string {
  return table(
    ["option", "meaning"],
    optionsOf(declaration).map(({ term, help }) => [code(term), help]),
  );
}

function commandSection([name, declaration]: readonly [string, Command]): readonly string[] {
  return [
    `## ${name}`,
    `\`\`\`text\narchive-node ${name} ${synopsisOf(declaration)}\n\`\`\``,
    declaration.description,
    ...(declaration.options === undefined ? [] : [optionsTable(declaration)]),
  ];
}
