/** `archive-node coverage`: prints which archives hold the sites of a list. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { dateProblemText, parseDate } from "../../contract/input/date-input.ts";
import { CoverageError } from "../../features/collect/coverage/errors.ts";
import {
  CSV_HEADER,
  checkMessage,
  csvLineOf,
  holdersText,
  seedLineOf,
  siteMessage,
} from "../../features/collect/coverage/exports.ts";
import { CHECK_SCOPES, SITE_FILTERS, START_PAGES } from "../../features/collect/coverage/limits.ts";
import type { CheckedArchive, CheckStatus } from "../../features/collect/coverage/schemas.ts";
import { listInUnicode, readSiteList, type SiteList } from "../../features/collect/coverage/site-list.ts";
import { firstMoment } from "../../model/takedowns/address-in-time.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { skippedText } from "../../platform/url-lists/url-list.ts";
import { archiveCommand } from "../archive-command.ts";
import { jsonLine, printData, warn } from "../command-io.ts";
import type { Commands, Input } from "../declaration.ts";
import { ENCODING_OPTION, readInput } from "../input-file.ts";
import { oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";
import { type CheckedList, checkList } from "./coverage-check.ts";
import { otherArchiveIds } from "./other-archives.ts";

const COVERAGE = {
  description:
    "Prints which archives hold the sites of a list. `FILE` is text, CSV, XLSX or exported bookmarks; `-` is standard input. The sites are sent to the peers that are asked.",
  operands: ["FILE"],
  options: {
    "--ask WHOM": "`trusted` peers (default), `all` known peers, or only this archive: `local`.",
    "--archive PEER...": "Also ask this Memento or CDX archive, at its own pace. `all`: each that is switched on.",
    "--since DATE": "Sites with only earlier captures are `old`, and count as gaps.",
    "--show STATE":
      "`all` (default), `held`, `old`, `missing`, `unknown`, `gaps` (old and missing), or `not-held` (gaps and unknown).",
    ...ENCODING_OPTION,
    "--csv": "Print CSV.",
    "--seeds": "Print only the addresses, as a list of seeds. `--show` then defaults to `gaps`.",
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  coverage: archiveCommand({
    ...COVERAGE,
    run: async (input, io) => {
      if ([input.csv, io.json, input.seeds].filter(Boolean).length > 1) {
        throw badUsage("choose one of --csv, --json and --seeds");
      }
      const request = {
        scope: oneOf("--ask", CHECK_SCOPES, input.ask ?? "trusted"),
        show: oneOf("--show", SITE_FILTERS, input.show ?? (input.seeds ? "gaps" : "all")),
        ...(input.since !== undefined && { since: sinceOf(input.since) }),
        call: io.call,
        archives: await otherArchiveIds(io.call, input.archive),
      };
      const checked = await checkList(listOf(await readInput(input.file), input.encoding), request, io);
      await printData(io.stdout, outputOf(checked, input, io.json));
      warn(notesOf(checked.status).map(printable).join("\n"));
      return EXIT_CODES.ok;
    },
  }),
};

function sinceOf(typed: string): string {
  const date = parseDate(typed);
  if ("cause" in date) throw badUsage(`--since: ${dateProblemText(date)}`);
  return firstMoment(date.from);
}

function listOf(bytes: Uint8Array, encoding: string | undefined): SiteList {
  try {
    return readSiteList(listInUnicode(bytes, encoding));
  } catch (error) {
    throw error instanceof CoverageError ? badUsage(printable(error.message)) : error;
  }
}

function outputOf({ status, sites }: CheckedList, { csv, seeds }: Input<typeof COVERAGE>, json: boolean): string {
  if (csv) return CSV_HEADER + sites.map(csvLineOf).join("");
  if (seeds) return sites.map(seedLineOf).join("");
  if (json) {
    const { id: _id, state: _state, ...check } = checkMessage(status);
    return jsonLine({ ...check, results: sites.map(siteMessage) });
  }
  return tableOf(sites, {
    ...columnsOf("site", "state"),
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
