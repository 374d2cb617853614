/**
 * The commands `archive-node site report` and `site dublin-core`, which report on a collection's sites and export their
 * descriptions.
 */
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, partsOf } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { sendOutput } from "../output-file.ts";

const OPTIONS = { "--collection NAME": "Default: `default`.", "--output FILE": "Default: standard output." } as const;

export const SITE_REPORT_COMMANDS: Commands = {
  "site report": archiveCommand({
    description:
      "Writes a report for a period as CSV: sites added, gone, moved and blocked, captures, new bytes by site, and copies. Needs a running node.",
    options: {
      ...OPTIONS,
      "--from DATE": "The first day. Default: 1 January of the last day's year.",
      "--to DATE": "The last day, or a month or a year. Default: today.",
    },
    isInterruptible: true,
    run: async ({ collection = "default", from, to, output }, io) => {
      const asked = { collection, ...given({ from, to }) };
      if (io.json && output === undefined) return io.show(await io.call("site-report", asked));
      await sendOutput(io, output, partsOf(io, "export-read", await io.call("site-report-csv", asked)));
      return io.show({ file: output });
    },
  }),
  "site dublin-core": archiveCommand({
    description: "Writes the descriptions of the listed sites as Dublin Core XML. Needs a running node.",
    options: OPTIONS,
    isInterruptible: true,
    run: async ({ collection = "default", output }, io) => {
      if (io.json && output === undefined) throw badUsage("--json needs --output FILE, because the export is not JSON");
      await sendOutput(io, output, partsOf(io, "export-read", await io.call("site-dublin-core", { collection })));
      return io.show({ file: output });
    },
  }),
};
