/** `archive-node watch add|list|check|remove`: notifications about a page or a search. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { OperationResult } from "../../features/operations.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { printable } from "../printable.ts";
import { type Columns, tableOf } from "../table.ts";

const COLUMNS: Columns<OperationResult<"watch-show">> = {
  NAME: "name",
  "PAGE OR SEARCH": ({ url, query = "" }) => printable(url ?? query),
  OWNER: "owner",
  "LAST SENT": ({ sentMs }) => (sentMs === undefined ? "-" : `${new Date(sentMs).toISOString().slice(0, 19)}Z`),
  STATE: ({ problems, isWaiting }) => printable(problems.join("; ")) || (isWaiting ? "waiting to send" : "watching"),
};

export const COMMANDS: Commands = {
  "watch add": archiveCommand({
    description: "Sends notifications when a page changes, or a new page matches a search. It needs a running node.",
    operands: ["NAME"],
    options: {
      "--url URL": "The page.",
      "--query TEXT": "The search.",
      "--collection NAME...": "A collection to watch. Default: all.",
      "--destination NAME...": "A destination to notify. Default: all.",
      "--pause-minutes NUMBER": "Minimum time between two notifications. Default: 60.",
    },
    run: async ({ name, url, query, collection, destination, pauseMinutes }, { call, say }) => {
      if ((url === undefined) === (query === undefined)) throw badUsage("give either --url or --query");
      if (pauseMinutes !== undefined && !/^\d{1,9}$/.test(pauseMinutes))
        throw badUsage("--pause-minutes takes a number");
      const { problems } = await call("watch-add", {
        name,
        ...given({ url, query }),
        ...(collection.length > 0 && { collections: [...collection] }),
        ...(destination.length > 0 && { destinations: [...destination] }),
        ...(pauseMinutes !== undefined && { pauseMinutes: Number(pauseMinutes) }),
      });
      return say(`watch ${name} added`, ...problems.map(printable));
    },
  }),
  "watch list": archiveCommand({
    description: "Lists the watches, with their last notification and their problems.",
    run: listing("watch-list", COLUMNS),
  }),
  "watch check": archiveCommand({
    description: "Checks a watch now, and sends what its pause allows. Exits with 1 if the check fails.",
    operands: ["NAME"],
    run: async ({ name }, { call, show }) => {
      const before = await call("watch-show", { name });
      const watch = await call("watch-check", { name });
      await show(watch, tableOf([watch], COLUMNS));
      // A problem may also be about a destination. Only a check that succeeds changes the time.
      return watch.problems.length > 0 && watch.checkedMs === before.checkedMs ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
  "watch remove": archiveCommand({
    hasPreview: true,
    description: "Removes a watch.",
    operands: ["NAME"],
    run: changing("watch-remove", ({ name }) => `watch ${name} removed`),
  }),
};
