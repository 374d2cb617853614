/** Declares the commands for stored files and archive files. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const COLLECTION = { "--collection NAME": "Its collection. Default: `default`." } as const;

export const FILE_COMMANDS = {
  withdraw: {
    description:
      "Permanently removes a file from a collection, with its captures and its text. The bytes are deleted when " +
      "no other collection has the file. Sync from peers does not restore it; an upload does only with " +
      "`?again=true`.",
    operands: ["HASH"],
    options: { ...DATA, ...COLLECTION },
  },
  "withdraw-page": {
    description:
      "Hides the captures of a URL, including future ones. A trailing `*` makes the URL a prefix. The stored " +
      "files keep the captures, and only token holders can download them.",
    operands: ["ADDRESS"],
    options: {
      ...DATA,
      ...COLLECTION,
      "--reason TEXT": { required: "Internal note for the archive's staff." },
      "--from TIME": "Only captures since this year, month or day, such as `2014-05-31` or `31 May 2014`.",
      "--to TIME": "Only captures up to this time.",
      "--silent": "Do not tell readers who open the page that it was withdrawn.",
    },
  },
  free: {
    description:
      "Deletes this node's copy of a file after enough trusted peers have proven that they have it and promised " +
      "to keep it. Needs a running node. A policy copies the file back only if it requires a number of copies " +
      "and too few are left.",
    operands: ["HASH"],
    options: { ...DATA, ...COLLECTION, ...JSON_OUTPUT },
  },
  freed: {
    description: "Lists the copies that `free` deleted, and the peers that keep the files. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  verify: {
    description:
      "Reads all stored files, and lists those that are missing or damaged. The node repairs them from its " +
      "peers. Needs a running node. Exits with 1 if some are not repaired yet. " +
      "In an archive with read replicas, it checks only the pod in which it runs.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  rebuild: {
    description: "Rebuilds all indexes from the stored files, on a stopped node.",
    options: {
      "--data DIR": "The data folder. Optional if the configuration file names one.",
      "--config FILE": "Configuration file. Needed if files are in a bucket.",
      "--adopt COLLECTION":
        "Collection for files that neither the journal nor the previous catalog assigns to one. If omitted, they " +
        "remain stored but are not shown.",
    },
  },
  "warc check": {
    description:
      "Reads archive files and reports damage. Exits with 0: no damage, 1: damage, 2: a file cannot be read.",
    operands: ["FILE..."],
    options: JSON_OUTPUT,
  },
  "warc index": {
    description: "Prints the captures of archive files as sorted CDXJ. Exits like `warc check`.",
    operands: ["FILE..."],
  },
} as const satisfies Declarations;
