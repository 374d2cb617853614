/** `archive-node coverage`: prints which archives hold the sites of a list. */
import { firstMoment } from "../contract/address-in-time.ts";
import { CHECK_SCOPES, SITE_FILTERS, START_PAGES } from "../contract/coverage.ts";
import { dateProblemText, parseDate } from "../contract/date-input.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import {
  CSV_HEADER,
  checkMessage,
  csvLineOf,
  holdersText,
  seedLineOf,
  siteMessage,
} from "../features/coverage/exports.ts";
import type { CheckedArchive, CheckStatus } from "../federation/coverage/coverage-service.ts";
import { CoverageError } from "../federation/coverage/errors.ts";
import { readSiteList, type SiteList } from "../federation/coverage/site-list.ts";
import { badUsage } from "../platform/config/errors.ts";
import { skippedText } from "../platform/url-lists/url-list.ts";
import { type CommandIo, print } from "./command-io.ts";
import { type CheckedList, checkList } from "./coverage-check.ts";
import { dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInput } from "./input-file.ts";
import { otherArchiveIds } from "./other-archives.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

export async function coverage(input: Input<"coverage">, io: CommandIo): Promise<number> {
  if ([input.csv, input.json, input.seeds].filter(Boolean).length > 1) {
    throw badUsage("choose one of --csv, --json and --seeds");
  }
  const request = {
    scope: oneOf("--ask", CHECK_SCOPES, input.ask ?? "trusted"),
    show: oneOf("--show", SITE_FILTERS, input.show ?? (input.seeds ? "gaps" : "all")),
    ...(input.since !== undefined && { since: sinceOf(input.since) }),
    dataDir: dataFolderOf(input.data),
    archives: await otherArchiveIds(dataFolderOf(input.data), input.archive),
  };
  const checked = await checkList(listOf(await readInput(input.file)), request, io);
  await print(io.stdout, outputOf(checked, input));
  await print(
    io.stderr,
    notesOf(checked.status)
      .map((line) => `${printable(line)}\n`)
      .join(""),
  );
  return EXIT_CODES.ok;
}

function oneOf<T extends string>(option: string, values: readonly T[], typed: string): T {
  const value = values.find((one) => one === typed.toLowerCase());
  if (value === undefined) throw badUsage(`${option} is one of ${values.join(", ")}`);
  return value;
}

function sinceOf(typed: string): string {
  const date = parseDate(typed);
  if ("cause" in date) throw badUsage(`--since: ${dateProblemText(date)}`);
  return firstMoment(date.from);
}

function listOf(bytes: Uint8Array): SiteList {
  try {
    return readSiteList(bytes);
  } catch (error) {
    throw error instanceof CoverageError ? badUsage(printable(error.message)) : error;
  }
}

function outputOf({ status, sites }: CheckedList, { csv, json, seeds }: Input<"coverage">): string {
  if (csv) return CSV_HEADER + sites.map(csvLineOf).join("");
  if (seeds) return sites.map(seedLineOf).join("");
  if (json) {
    const { id: _id, state: _state, ...check } = checkMessage(status);
    return `${JSON.stringify({ ...check, results: sites.map(siteMessage) })}\n`;
  }
  return tableOf(sites, {
    SITE: ({ site }) => site,
    STATE: ({ state }) => state,
    "HELD BY": ({ holdings }) => printable(holdersText(holdings)) || "-",
  });
}

function notesOf({ sites, totals, skipped, skippedExamples, archives, otherPeers }: CheckStatus): readonly string[] {
  const more = skipped - skippedExamples.length;
  const states = Object.entries(totals).map(([state, count]) => `${state}: ${count}`);
  return [
    ...skippedExamples.map((one) => `skipped ${skippedText(one)}`),
    ...(more > 0 ? [`skipped ${more} more`] : []),
    ...archives.flatMap(archiveNote),
    ...(otherPeers > 0 ? [`other known archives that were not asked: ${otherPeers}`] : []),
    `archives: ${archives.length}, sites: ${sites}, ${states.join(", ")}`,
  ];
}

function archiveNote({ name, state, problem, protocol }: CheckedArchive): readonly string[] {
  if (state === "failed") return [`${name} gave no complete answer: ${problem}`];
  if (state === "not-asked") return [`${name} was not asked: there are too many archives`];
  if (state !== "start-pages") return [];
  if (protocol !== undefined) return [`${name} speaks Memento, so only the listed addresses were looked up`];
  return [`${name} cannot summarise sites, so only start pages were looked up, at most ${START_PAGES} at a time`];
}
