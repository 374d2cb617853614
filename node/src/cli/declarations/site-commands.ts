/** Declares the commands for the sites of a collection. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const COLLECTION = { ...DATA, "--collection NAME": "Default: `default`." } as const;

export const SITE_COMMANDS = {
  "site list": {
    description: "Lists the sites that a collection shows. Needs a running node.",
    options: {
      ...COLLECTION,
      "--sort ORDER": "`featured` (default), `title`, `captures`, `newest` or `oldest`.",
      "--filter WORDS": "Only sites with these words in their host, title or description.",
      "--limit N": "At most this many, up to 1,000. Default: 100.",
      "--offset N": "Skip this many.",
      ...JSON_OUTPUT,
    },
  },
  "site set": {
    description: "Describes or features a site. What is not given stays as it is. Needs a running node.",
    operands: ["HOST"],
    options: {
      ...COLLECTION,
      "--title TEXT": "Replaces the title of its front page. An empty text removes it.",
      "--description TEXT": "Shown on its card and its page.",
      "--show HOW": "`featured` lists it first, `unlisted` not at all, `listed` like any other site.",
    },
  },
  "site reset": {
    description: "Removes what was set for a site. Needs a running node.",
    operands: ["HOST"],
    options: COLLECTION,
  },
} as const satisfies Declarations;
