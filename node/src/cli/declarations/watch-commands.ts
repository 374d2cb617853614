/** Declares the commands for watches. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const WATCH_COMMANDS = {
  "watch add": {
    description:
      "Sends notifications when the text of a page changes, or a new page matches a search. It needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--url URL": "The page.",
      "--query TEXT": "The search.",
      "--collection NAME...": "A collection to watch. Default: all.",
      "--destination NAME...": "A destination to notify. Default: all.",
      "--pause-minutes NUMBER": "Minimum time between two notifications. Default: 60.",
    },
  },
  "watch list": {
    description: "Lists the watches, with their last notification and their problems.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "watch check": {
    description: "Checks a watch now, and sends what its pause allows.",
    operands: ["NAME"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "watch remove": {
    description: "Removes a watch.",
    operands: ["NAME"],
    options: DATA,
  },
} as const satisfies Declarations;
