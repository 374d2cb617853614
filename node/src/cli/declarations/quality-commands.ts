/** Declares the command that checks an archived page. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const QUALITY_COMMANDS = {
  check: {
    description:
      "Replays the newest capture of a page in a browser, and prints the resources that it lacks. It uses the replay mode that readers get, and waits until no crawl runs.",
    operands: ["URL"],
    options: {
      ...DATA,
      "--collection NAME": "The collection of the page. Default: `default`.",
      "--fetch": "Fetch what is missing, from trusted peers or the live sites.",
      "--private": "With `--fetch`: the site of the page may be in a private network.",
      ...JSON_OUTPUT,
    },
  },
} as const satisfies Declarations;
