/** `archive-node decision`: lists what waits for a decision, and carries out a choice. */
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { OperationName, OperationResult } from "../../features/operations.ts";
import { OperationError } from "../../operations/errors.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { printable } from "../printable.ts";

export const COMMANDS: Commands = {
  "decision list": archiveCommand({
    description:
      "Lists what waits for a decision, with its id and choices. Needs a running node. Exits with 1 if the list is incomplete.",
    run: async (_input, { call, show }) => {
      const list = await call("decision-list", {});
      await show(list, linesOf(list).map(printable).join("\n").trimEnd() || "nothing waits for a decision");
      return list.failures.length > 0 ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
  "decision make": archiveCommand({
    description: "Carries out one of the choices that `decision list` shows. Needs a running node.",
    operands: ["ID", "CHOICE"],
    options: { "--note TEXT": "A comment for the archive that has sent a withdrawal request." },
    hasPreview: true,
    removesCopies: true,
    run: async ({ id, choice: typed, note }, { call, say }) => {
      const decision = (await call("decision-list", {})).decisions.find((one) => one.id === id);
      if (decision === undefined)
        throw new OperationError("ENTRY_UNKNOWN", { noun: "waiting decision", name: id, listedBy: "decision list" });
      const { choices, subject, takesNote } = decision;
      const choice = choices.find(({ name }) => name === typed);
      if (choices.length === 0) throw badUsage(`this decision is made on the page ${decision.path}`);
      if (choice === undefined) throw badUsage(`CHOICE must be one of: ${choices.map(({ name }) => name).join(", ")}`);
      if (note !== undefined && !takesNote) throw badUsage("this decision takes no --note");
      await call(choice.operation as OperationName, { ...choice.input, ...given({ note }) } as never);
      return say(printable(`decided on ${subject}: ${choice.name}`));
    },
  }),
};

function linesOf({ decisions, failures }: OperationResult<"decision-list">): string[] {
  return [
    ...decisions.flatMap(({ id, path, happened, details, follows, choices }) => [
      happened,
      ...details.map((line) => `  - ${line}`),
      `  ${follows}`,
      `  id:       ${id}`,
      choices.length === 0 ? `  page:     ${path}` : `  choices:  ${choices.map(({ name }) => name).join(", ")}`,
      "",
    ]),
    ...failures.map(({ source, message }) => `error: the decisions of ${source} are missing: ${message}`),
  ];
}
