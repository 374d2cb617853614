/** Declares the commands for sources. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const WAIT = { "--wait": "Print the progress until the check has ended, then the status." } as const;

export const SOURCE_COMMANDS = {
  "source add": {
    description:
      "Creates or replaces a source of archive files. It may use only what `allowInBrowser` allows. Needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--collection NAME": "The collection for its files. Default: `default`.",
      "--in-place": "Serve the files from where they are, without a copy.",
      "--copy": "With `--in-place`: also copy them into the archive's own storage, in the background.",
      "--folder DIR": "A folder, with its subfolders.",
      "--url URL...": "The URL of a file. May be repeated.",
      "--s3 URL": "An S3 service. Needs `--bucket`.",
      "--azure URL": "An Azure storage account. Needs `--bucket`.",
      "--wasapi URL": "The `webdata` endpoint of a WASAPI service.",
      "--bucket NAME": "The bucket or container.",
      "--prefix PREFIX": "Only keys with this prefix.",
      "--region REGION": "The region of the S3 service.",
      "--credentials DIR": "The folder with the credentials.",
      "--schedule CRON": "When to check, in UTC. Default: every five minutes.",
      ...WAIT,
    },
  },
  "source list": {
    description: "Lists sources with their state. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "source show": {
    description: "Prints the status of a source, with the progress and the remaining time of a load.",
    operands: ["NAME"],
    options: { ...DATA, ...WAIT, ...JSON_OUTPUT },
  },
  "source check": {
    description: "Starts a check of all files of a source.",
    operands: ["NAME"],
    options: { ...DATA, ...WAIT },
  },
  "source remove": {
    description:
      "Removes a source. Copied files stay. Files in place are not served until it is added again. Nothing is deleted.",
    operands: ["NAME"],
    options: DATA,
  },
} as const satisfies Declarations;
