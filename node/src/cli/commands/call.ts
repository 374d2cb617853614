/** `archive-node call`: runs any operation by its name. */
import type { TObject } from "typebox";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { readInputText } from "../input-file.ts";

export const COMMANDS: Commands = {
  call: archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description:
      "Runs an operation by its name, with a JSON object as its input, and prints the result. The exit code says " +
      "only whether the archive accepted the call. The reference of operations lists their names.",
    operands: ["OPERATION", "[FIELDS]"],
    options: { "--input FILE": "Read the JSON from a file, or with `-` from standard input. Use it for secrets." },
    run: async ({ operation: name, fields, input: file }, { call, show }) => {
      if (fields !== undefined && file !== undefined) throw badUsage("give either FIELDS or --input");
      const input = parsed(file === undefined ? (fields ?? "{}") : await readInputText(file));
      const [{ operationNamed }, { unknownField }] = await Promise.all([
        import("../../features/operations.ts"),
        import("../../operations/unknown-fields.ts"),
      ]);
      const operation = operationNamed(name);
      if (operation === undefined) throw badUsage(`there is no operation "${name}"`);
      // A stopped archive would ignore it.
      const unknown = unknownField(operation.input as TObject, input);
      if (unknown !== undefined) throw badUsage(`${unknown}: is unknown`);
      const result: unknown = await call(name as never, input as never);
      return show(result, JSON.stringify(result, undefined, 2));
    },
  }),
};

/** The message of the parser would quote the text, which may contain a secret. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw badUsage(`the input must be JSON, such as '{"name": "news"}'`);
  }
}
