/** `docs/reference/command-line.md`, from the declarations of the commands. Pure. */
import { COMMANDS } from "../../node/src/cli/declarations/all-commands.ts";
import { type Declaration, optionsOf, summaryOf, synopsisOf } from "../../node/src/cli/declarations/declaration.ts";
import { code, GENERATED, page, table } from "./markdown.ts";

export function commandLinePage(): string {
  const commands = Object.entries<Declaration>(COMMANDS);
  return page(
    "# Command line",
    GENERATED,
    `\`archive-node COMMAND --help\` shows the same in a terminal. The commands \`crawl\`, \`peer\`, \`policy\` and \`withdraw\` work whether a node is running on the
data folder or not, except \`peer check\`, \`peer invite\` and \`peer accept\`. They work [in any pod](../guides/replicas.md#commands-in-any-pod). [Exit codes](errors.md#exit-codes).`,
    table(
      ["command", "effect"],
      commands.map(([name, declaration]) => [`[${code(name)}](#${name.replaceAll(" ", "-")})`, summaryOf(declaration)]),
    ),
    ...commands.flatMap(commandSection),
    "## Stopping a node",
    `On SIGTERM or Ctrl-C, \`serve\` refuses new uploads (503, \`draining\`), and gives running uploads, answers and transfers to peers up to 40
seconds to finish. Then it exits with 0. Copies that it was fetching continue after the next start.`,
  );
}

function commandSection([name, declaration]: readonly [string, Declaration]): readonly string[] {
  const rows = optionsOf(declaration).map(({ term, help }) => [code(term), help]);
  return [
    `## ${name}`,
    `\`\`\`text\narchive-node ${name} ${synopsisOf(declaration)}\n\`\`\``,
    declaration.description,
    ...(rows.length === 0 ? [] : [table(["option", "meaning"], rows)]),
  ];
}
