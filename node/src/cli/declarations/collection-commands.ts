/** Declares the commands for this archive's own collections. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const FULL_TEXT = {
  "--full-text STATE": "`off`: the text of its pages is not indexed or searched. Default: `on`.",
} as const;

export const COLLECTION_COMMANDS = {
  "collection list": {
    description: "Lists collections with their access level, custodians and numbers of copies. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "collection add": {
    description: "Creates a collection. Needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--access LEVEL": "Who may read it: `Public`, `Federation` or `Private`. Default: `Public`.",
      ...FULL_TEXT,
    },
  },
  "collection set": {
    description:
      "Sets who may mirror a collection, how many copies it should have, and whether its text is searched. Options that are not given stay, and an empty value restores the default. Needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--custodian PEER...":
        "A trusted peer that may copy every file, even of a restricted collection. Its administrators can read the files. Replaces the list.",
      "--holder PEER...":
        "Only these peers and the custodians may mirror it; `none`: only custodians. Default: all that may download its files.",
      "--min-copies N": "Fewer verified copies of a file are reported as too few.",
      "--target-copies N": "Desired number of copies, including that of this archive.",
      "--max-copies N": "Mirrors that divide the files delete surplus copies.",
      "--featured STATE": "`on`: the home page shows it first, and larger. Default: `off`.",
      ...FULL_TEXT,
    },
  },
  "collection holders": {
    description:
      "Lists which rules each holder has confirmed, and the files that only custodians can copy. Needs a running node.",
    operands: ["NAME"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "collection admit": {
    description:
      "Lets a trusted peer mirror a restricted collection, without the files that have hidden captures. The peer learns the excluded addresses. Needs a running node.",
    operands: ["NAME", "PEER"],
    options: DATA,
  },
  "collection copy": {
    description:
      "Copies the files of a collection that stay in place at its sources into the archive's own storage, in the background. They are served meanwhile. `source show` has the progress. Needs a running node.",
    operands: ["NAME"],
    options: { ...DATA, "--stop": "Leave the remaining files, and new ones, in place. Copies that exist are kept." },
  },
  "collection restore": {
    description:
      "Rebuilds this archive's collections from their mirrors. `URL` is the address of one of them, which becomes a trusted peer. Import the identity key first. Needs a running node.",
    operands: ["URL"],
    options: { ...DATA, "--node-id ID": "The node id that the mirror must have." },
  },
  "collection restores": {
    description: "Lists the collections whose restore from mirrors has not finished.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "collection reopen": {
    description:
      "Applies the present settings of a collection that is closed because its latest rules are lost. Check them first.",
    operands: ["NAME"],
    options: DATA,
  },
  "collection end-restore": {
    description: "Stops waiting for the files and holders of a collection that have not come back.",
    operands: ["NAME"],
    options: DATA,
  },
} as const satisfies Declarations;
