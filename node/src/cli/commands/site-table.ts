/** The commands of `archive-node site` that show the table of sites, and import and export it. */
import { SITE_FREQUENCIES } from "../../contract/settings/site-care.ts";
import {
  IMPORT_TOO_LARGE,
  MAX_IMPORT_BYTES,
  SITE_TABLE_FILTERS,
  SITE_TABLE_ORDERS,
} from "../../features/collect/sites/table/limits.ts";
import type { OperationResult } from "../../features/operations.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, partsOf } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { ENCODING_OPTION, readInput } from "../input-file.ts";
import { given, oneOf } from "../option-values.ts";
import { sendOutput } from "../output-file.ts";
import { printable } from "../printable.ts";
import { tableOf } from "../table.ts";

const COLLECTION = { "--collection NAME": "Default: `default`." } as const;

const frequencyIn = (text: string | undefined) =>
  text === undefined ? undefined : oneOf("--frequency", SITE_FREQUENCIES, text);
const dayOf = (ms: number | undefined): string => (ms === undefined ? "-" : new Date(ms).toISOString().slice(0, 10));

const trialText = ({ trial }: OperationResult<"site-table">["sites"][number]): string =>
  (trial?.stage === "ready" ? trial.state : undefined) ?? trial?.stage ?? "-";

const placeText = ({ sheet, line }: { readonly sheet?: string | undefined; readonly line: number }): string =>
  `line ${line}${sheet ? ` of ${sheet}` : ""}`;

function reportText(report: OperationResult<"site-import">, isDryRun: boolean): string {
  const rows = report.rows
    .filter(({ result }) => isDryRun || result === "invalid")
    .flatMap(({ address, result, problem, isOnTrial, changes, ...place }) => [
      `${placeText(place)}: ${address}: ${problem ?? result}${isOnTrial ? " on trial" : ""}`,
      ...changes.map(
        ({ field, from, to }) => `  ${field}: ${from && `${JSON.stringify(from)} -> `}${JSON.stringify(to)}`,
      ),
    ]);
  const lines = [
    ...rows,
    ...report.columns.flatMap(({ name, field, marks }) =>
      (field ?? marks) === undefined ? `ignored column: ${name}` : [],
    ),
    ...report.ignoredSheets.map((name) => `ignored sheet: ${name}`),
    `${report.added} added, ${report.changed} changed, ${report.unchanged} unchanged, ${report.invalid} invalid`,
    ...(report.repeated ? [`skipped, because they only repeat another row: ${report.repeated}`] : []),
    ...(report.repeatedRows ?? []).map((place) => `  ${placeText(place)}`),
    ...(report.markedPrivate ? [`on trial, because the list marks them as private: ${report.markedPrivate}`] : []),
    ...(isDryRun ? ["This was a dry run: nothing was changed."] : []),
  ];
  return lines.map((line) => printable(line)).join("\n");
}

export const SITE_TABLE_COMMANDS: Commands = {
  "site table": archiveCommand({
    description: "Shows the state, last good capture, next crawl and stored bytes of each site. Needs a running node.",
    options: {
      ...COLLECTION,
      "--state STATE": "`attention` for the sites that need a person, or a state such as `moved`.",
      "--frequency WORD": "Only sites that are crawled this often.",
      "--filter WORDS": "Only sites with these words in their address, description or private note.",
      "--sort ORDER": "`state` (default), `title`, `frequency`, `last-good`, `next-crawl` or `bytes`.",
      "--reverse": "Reverse the order.",
    },
    run: async ({ collection = "default", filter, reverse, ...input }, { call, show }) => {
      const state = input.state === undefined ? undefined : oneOf("--state", SITE_TABLE_FILTERS, input.state);
      const sort = oneOf("--sort", SITE_TABLE_ORDERS, input.sort ?? "state");
      const view = given({ q: filter, state, frequency: frequencyIn(input.frequency), sort, reverse });
      const result = await call("site-table", { collection, ...view });
      const table = tableOf(result.sites, {
        SITE: ({ address }) => printable(address),
        STATE: ({ status: { state: found, cause } }) => (cause === undefined ? found : `${found} (${cause})`),
        ...(result.sites.some(({ trial }) => trial) && { TRIAL: trialText }),
        REMEDY: ({ status }) => (status.needsPerson && status.remedies[0]) || "-",
        "LAST GOOD": ({ status }) => dayOf(status.lastGoodMs),
        FREQUENCY: "frequency",
        "NEXT CRAWL": ({ status, run }) =>
          run === undefined
            ? dayOf(status.nextCrawlMs)
            : printable(run.obstacle ? `waiting (${run.obstacle.kind})` : "running"),
        BYTES: ({ bytes }) => String(bytes ?? "-"),
        TITLE: ({ title }) => printable(title),
      });
      return show(result, `${table}${result.total} of ${result.all} sites; needing attention: ${result.needPerson}`);
    },
  }),
  "site import": archiveCommand({
    description:
      "Adds and changes sites from a CSV or XLSX file, or `-` for standard input. Removes no site. Needs a running node.",
    operands: ["FILE"],
    options: {
      ...COLLECTION,
      "--frequency WORD": "For new sites whose row has none, such as `monthly`. Default: `never`.",
      "--private-networks": "New sites may be in private networks. Only for administrators.",
      "--trial": "Add new sites as a trial. Readers see nothing of them until you keep it.",
      ...ENCODING_OPTION,
      "--skip-invalid": "Import the other rows if some are invalid.",
      "--dry-run": "Only show what is new, what changes and what is ignored.",
    },
    run: async (
      { collection = "default", file, encoding, frequency, privateNetworks, skipInvalid, dryRun, trial },
      { call, show },
    ) => {
      const bytes = await readInput(file);
      if (bytes.length > MAX_IMPORT_BYTES) throw badUsage(IMPORT_TOO_LARGE);
      const input = {
        collection,
        file: bytes.toString("base64"),
        privateNetworks,
        ...(trial && { trial }),
        ...given({ frequency: frequencyIn(frequency), encoding }),
      };
      const report = await (dryRun ? call("site-import-plan", input) : call("site-import", { ...input, skipInvalid }));
      return show(report, reportText(report, dryRun));
    },
  }),
  "site export": archiveCommand({
    description: "Writes the list of sites as CSV, with private notes. Needs a running node.",
    options: { ...COLLECTION, "--output FILE": "Default: standard output." },
    isInterruptible: true,
    run: async ({ collection = "default", output }, io) => {
      if (io.json && output === undefined) throw badUsage("--json needs --output FILE, because the export is not JSON");
      await sendOutput(io, output, partsOf(io, "export-read", await io.call("site-export", { collection })));
      return io.show({ file: output });
    },
  }),
};
