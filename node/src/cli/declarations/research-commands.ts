/** Declares the commands for citations and exports. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const RESEARCH_COMMANDS = {
  cite: {
    description: "Prints the permanent link of a capture, or its reference. Needs a running node.",
    operands: ["URL"],
    options: {
      ...DATA,
      "--collection NAME": "The collection of the page. Default: any.",
      "--time TIME": "The capture nearest to this time, such as `2014-05-31`. Default: the newest.",
      "--format FORMAT": "`link`, `apa`, `chicago`, `bibtex` or `ris`. Default: `link`.",
      ...JSON_OUTPUT,
    },
  },
  "cite verify": {
    description:
      "Finds the capture of a citation here or at a trusted peer, and checks its digest. The link may be that of any archive.",
    operands: ["LINK"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  export: {
    description:
      "Prints the captures, texts or links of a collection or a search as JSON Lines. Fails if the export is cut off. Needs a running node.",
    options: {
      ...DATA,
      "--collection NAME...": "The collection. Default: `default`. A search takes several, and by default all.",
      "--query TEXT": "Export what this search finds.",
      "--from TIME": "With `--query`: only captures from this time on.",
      "--to TIME": "With `--query`: only captures up to this time.",
      "--sort ORDER": "With `--query`: `newest` or `oldest`. Default: no particular order.",
      "--rows KIND": "`captures`, `texts` or `links`. Default: `captures`.",
    },
  },
} as const satisfies Declarations;
