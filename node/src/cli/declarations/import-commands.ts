/** Declares the command that takes over an installation of other software. */
import type { Declarations } from "./declaration.ts";

export const IMPORT_COMMANDS = {
  "import pywb": {
    description:
      "Translates a pywb installation to collections, access rules and sources whose files stay in place. `DIR` is " +
      "the folder in which pywb runs, and is only read. Prints the plan and what cannot be translated; without " +
      "`--config` or `--archive-node` it does nothing else. Exits with 1 if it had to keep a collection private.",
    operands: ["DIR"],
    options: {
      "--config FILE": "Creates this configuration file for `serve`, or updates the imported entries in it.",
      "--archive-node FILE":
        "Reads the manifest of an ArchiveNode (`-`: standard input), and prints it with the imported entries. The plan goes to standard error.",
      "--claim NAME=FOLDER...": "With `--archive-node`: a PersistentVolumeClaim, and where it is mounted now.",
      "--claims-in FOLDER": "With `--archive-node`: each folder in this one is the claim of that name.",
      "--data DIR": "The data folder of the running archive, whose collections must not be opened by the import.",
      "--access LEVEL":
        "`Public`, `Federation` or `Private`. Default: `Public`, or the stricter level that a collection has already.",
      "--all-files": "Also publish files that no local index of pywb names.",
      "--user NAME...": "Adds a private collection with the rules for this user of pywb.",
      "--collection NAME...": "Imports only this collection.",
      "--rename OLD=NEW...": "Another name for a collection. Links with the old one keep working.",
      "--custodian NAME=NODE_ID...":
        "With `--config` or `--archive-node`: lets this peer mirror a restricted collection.",
      "--pywb-path PATH": "The path of `DIR` in pywb's settings, such as `/webarchive` in its container.",
      "--pywb-config FILE": "pywb's settings, if they are not `config.yaml` in `DIR`.",
    },
  },
} as const satisfies Declarations;
