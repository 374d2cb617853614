/** Declares the commands of the copy map. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const COPY_COMMANDS = {
  copies: {
    description:
      "Prints how many verified copies the collections have, and where. With a collection, prints its holders.",
    operands: ["[NAME]"],
    options: {
      ...DATA,
      "--collection NAME": "Instead of the operand, for a collection that is called like a subcommand.",
      "--at-risk": "List the collection's files that have too few copies. With `--json`, one on each line.",
      ...JSON_OUTPUT,
    },
  },
  "copies verify": {
    description:
      "Makes all holders check their copies of a collection, and shows the progress. Exits with 1 unless all of them finish and find no damage.",
    operands: ["COLLECTION"],
    options: { ...DATA, "--detach": "Return once the holders have been asked.", ...JSON_OUTPUT },
  },
  "copies fetch": {
    description: "Adds a file that only other holders have to a collection. `copies --at-risk` lists the hashes.",
    operands: ["COLLECTION", "HASH"],
    options: DATA,
  },
  "copies report": {
    description: "Writes a dated, signed report about the copies of a collection.",
    operands: ["COLLECTION"],
    options: {
      ...DATA,
      "--format FORMAT":
        "`html` for a printable summary, or `csv` for every file. Default: `csv` if the output file ends in `.csv`, otherwise `html`.",
      "--output FILE": "Default: standard output.",
    },
  },
  "copies check-report": {
    description: "Checks the signature of a report, without a node or a network.",
    operands: ["FILE"],
    options: { "--node-id ID": "The archive that must have signed it.", ...JSON_OUTPUT },
  },
} as const satisfies Declarations;
