/** `archive-node source`: the locations from which the archive gets files. */

import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { InPlaceStatus } from "../../contract/reports/in-place-status.ts";
import type { SourceConfig } from "../../contract/settings/sources.ts";
import type { SourceView } from "../../model/files/source-view.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand, listing } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands, Input } from "../declaration.ts";
import { given } from "../option-values.ts";
import { printable } from "../printable.ts";
import { columnsOf } from "../table.ts";
import { ADD_ACCOUNT } from "./source-account.ts";

const POLL_MS = 250;
const PROGRESS_MS = 5_000;

const WAIT = { "--wait": "Print the progress until the check has ended, then the status." } as const;

const SOURCE_ADD = {
  description:
    "Creates or replaces a source of archive files. Anything but public addresses without credentials must be listed in `allowInBrowser`. Needs a running node.",
  operands: ["NAME"],
  options: {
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
    "--schedule CRON": "When to check. Default: every five minutes, or less often for a large source in place.",
    "--time-zone NAME": "For the schedule, such as `Europe/Berlin`. Default: `UTC`.",
    ...WAIT,
  },
} as const;

export const COMMANDS: Commands = {
  "source add": archiveCommand({
    ...SOURCE_ADD,
    run: async (input, io) => {
      const { name, collection = "default", inPlace, copy, schedule, timeZone, wait } = input;
      const optional = given({ inPlace: inPlace || undefined, copy: copy || undefined, schedule, timeZone });
      await io.call("source-add", { name, collection, ...optional, from: locationOf(input) });
      if (wait) return showSource(io, name, wait);
      return io.say(`source ${name} added; to follow it, run archive-node source show ${name} --wait`);
    },
  }),
  "source add-account": ADD_ACCOUNT,
  "source list": archiveCommand({
    description: "Lists sources with their state. Needs a running node.",
    run: listing("source-list", {
      SOURCE: "name",
      ...columnsOf("collection", "state"),
      "IN PLACE": (source) => (source.inPlace === undefined ? "no" : "yes"),
      FILES: "importedFiles",
      PENDING: (source) => source.inPlace?.pendingFiles,
      LOCATION: (source) => printable(source.location),
    }),
  }),
  "source show": archiveCommand({
    description: "Prints the status of a source, with the progress and the remaining time of a load.",
    operands: ["NAME"],
    options: WAIT,
    run: ({ name, wait }, io) => showSource(io, name, wait),
  }),
  "source check": archiveCommand({
    description: "Starts a check of all files of a source.",
    operands: ["NAME"],
    options: WAIT,
    run: async ({ name, wait }, io) => {
      await io.call("source-check", { name });
      return wait ? showSource(io, name, wait) : io.say(`a check of ${name} has started`);
    },
  }),
  "source remove": archiveCommand({
    hasPreview: true,
    description:
      "Removes a source. Copied files stay. Files in place are not served until it is added again. Nothing is deleted.",
    operands: ["NAME"],
    run: async ({ name }, { call, say }) => {
      const { files = 0 } = (await call("source-show", { name })).inPlace ?? {};
      await call("source-remove", { name });
      const note =
        files === 0 ? "" : `; its ${files} files stay where they are, and are not served until it is added again`;
      return say(`source ${name} removed${note}`);
    },
  }),
};

/** With `--wait`, it fails if the source cannot be read. */
async function showSource({ call, show }: ArchiveIo, name: string, wait: boolean): Promise<number> {
  const read = () => call("source-show", { name });
  let source = await read();
  for (let waitedMs = POLL_MS; wait && isBusy(source); waitedMs += POLL_MS) {
    if (waitedMs % PROGRESS_MS === 0 && source.inPlace)
      warn((source.state === "checking" ? progressOf : copyProgressOf)(source.inPlace));
    await delay(POLL_MS);
    source = await read();
  }
  await show(source, linesOf(source).map(printable).join("\n"));
  const hasFailed =
    source.state === "failed" || source.state === "waiting" || source.inPlace?.copy?.problem !== undefined;
  return wait && hasFailed ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

function locationOf(input: Input<typeof SOURCE_ADD>): SourceConfig["from"] {
  const { folder, url, s3, azure, wasapi, bucket, prefix, region } = input;
  if ([folder, url[0], s3, azure, wasapi].filter((one) => one !== undefined).length !== 1)
    throw badUsage("give one of --folder, --url, --s3, --azure and --wasapi");
  if (folder !== undefined) return { folder: resolve(folder) };
  if (url.length > 0) return { urls: [...url] };
  if (wasapi === undefined && bucket === undefined) throw badUsage("--bucket NAME is missing");
  const credentials = input.credentials && resolve(input.credentials);
  return given({ s3, azure, wasapi, bucket, prefix, region, credentials }) as SourceConfig["from"];
}

const count = (files: number): string => `${files} ${files === 1 ? "file" : "files"}`;

function linesOf({ collection, location, managedBy, state, inPlace, importedFiles, problems }: SourceView): string[] {
  const files =
    inPlace === undefined
      ? [`imported:    ${count(importedFiles ?? 0)}`]
      : [
          `in place:    ${count(inPlace.files)}, ${inPlace.bytes} bytes`,
          ...(inPlace.pendingFiles === 0 ? [] : [`loading:     ${progressOf(inPlace)}`]),
          ...(inPlace.copy === undefined ? [] : [`copying:     ${copyProgressOf(inPlace)}`]),
          `not served:  ${inPlace.growingFiles} growing, ${inPlace.changedFiles} changed, ${inPlace.missingFiles} missing`,
        ];
  return [
    `location:    ${location}`,
    `collection:  ${collection}`,
    `managed by:  ${managedBy}`,
    `state:       ${state}`,
    ...files,
    ...problems.map((problem) => `problem:     ${problem}`),
  ];
}

function progressOf({ files, bytes, pendingFiles, pendingBytes, remainingSeconds }: InPlaceStatus): string {
  const percent = Math.floor((100 * bytes) / Math.max(1, bytes + pendingBytes));
  const left = remainingSeconds === undefined ? "" : `, about ${durationOf(remainingSeconds)} left`;
  return `${files} of ${files + pendingFiles} files, ${percent} %${left}`;
}

function copyProgressOf({ files, copy }: InPlaceStatus): string {
  const time = copy?.remainingSeconds === undefined ? "" : `, about ${durationOf(copy.remainingSeconds)}`;
  return `${files} files left${time}${copy?.problem === undefined ? "" : `; ${copy.problem}`}`;
}

function isBusy({ state, inPlace }: SourceView): boolean {
  const isCopying = inPlace?.copy !== undefined && inPlace.copy.problem === undefined && inPlace.files > 0;
  return state === "checking" || (isCopying && state !== "failed");
}

function durationOf(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}
