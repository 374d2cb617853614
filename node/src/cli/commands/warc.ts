/** `archive-node warc`: reads archive files without an archive. */
import { type Commands, command, JSON_OUTPUT } from "../declaration.ts";
import { runWarcCheck } from "../warc-check.ts";
import { runWarcIndex } from "../warc-index.ts";

export const COMMANDS: Commands = {
  "warc check": command({
    description:
      "Reads archive files and reports damage. Exits with 0: no damage, 1: damage, 2: a file cannot be read.",
    operands: ["FILE..."],
    options: JSON_OUTPUT,
    isInterruptible: true,
    run: runWarcCheck,
  }),
  "warc index": command({
    description:
      "Prints the captures of archive files as sorted CDXJ. Exits like `warc check`, but ignores warnings such as wrong digests.",
    operands: ["FILE..."],
    isInterruptible: true,
    run: runWarcIndex,
  }),
};
