/** `archive-node status`, `audit` and `settings`: what needs attention, who has changed what, and what users have set. */
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { OperationResult } from "../../features/operations.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { timeText } from "../../web/ui/transfer-progress.ts";
import { archiveCommand, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given, numberOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";

export const COMMANDS: Commands = {
  status: archiveCommand({
    description:
      "Prints the problems of the archive, then its size, its backlog of text and its peers. Needs a running node. Exits with 1 if a problem is an error.",
    run: async (_input, { call, show }) => {
      const status = await call("status", {});
      await show(status, linesOf(status).map(printable).join("\n"));
      return status.problems.some(({ severity }) => severity === "error") ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
  audit: archiveCommand({
    description: "Lists the changes in the audit log, newest first. Needs a running node.",
    options: {
      "--limit N": "At most this many, up to 1,000.",
      "--after POSITION": "Continue an earlier list, which printed this position.",
    },
    run: async ({ limit: typed, after }, { call, show, json }) => {
      const limit = typed === undefined ? undefined : numberOf("--limit", typed, 1, 1_000);
      const page = await call("audit-list", given({ limit, after }));
      const table = tableOf(page.changes, {
        TIME: "at",
        AUTHOR: ({ author }) => author || "(access token)",
        ...columnsOf("action", "collection", "subject"),
      });
      return show(page, table, page.next !== undefined && !json && `for more, add --after=${printable(page.next)}`);
    },
  }),
  settings: archiveCommand({
    description:
      "Lists what was set in the browser, by command or through the API. `--json` adds the values, without secrets. Needs a running node.",
    run: listing("settings-list", columnsOf("kind", "key", "state")),
  }),
};

function backlogLines({ textBacklog }: OperationResult<"status">): string[] {
  if (textBacklog === undefined) return [];
  const { files, bytes, remainingSeconds: seconds } = textBacklog;
  const left = seconds === undefined ? "remaining time unknown" : `about ${timeText(seconds)} left (estimate)`;
  const size = bytes > 0 ? ` (${FORMATS.en.size(bytes)})` : "";
  return [`to index:     ${files}${size}, ${left}`];
}

function linesOf(status: OperationResult<"status">): string[] {
  const { name, nodeId, phase, collections, files, bytes, peers, problems } = status;
  const related = Map.groupBy(problems, ({ sameCauseAs }) => sameCauseAs);
  const errorsFirst = [...problems.entries()].sort(
    ([, one], [, other]) => Number(other.severity === "error") - Number(one.severity === "error"),
  );
  const causes = errorsFirst.flatMap(([at, { code, severity, subject, message, remedy, sameCauseAs }]) => {
    if (sameCauseAs !== undefined) return [];
    const others = (related.get(at) ?? []).map((one) => `  same cause: ${one.severity}: ${one.subject} [${one.code}]`);
    return [`${severity}: ${subject}: ${message}`, `  ${remedy} [${code}]`, ...others];
  });
  return [
    ...(problems.length === 0 ? ["no problems"] : causes),
    "",
    `name:         ${name}`,
    `node id:      ${nodeId}`,
    `phase:        ${phase}`,
    `collections:  ${collections}`,
    `files:        ${files} (${FORMATS.en.size(bytes)})`,
    ...backlogLines(status),
    ...(status.lastFixityAt === undefined ? [] : [`fixity pass:  last complete at ${status.lastFixityAt}`]),
    `peers:        ${peers.alive} of ${peers.total} alive`,
  ];
}
