/** `archive-node source`: the locations from which the archive gets files. */
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { InPlaceStatus } from "../contract/in-place-status.ts";
import type { SourceConfig } from "../contract/settings/sources.ts";
import type { SourceView } from "../contract/source-view.ts";
import { badUsage } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

const POLL_MS = 250;
const PROGRESS_MS = 5_000;

export async function sourceAdd(input: Input<"source add">): Promise<number> {
  const { data, name, collection = "default", inPlace, copy, schedule, wait } = input;
  const dataDir = dataFolderOf(data);
  const optional = { ...(inPlace && { inPlace }), ...(copy && { copy }), ...(schedule !== undefined && { schedule }) };
  await commandOn(dataDir, "source-add", { name, collection, ...optional, from: locationOf(input) });
  if (wait) return sourceShow({ data, name, wait, json: false });
  return printed(`source ${name} added; to follow it, run archive-node source show ${name} --wait\n`);
}

export async function sourceList({ data, json }: Input<"source list">): Promise<number> {
  const sources = await commandOn(dataFolderOf(data), "source-list", {});
  if (json) return printed(`${JSON.stringify(sources)}\n`);
  return printed(
    tableOf(sources, {
      SOURCE: (source) => source.name,
      COLLECTION: (source) => source.collection,
      STATE: (source) => source.state,
      "IN PLACE": (source) => (source.inPlace === undefined ? "no" : "yes"),
      FILES: (source) => String(source.importedFiles ?? "-"),
      PENDING: (source) => String(source.inPlace?.pendingFiles ?? "-"),
      LOCATION: (source) => printable(source.location),
    }),
  );
}

/** With `--wait`, it fails if the source cannot be read. */
export async function sourceShow({ data, name, wait, json }: Input<"source show">): Promise<number> {
  const show = () => commandOn(dataFolderOf(data), "source-show", { name });
  let source = await show();
  for (let waitedMs = POLL_MS; wait && isBusy(source); waitedMs += POLL_MS) {
    if (waitedMs % PROGRESS_MS === 0 && source.inPlace)
      process.stderr.write(`${(source.state === "checking" ? progressOf : copyProgressOf)(source.inPlace)}\n`);
    await delay(POLL_MS);
    source = await show();
  }
  printed(`${json ? JSON.stringify(source) : linesOf(source).map(printable).join("\n")}\n`);
  const hasFailed =
    source.state === "failed" || source.state === "waiting" || source.inPlace?.copy?.problem !== undefined;
  return wait && hasFailed ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

export async function sourceCheck({ data, name, wait }: Input<"source check">): Promise<number> {
  await commandOn(dataFolderOf(data), "source-check", { name });
  return wait ? sourceShow({ data, name, wait, json: false }) : printed(`a check of ${name} has started\n`);
}

export async function sourceRemove({ data, name }: Input<"source remove">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const { files = 0 } = (await commandOn(dataDir, "source-show", { name })).inPlace ?? {};
  await commandOn(dataDir, "source-remove", { name });
  const note =
    files === 0 ? "" : `; its ${files} files stay where they are, and are not served until it is added again`;
  return printed(`source ${name} removed${note}\n`);
}

function locationOf(input: Input<"source add">): SourceConfig["from"] {
  const { folder, url, s3, azure, wasapi, bucket, prefix, region } = input;
  if ([folder, url[0], s3, azure, wasapi].filter((given) => given !== undefined).length !== 1)
    throw badUsage("give one of --folder, --url, --s3, --azure and --wasapi");
  if (folder !== undefined) return { folder: resolve(folder) };
  if (url.length > 0) return { urls: [...url] };
  if (wasapi === undefined && bucket === undefined) throw badUsage("--bucket NAME is missing");
  const credentials = input.credentials && resolve(input.credentials);
  const fields = Object.entries({ s3, azure, wasapi, bucket, prefix, region, credentials });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined)) as SourceConfig["from"];
}

function linesOf({ collection, location, managedBy, state, inPlace, importedFiles, problems }: SourceView): string[] {
  const files =
    inPlace === undefined
      ? [`imported:    ${importedFiles ?? 0} files`]
      : [
          `in place:    ${inPlace.files} files, ${inPlace.bytes} bytes`,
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

function printed(text: string): number {
  process.stdout.write(text);
  return EXIT_CODES.ok;
}
